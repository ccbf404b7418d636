namespace FedActors.Storage.Sql;

/// <summary>Finds the runs that have no life-cycle record, and reads what earlier releases stored about them instead.</summary>
internal sealed class SqlEarlierRuns(ISqlDatabase database)
{
    // All runs up to the ordinal under this key have a record. The mark lags, because PostgreSQL can commit out of order.
    private const string MarkKey = "records-until",
    Mark = $"coalesce((select cast(value as bigint) from store where key = '{MarkKey}'), 0)";
    private const int Lag = 64;

    /// <summary>Whether the store has so many recorded runs that searches skip most of them.</summary>
    public bool HasMark => Read(MarkKey) is not null;

    public IReadOnlyList<RegisteredRun> All() => database.Do("looking for runs of earlier releases", session => session.Rows(
        SqlRuns.Read,
        $"""
        select {SqlRuns.Columns} from runs
        where ordinal > {Mark} and not exists (select 1 from run_records where run_records.run_id = runs.run_id) order by ordinal
        """));

    /// <summary>Lets later searches skip the older runs. Call it when <see cref="All"/> is empty.</summary>
    public void MoveMark()
    {
        if (database.Do("counting the runs", session => session.Scalar(
            $"select ordinal from runs where ordinal > {Mark} + {2 * Lag} order by ordinal desc limit 1")) is long last)
        {
            database.Together("marking the recorded runs", session => session.Execute(
                "insert into store (key, value) values ($1, $2) on conflict (key) do update set value = excluded.value",
                MarkKey, (last - Lag).ToString(CultureInfo.InvariantCulture)));
        }
    }

    public bool IsConcurrent(string run) => Read($"concurrent {run}") is not null;

    /// <summary>Returns the end of a concurrent run or the failure of a queued analysis. Other ends were not stored.</summary>
    public LifecycleState.Ended? EndOf(string run) =>
        Read($"concurrent {run}") is { Length: > 0 } json && JsonElement.Parse(json) is var end
        ? LifecycleState.Ended.Of(
            Enum.Parse<RunEndReason>(end.GetProperty("reason").GetString()!), end.GetProperty("detail").GetString())
        : Read($"failure {run}") is { } failure ? LifecycleState.Ended.Of(RunEndReason.Failed, failure) : null;

    private string? Read(string key) =>
        database.Do("reading a stored value", session => (string?)session.Scalar("select value from store where key = $1", key));
}
