namespace FedActors.Runs.Remote;

/// <summary>A successor that has ended with a model.</summary>
internal sealed record RetrainedRun(ClusterRun Run, ClusterResult Result, RunVerdict Verdict)
{
    public string Predecessor => Result.Status.Predecessor!;
}

/// <summary>
/// Repeats a run on today's rows, and has the sites compare its model with the last accepted one. The seed nodes derive the
/// settings and the verdict. This process starts both runs, because only its kit can sign them. See decision 88.
/// </summary>
internal sealed class Retraining(ClusterConnection cluster, CancellationToken cancellation = default)
{
    /// <param name="run">Any run of the line.</param>
    /// <exception cref="RunEndedException">The successor has no model.</exception>
    public RetrainedRun Repeat(string run)
    {
        RunLine line = FetchLine(run);
        if (line.Open is { Stage: SuccessorStage.Trained } forgotten)
        {
            cluster.Messages.ReportStatus($"run {forgotten.Run} has no verdict yet, so its model is compared first");
            cluster.Messages.ReportStatus(VerdictText.Describe(forgotten.Run, Judge(forgotten.Run)));
            line = FetchLine(run);
        }

        var successor = new ClusterRun(cluster, Begin(line));
        ClusterResult result = successor.Wait(onRound: null, cancellation).RequireResult();
        return new(successor, result, Judge(successor.Name));
    }

    /// <summary>Returns the name of the line's active successor, which it starts unless another caller has.</summary>
    private string Begin(RunLine line)
    {
        if (line.Open is { Stage: not SuccessorStage.Trained } active)
        {
            cluster.Messages.ReportStatus($"run {active.Run} is already under way, so no further run is started");
            return active.Run;
        }

        FederationOptions next = cluster.Module.Reader.ReadText(line.Settings, "the successor's settings");
        foreach (string notice in (line.Changes ?? []).Concat(DescribeCharge(next)))
        {
            cluster.Messages.ReportStatus(notice);
        }

        Submit(next);
        cluster.Messages.ReportStatus($"run {next.Name} repeats run {line.Accepted} on today's rows");
        return next.Name;
    }

    private static IEnumerable<string> DescribeCharge(FederationOptions run) => run switch
    {
        { PersonPrivacy: { } cost } =>
        [
            $"The run charges each site's privacy budget epsilon = {cost.Epsilon} and delta = {cost.Delta:0.#e0}. A site that "
                + "cannot pay declines it before anything is spent.",
        ],
        { Run.Privacy: not null } or { Run.Local.ExamplePrivacy: not null } =>
            [$"The run charges the privacy budget for up to {run.Run.RoundsMax} more rounds with the noise of the first run."],
        _ => [],
    };

    private RunVerdict Judge(string run)
    {
        var successor = new ClusterRun(cluster, run);
        Dictionary<string, long> endedAt = [];
        while (true)
        {
            if (successor.FetchStatus(cancellation).Verdict is { } verdict)
            {
                return verdict;
            }

            if (FetchLine(run).Open is not { } open || open.Run != run)
            {
                // The comparison may have ended since the status was read.
                return successor.FetchStatus(cancellation).Verdict ?? Decline("a later run has taken this one's place");
            }

            if (open.Stage == SuccessorStage.Trained && cluster.Module.TryCompare(open, Submit, cancellation) is { } refusal)
            {
                return Decline(refusal);
            }

            // The store can learn of a run's end a moment after its status does.
            string awaited = open.Stage == SuccessorStage.Training ? run : open.Comparison;
            new ClusterRun(cluster, awaited).WaitForEnd(onRound: null, advice: null, cancellation);
            if (endedAt.TryAdd(awaited, TimeProvider.System.GetTimestamp()))
            {
                continue;
            }

            if (TimeProvider.System.GetElapsedTime(endedAt[awaited]) > ClusterPoller.OutageMax)
            {
                return Decline($"run {awaited} has ended, but the seed nodes have recorded no verdict");
            }

            cancellation.WaitHandle.WaitOne(ClusterPoller.RetryPause);
        }
    }

    private static RunVerdict Decline(string reason) =>
        new(VerdictKind.NotJudged, $"There is no comparison: {reason.TrimEnd('.')}.");

    /// <summary>Starts a run whose code and models the seed nodes have. Two callers choose the same name, and one wins.</summary>
    private void Submit(FederationOptions run)
    {
        string settings = EffectiveConfiguration.Json(cluster.Retry(SignForLeader, cancellation));
        cancellation.ThrowIfCancellationRequested();
        try
        {
            cluster.Messages.WarnAll(cluster.AskPatiently(client => client.StartAsync(settings), cancellation).Warnings);
        }
        catch (ProblemException error) when (error.Problem.Reason == Reasons.BadSettings)
        {
            var named = new RunFilter { Prefix = run.Name };
            IReadOnlyList<RunRow> runs = cluster.AskPatiently(client => client.RunsAsync(named, cancellation), cancellation);
            if (!runs.Any(other => other.RunId == run.Name))
            {
                throw;
            }
        }

        FederationOptions SignForLeader()
        {
            cluster.RequireUpgradedLeader();
            return cluster.Signer.SignAgain(run, cluster);
        }
    }

    private RunLine FetchLine(string run) => cluster.AskPatiently(client => client.LineAsync(run, cancellation), cancellation);
}
