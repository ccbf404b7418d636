namespace FedActors.Storage.Sql;

/// <summary>
/// Stores the reasons for permanent run failures in the key-value table, which also exists in stores from earlier releases.
/// </summary>
internal sealed class SqlFailures(ISqlDatabase database)
{
    public void Add(string runId, string reason) => database.Together($"recording the failure of run {runId}", session =>
        session.Execute("insert into store (key, value) values ($1, $2) on conflict (key) do nothing", $"failure {runId}", reason));

    /// <summary>Returns the reason for a run's failure, or null if none is recorded.</summary>
    public string? Of(string runId) => database.Do($"reading the failure of run {runId}", session =>
        (string?)session.Scalar("select value from store where key = $1", $"failure {runId}"));
}
