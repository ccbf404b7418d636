namespace FedActors.Storage.Sql;

/// <summary>
/// The fixed cohorts of runs of analyses, as text of the seed's own. They are in the table of keys, which stores of earlier releases
/// have too. The key includes the configuration, because a run without a committed round may be corrected.
/// </summary>
internal sealed class SqlCohorts(ISqlDatabase database)
{
    /// <summary>Stores a cohort unless the run has one. The first writer wins, so two leaders never ask different sites.</summary>
    /// <returns>The cohort that holds.</returns>
    public string Fix(string runId, Sha256Digest configuration, string cohort) =>
        database.Together($"fixing the cohort of run {runId}", session =>
        {
            string key = KeyOf(runId, configuration);
            session.Execute("insert into store (key, value) values ($1, $2) on conflict (key) do nothing", key, cohort);
            return Read(session, key)!;
        });

    /// <summary>Null before the cohort is fixed.</summary>
    public string? Find(string runId, Sha256Digest configuration) =>
        database.Do($"reading the cohort of run {runId}", session => Read(session, KeyOf(runId, configuration)));

    private static string? Read(SqlSession session, string key) => (string?)session.Scalar("select value from store where key = $1", key);

    private static string KeyOf(string runId, Sha256Digest configuration) => $"cohort {configuration} {runId}";
}
