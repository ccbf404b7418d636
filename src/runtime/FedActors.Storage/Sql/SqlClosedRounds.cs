namespace FedActors.Storage.Sql;

/// <summary>
/// Stores the last closed round of each of a region's runs in the key-value table, so that stores from earlier releases need no
/// new table.
/// </summary>
internal sealed class SqlClosedRounds(ISqlDatabase database, SeedIncarnation holder) : IClosedRounds
{
    private readonly string _keep = $"""
        with held as (select 1 from lease where epoch = $3 and holder = $4{database.Dialect.ForShare})
        insert into store (key, value) select $1, $2 from held where true
        on conflict (key) do update set value = excluded.value
        """;

    public CommitOutcome Keep(RoundRecord closed) => database.Commit(
        $"storing closed round {closed.Round} of run {closed.RunId}",
        session => session.Execute(_keep, KeyOf(closed.RunId), Encoding.UTF8.GetString(closed.ToJson()), closed.Epoch.Value, holder.ToString()) > 0
            ? CommitOutcome.Committed
            : CommitOutcome.Fenced);

    public RoundRecord? Find(string runId) =>
        database.Do($"reading the closed round of run {runId}", session => session.Scalar("select value from store where key = $1", KeyOf(runId))) is string found
            ? RoundRecordJson.Read(Encoding.UTF8.GetBytes(found), $"{database.Name}: closed round of run {runId}")
            : null;

    private static string KeyOf(string runId) => $"closed {runId}";
}
