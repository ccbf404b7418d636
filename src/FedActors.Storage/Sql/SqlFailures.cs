namespace FedActors.Storage.Sql;

/// <summary>Why runs have failed for good. They are in the table of keys, which stores of earlier releases have too.</summary>
internal sealed class SqlFailures(ISqlDatabase database)
{
    public void Add(string runId, string reason) => database.Together($"recording the failure of run {runId}", session =>
        session.Execute("insert into store (key, value) values ($1, $2) on conflict (key) do nothing", $"failure {runId}", reason));

    /// <summary>Null if none is recorded.</summary>
    public string? Of(string runId) => database.Do($"reading the failure of run {runId}", session =>
        (string?)session.Scalar("select value from store where key = $1", $"failure {runId}"));
}
