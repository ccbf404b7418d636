namespace FedActors.Runs.Remote;

/// <summary>A run on a cluster. It continues whether or not this process follows it.</summary>
internal class ClusterRun(ClusterConnection cluster, string name) : RunHandle
{
    private static readonly TimeSpan ScoresPause = TimeSpan.FromMilliseconds(100);

    // Connected sites describe tables of a usual size within this time.
    private static readonly TimeSpan CoreWaitMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    private bool _hasReportedCore, _hasReportedCost;
    private long _progressShownAt = TimeProvider.System.GetTimestamp();

    public ClusterConnection Cluster => cluster;

    public string Name => name;

    public RunStatus FetchStatus(CancellationToken cancellation = default) =>
        cluster.AskPatiently(client => client.StatusOfAsync(name, cancellation), cancellation);

    public override ClusterResult Wait(Action<RoundRow>? onRound = null, CancellationToken cancellation = default)
    {
        ClusterResult result = WaitForEnd(onRound, advice: null, cancellation);
        if (!result.HasResult)
        {
            return result;
        }

        if (cluster.Module.AddResult(result, cancellation) is { } complete)
        {
            return complete;
        }

        CentresSummary scores = WaitForScores(cancellation);
        cancellation.ThrowIfCancellationRequested();
        if (result.Status.Predecessor is null)
        {
            // A successor's verdict rejects such a model.
            scores.Summary?.RequireAnswers(name);
        }

        return result with { Scores = scores };
    }

    /// <summary>Like <see cref="Wait"/>, but fetches neither scores nor estimates.</summary>
    /// <param name="advice">A line to add to the first report of a wait.</param>
    public ClusterResult WaitForEnd(Action<RoundRow>? onRound, string? advice, CancellationToken cancellation)
    {
        var poller = new ClusterPoller(cluster.Messages) { Advice = advice };
        int lastRound = 0;
        return poller.Poll(() =>
        {
            RunStatus status = cluster.Ask(client => client.NextStatusAsync(name, cancellation));
            while (onRound is not null && lastRound < status.Committed && FetchRounds(lastRound + 1) is [_, ..] rounds)
            {
                rounds.ToList().ForEach(onRound);
                lastRound = rounds[^1].Round;
            }

            ReportCore(status);
            ReportOutlook(status);
            if (status.Phase == RunPhase.Ended)
            {
                return new ClusterResult(status);
            }

            if (IsStalled(status))
            {
                poller.ReportWait($"run {name}: {RunText.Explain(status, status.Detail!, status.Next)}");
            }

            return null;
        }, cancellation);

        IReadOnlyList<RoundRow> FetchRounds(int from) =>
            cluster.Ask(client => client.RoundsAsync(name, from, cancellation: cancellation));
    }

    /// <summary>Waits briefly for the sites' terms, and reports the sites that the run cannot do without.</summary>
    /// <param name="hasCost">Whether the run will also estimate its costs.</param>
    public void AwaitCore(bool isQueued, bool hasCost)
    {
        TimeSpan patience = isQueued ? TimeSpan.Zero : CoreWaitMax;
        long began = TimeProvider.System.GetTimestamp();
        RunStatus known = new ClusterPoller(cluster.Messages).Poll(() =>
        {
            RunStatus status = FetchStatus();
            if (!(IsOpen(status) || LacksCost(status)) || TimeProvider.System.GetElapsedTime(began) >= patience)
            {
                return status;
            }

            Task.Delay(ClusterPoller.RetryPause).Wait();
            return null;
        }, CancellationToken.None);
        ReportCore(known);
        ReportOutlook(known);
        string command = CommandText.Of("status", "--run", name);
        if (IsOpen(known))
        {
            cluster.Messages.ReportStatus($"Once the run has begun, `{command}` names any sites that it must wait for.");
        }

        if (LacksCost(known))
        {
            cluster.Messages.ReportStatus($"Once the rows are counted, `{command}` estimates the traffic, memory and time.");
        }

        bool LacksCost(RunStatus status) => hasCost && status is { Cost: null, Phase: not RunPhase.Ended };

        static bool IsOpen(RunStatus status) => status is { Indispensable: null, Committed: 0, Phase: not RunPhase.Ended };
    }

