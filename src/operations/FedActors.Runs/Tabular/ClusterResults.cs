namespace FedActors.Runs.Tabular;

/// <summary>Fetches the results of a cluster's runs. A site's kit may do so too, though it may not read a run's status.</summary>
internal static class ClusterResults
{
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

        bool hasNetwork = study.Result.IsOfTraining;
        return (study, hasNetwork ? FindNetwork(cluster, study.Facts.Run, waits: false, cancellation) : null);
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

    /// <summary>Returns the result of an analysis, or the trees that the run has grown so far.</summary>
    public static StoredStudy FetchStudySoFar(ClusterRun run, CancellationToken cancellation) => run.Cluster.AskPatiently(
        client => client.ResultSoFarAsync(run.Name, StoredStudyJson.Default.StoredStudy).WaitAsync(cancellation), cancellation);

    /// <summary>Returns the table of columns that the sites of a network have agreed on, if the seed nodes have one.</summary>
    public static ColumnTable? FetchColumns(ClusterRun run, CancellationToken cancellation)
    {
        try
        {
            return run.Cluster.AskPatiently(
                client => client.SchemaAsync(run.Name, AgreementJson.Default.RunColumns, cancellation), cancellation).Table;
        }
        catch (Exception error) when (Reply.Classify(error) is ReplyKind.MissingRoute)
        {
            return null;
        }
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
            return status is { IsStudy: false, IsDeleted: false }
                ? ClusterScores.Fetch(cluster, status, waits, cancellation)
                : null;
        }
        catch (Exception error) when (cluster.Site is not null && Reply.Classify(error) is ReplyKind.Refused)
        {
            // A site may not read a run's status. Anyone else would get a result without its model.
            return null;
        }
    }
}
