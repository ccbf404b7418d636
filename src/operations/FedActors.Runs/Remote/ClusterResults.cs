namespace FedActors.Runs.Remote;

/// <summary>Fetches the results of a cluster's runs. A site's kit may do so too, though it may not read a run's status.</summary>
internal static class ClusterResults
{
    private const int LeftOutSitesMax = 5;

    /// <summary>Returns a run's estimates or trees, or its network's test scores, or both if it was cross-validated.</summary>
    /// <param name="name">Null for the newest analysis run, or else the current run.</param>
    /// <param name="waits">Whether to wait for a run that has not ended.</param>
    /// <exception cref="ProblemException">The run has no result.</exception>
    public static (StoredStudy? Study, ScoredNetwork? Network) Fetch(
        ClusterConnection cluster, string? name, bool waits, CancellationToken cancellation = default)
    {
        StoredStudy study;
        try
        {
            study = waits ? WaitForStudy(cluster, name, cancellation) : FetchStudy(cluster, name, cancellation);
        }
        catch (ProblemException error) when (MayBeNetwork(error.Problem, isNamed: name is not null))
        {
            if (FindNetwork(cluster, name, waits, cancellation) is not { } network)
            {
                throw;
            }

            if (error.Problem.Reason == Reasons.RunEnded)
            {
                // The run was to be cross-validated, but its folds have no scores.
                cluster.Messages.Warn(error.Problem.Detail);
            }

            return (null, network);
        }

        return (study, study.Result.IsOfTraining ? FindNetwork(cluster, study.Facts.Run, waits: false, cancellation) : null);
    }

    /// <param name="name">Null for the newest analysis run.</param>
    /// <exception cref="ProblemException">The run has ended without a result.</exception>
    public static StoredStudy WaitForStudy(ClusterConnection cluster, string? name, CancellationToken cancellation = default)
    {
        var poller = new ClusterPoller(cluster.Messages);
        StoredStudy study = poller.Poll(() => AskForStudy(cluster, name, waits: true, cancellation), cancellation);
        if (study is not { Result.Partial: { } trees, Facts: { Partial: null, Run: var run } })
        {
            return study;
        }

        // Scripts rely on the exit code of --wait to learn whether the run finished.
        string when =
            trees == PartialTrees.OfContest ? "before its final scores" : $"after {trees.DescribeProgress()}";
        string detail = $"Run {run} ended {when}. `fedactors status --run {run}` shows "
            + $"why, and `fedactors results --run {run}` shows the partial result.";
        throw new ProblemException(new Problem(410, Reasons.RunEnded, detail, Retryable: false));
    }

    private static StoredStudy FetchStudy(ClusterConnection cluster, string? name, CancellationToken cancellation) =>
        cluster.Retry(() => AskForStudy(cluster, name, waits: false, cancellation), cancellation);

    private static StoredStudy AskForStudy(ClusterConnection cluster, string? name, bool waits, CancellationToken cancellation) =>
        cluster.Ask(client => client.ResultAsync(name, waits, StoredStudyJson.Default.StoredStudy, cancellation));

    private static bool MayBeNetwork(Problem refusal, bool isNamed) =>
        isNamed ? refusal.Reason is Reasons.BadSettings or Reasons.RunEnded : refusal.Reason == Reasons.NotFound;

    /// <summary>Returns null if the run trains no network, has no result yet, or is hidden from the caller.</summary>
    private static ScoredNetwork? FindNetwork(ClusterConnection cluster, string? name, bool waits, CancellationToken cancellation)
    {
        try
        {
            RunStatus? status = name is null
                ? cluster.Retry(cluster.LeaderStatus, cancellation).Run
                : new ClusterRun(cluster, name).FetchStatus(cancellation);
            if (status is not { IsStudy: false, IsDeleted: false })
            {
                return null;
            }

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
        catch (Exception error) when (cluster.Site is not null && Reply.Classify(error) is ReplyKind.Refused)
        {
            // A site may not read a run's status. Anyone else would get a result without its model.
            return null;
        }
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
