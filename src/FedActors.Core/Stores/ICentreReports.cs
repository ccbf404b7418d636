namespace FedActors.Core.Edges;

/// <summary>What sites say of a run's models, the last word of each. Safe for many threads.</summary>
public interface ICentreReports
{
    /// <summary>Keeps what a site says; of an earlier round than its last word it changes nothing.</summary>
    /// <param name="bestRound">The round of the run's best model, if it keeps one. A report of it replaces any other, and is replaced by no other.</param>
    void Keep(string runId, ClientId client, CentreReport report, int? bestRound = null);

    /// <summary>The last word of each site, in the order of their numbers.</summary>
    IReadOnlyList<(ClientId Client, CentreReport Report)> Of(string runId);
}
