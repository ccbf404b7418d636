namespace FedActors.Runs.Remote;

/// <summary>Fetches the sites' test scores of a cluster's network.</summary>
internal static class ClusterScores
{
    private const int LeftOutSitesMax = 5;

    /// <summary>Returns null if the run has no result yet.</summary>
    /// <param name="status">The status of a run that trains a network.</param>
    public static ScoredNetwork? Fetch(ClusterConnection cluster, RunStatus status, bool waits, CancellationToken cancellation)
    {
        var run = new ClusterRun(cluster, status.RunId);
        if (waits)
        {
            status = run.WaitForEnd(onRound: null, advice: null, cancellation).RequireResult().Status;
        }

        CentresSummary scores = run.WaitForScores(cancellation);
        cancellation.ThrowIfCancellationRequested();
        WarnOfSites(scores, cluster.Messages);
        bool hasModel = status is { Phase: RunPhase.Ended, Committed: > 0 } and not { IsFailing: true, Partial: null };
        return scores.Summary is not null || hasModel ? new ScoredNetwork(status, scores.Summary) : null;
    }

    private static void WarnOfSites(CentresSummary scores, MessageSink messages)
    {
        if (scores.SeriesWarning is { } series)
        {
            messages.Warn($"{series}.");
        }

        var leftOut = ParticipationReport.Findings(scores.Participation).Where(site => site.IsLeftOut);
        messages.WarnAll(leftOut.Take(LeftOutSitesMax).Select(site => $"{site.Finding}."));
    }
}

/// <summary>A run that has trained a network, and the summary of its exported model.</summary>
/// <param name="Summary">Null if the sites hold no test rows of their own.</param>
internal sealed record ScoredNetwork(RunStatus Run, ModelSummary? Summary);
