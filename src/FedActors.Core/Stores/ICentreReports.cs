namespace FedActors.Core.Edges;

/// <summary>Stores each site's latest evaluation report for a run. Thread-safe.</summary>
internal interface ICentreReports
{
    /// <summary>Stores a site's report. A report for an earlier round than the stored one is ignored.</summary>
    /// <param name="bestRound">
    /// The round of the run's best model, if the run tracks one. A report for that round replaces any other report and is never
    /// replaced.
    /// </param>
    void Keep(string runId, ClientId client, CentreReport report, int? bestRound = null);

    /// <summary>Returns each site's latest report, ordered by site number.</summary>
    IReadOnlyList<(ClientId Client, CentreReport Report)> Of(string runId);
}
