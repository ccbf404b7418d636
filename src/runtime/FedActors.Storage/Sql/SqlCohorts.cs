namespace FedActors.Storage.Sql;

/// <summary>
/// Stores the fixed cohorts of analysis runs, as text that the seed node formats. The cohorts are kept in the key-value table,
/// which also exists in stores from earlier releases. The key includes the configuration digest, because a run's settings can
/// still be corrected until its first round is committed.
/// </summary>
internal sealed class SqlCohorts(ISqlDatabase database)
{
    /// <summary>
    /// Stores a cohort unless the run already has one. The first writer wins, so two leaders never query different sites.
    /// </summary>
    /// <returns>The cohort that is in effect.</returns>
    public string Fix(string runId, Sha256Digest configuration, string cohort) =>
        database.Together($"storing the cohort of run {runId}", session =>
        {
            string key = KeyOf(runId, configuration);
            session.Execute("insert into store (key, value) values ($1, $2) on conflict (key) do nothing", key, cohort);
            return Read(session, key)!;
        });

    /// <summary>Returns the run's cohort, or null if none is stored yet.</summary>
    public string? Find(string runId, Sha256Digest configuration) =>
        database.Do($"reading the cohort of run {runId}", session => Read(session, KeyOf(runId, configuration)));

    private static string? Read(SqlSession session, string key) => (string?)session.Scalar("select value from store where key = $1", key);

    private static string KeyOf(string runId, Sha256Digest configuration) => $"cohort {configuration} {runId}";
}
