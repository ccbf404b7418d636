namespace FedActors.Storage.Sql;

/// <summary>Stores each run's timeline in the key-value table, which also exists in stores from earlier releases.</summary>
internal sealed class SqlTimelines(ISqlDatabase database)
{
    // Each value begins with its writer's epoch, so that a former leader cannot replace its successor's timeline.
    private const int EpochDigits = 19;

    public void Save(string runId, Epoch epoch, string timeline) =>
        database.Together($"storing the timeline of run {runId}", session => session.Execute(
            "insert into store (key, value) values ($1, $2) on conflict (key) do update set value = excluded.value "
            + $"where substr(store.value, 1, {EpochDigits}) <= substr(excluded.value, 1, {EpochDigits})",
            KeyOf(runId), $"{epoch.Value}".PadLeft(EpochDigits, '0') + timeline));

    public string? Find(string runId) => database.Do($"reading the timeline of run {runId}", session =>
        (string?)session.Scalar($"select substr(value, {EpochDigits + 1}) from store where key = $1", KeyOf(runId)));

    public static int Delete(SqlSession session, string runId) =>
        session.Execute("delete from store where key = $1", KeyOf(runId));

    private static string KeyOf(string runId) => $"timeline {runId}";
}