    /// <summary>Waits until the sites have scored the model of the ended run, as far as they will.</summary>
    /// <param name="impatience">Ends the wait with the scores that are there.</param>
    public CentresSummary WaitForScores(CancellationToken impatience = default)
    {
        var poller = new ClusterPoller(cluster.Messages);
        return poller.Poll(() =>
        {
            CentresSummary scores = cluster.Ask(client => client.CentresAsync(name, CancellationToken.None));
            if (!scores.IsScoring || impatience.WaitHandle.WaitOne(ScoresPause))
            {
                return scores;
            }

            poller.ReportWait(DescribeScoring());
            return null;
        }, CancellationToken.None);
    }

    public override void Stop(CancellationToken cancellation = default) =>
        cluster.Ask(client => client.WishAsync(name, RunWish.Stop, cancellation));

    public override void Pause(CancellationToken cancellation = default) =>
        cluster.Ask(client => client.WishAsync(name, RunWish.Pause, cancellation));

    public override void Resume(int? membersMin = null, int? uploadsMin = null, CancellationToken cancellation = default)
    {
        var order = new WishOrder(RunFilter.WordFor(RunWish.Run), membersMin, uploadsMin);
        cluster.Ask(client => client.WishAsync(name, order, cancellation));
    }

    public override Steering Steer(Steering change, CancellationToken cancellation = default) =>
        cluster.Ask(client => client.SteerAsync(name, change).WaitAsync(cancellation));

    /// <summary>Starts the run again with other sites.</summary>
    /// <returns>The new run, or this run if it has ended with a partial result instead.</returns>
    public RunRow Restart(RestartOrder order, CancellationToken cancellation = default) =>
        cluster.Ask(client => client.RestartAsync(name, order, cancellation));

    public override ModelPlace SaveModel(string file, CancellationToken cancellation = default)
    {
        if (FindNetwork(round: null, cancellation) is not { } network)
        {
            return cluster.Module.SaveModel(this, file, cancellation);
        }

        new ModelFetcher(cluster, cancellation).SaveNetwork(network, file);
        return network;
    }

    public override byte[] ReadModel(CancellationToken cancellation = default)
    {
        // A download needs a file, so that it can resume.
        DirectoryInfo scratch = Directory.CreateTempSubdirectory("fedactors-model-");
        try
        {
            string file = Path.Combine(scratch.FullName, ModelFile.UsualName);
            SaveModel(file, cancellation);
            return File.ReadAllBytes(file);
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    /// <summary>Returns the files of an ended run's report; null if the store lacks the run's settings.</summary>
    public IReadOnlyList<(string Name, string Text)>? FetchReport(CancellationToken cancellation = default)
    {
        var poller = new ClusterPoller(cluster.Messages);
        Dictionary<string, string> files;
        try
        {
            files = poller.Poll(AskForFiles, cancellation);
        }
        catch (Exception error) when (Reply.Classify(error) is ReplyKind.MissingRoute)
        {
            cluster.Messages.Warn($"the seed nodes have no report of run {name}.");
            return null;
        }

        // A name from the network must not choose where a file is written.
        return [.. files.Where(file => ReportWriter.IsName(file.Key)).Select(file => (file.Key, file.Value))];

        Dictionary<string, string>? AskForFiles()
        {
            RunReport report = cluster.Ask(client => client.RunReportAsync(name, cancellation));
            if (report.Files is null)
            {
                cancellation.WaitHandle.WaitOne(ScoresPause);
                poller.ReportWait(DescribeScoring());
            }

            return report.Files;
        }
    }

    /// <summary>Returns where a round's network is kept, or null if the run's model is in the result of an analysis.</summary>
    /// <param name="round">Null for the best round if the run tracks one, and otherwise the last.</param>
    public ModelPlace? FindNetwork(int? round, CancellationToken cancellation = default)
    {
        try
        {
            return FetchNetwork(round, cancellation);
        }
        catch (ProblemException error) when (error.Problem.Reason == Reasons.NoResult && round is null)
        {
            return null;
        }
    }

    /// <summary>Like <see cref="FindNetwork"/>, for a run that must have a network.</summary>
    /// <exception cref="MalformedInputException">The final model has an open question, and no round is stated.</exception>
    public ModelPlace FetchNetwork(int? round, CancellationToken cancellation)
    {
        ModelPlace network = cluster.AskPatiently(client => client.ModelAsync(name, round, cancellation), cancellation);

        // A site may not read the others' scores.
        if (round is null && cluster.Site is null)
        {
            WaitForScores(cancellation).Summary?.RequireAnswers(name);
            cancellation.ThrowIfCancellationRequested();
        }

        return network;
    }

    private string DescribeScoring() => $"run {name} is waiting for its sites to score the model on their test rows";

    private void ReportCore(RunStatus status)
    {
        if (!_hasReportedCore && RunText.DescribeCore(status) is { } core)
        {
            _hasReportedCore = true;
            cluster.Messages.ReportStatus(core);
        }
    }

    private void ReportOutlook(RunStatus status)
    {
        if (!_hasReportedCost && status.Cost is { } cost)
        {
            _hasReportedCost = true;
            cluster.Messages.ReportStatus($"run {name}: {cost}");
        }

        if (status is { Purpose: { } stage, TimeLeft: { } left }
            && TimeProvider.System.GetElapsedTime(_progressShownAt) >= ProgressInterval)
        {
            _progressShownAt = TimeProvider.System.GetTimestamp();
            cluster.Messages.ReportStatus($"run {name}: {stage}  {left}");
        }
    }

    /// <summary>Whether the status says what holds the run up.</summary>
    private static bool IsStalled(RunStatus run) =>
        run.Detail is not null && (run.Lifecycle != LifecycleKind.Running || run.IsFailing || run.Phase == RunPhase.Collecting);
}

/// <summary>A run that this process has submitted.</summary>
internal sealed class StartedClusterRun(ClusterConnection cluster, RunRow row, FederationOptions options)
    : ClusterRun(cluster, row.RunId)
{
    /// <summary>The seed node's answer to the submission.</summary>
    public RunRow Row => row;

    /// <summary>The run's settings before it was signed.</summary>
    public FederationOptions Options => options;
}

/// <param name="Status">The status of the ended run.</param>
internal sealed record ClusterResult(RunStatus Status)
    : RunResult(Status.RunId, ReadOutcome(Status), Status.Committed)
{
    /// <summary>Whether the run has finished, or has a partial result.</summary>
    public bool HasResult => Outcome == RunOutcome.Finished || Status.Partial is not null;

    /// <summary>The sites' scores of a trained network; otherwise null.</summary>
    public CentresSummary? Scores { get; init; }

    /// <summary>The result of an analysis or tree run; otherwise null.</summary>
    public StoredStudy? Study { get; init; }

    /// <exception cref="RunEndedException">The run has neither finished nor a partial result.</exception>
    public ClusterResult RequireResult() => HasResult ? this : throw new RunEndedException(Status);

    /// <summary>A run that an earlier release stored has no outcome until a leader has migrated it.</summary>
    private static RunOutcome ReadOutcome(RunStatus ended) => ended switch
    {
        { Outcome: { } outcome } => outcome,
        { IsFailing: true } => RunOutcome.Failed,
        { Wish: RunWish.Stop } => RunOutcome.Stopped,
        _ => RunOutcome.Finished,
    };
}
