namespace FedActors.Cli.Running;

/// <summary>Runs the trials of a sweep on a cluster, one after another, each as a run with a unique name.</summary>
/// <param name="say">Receives progress notes and warnings.</param>
internal sealed class ClusterTrials(ClusterConnection connection, string path, ScenarioOverrides overrides, string name, string kit, Action<string> say)
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(250), QuietMax = TimeSpan.FromSeconds(3), AwayMax = TimeSpan.FromMinutes(2);

    // The maximum number of times to poll for the sites' scores on the final model. Some sites never report scores, so later
    // trials wait only for the number of sites that reported in an earlier trial.
    private const int JudgedLooksMax = 80;

    // The maximum number of attempts per round. If a model diverges, every attempt fails and is retried with
    // exponential backoff, which would otherwise delay the next trial.
    private const int AttemptsMax = 5;

    // Run names include a timestamp, so that they do not collide with the runs of an earlier sweep.
    private readonly string _begun = DateTimeOffset.UtcNow.ToString("MMddHHmmss", CultureInfo.InvariantCulture);
    private readonly Dictionary<Trial, string> _runs = [];
    private int? _judges;
    private bool _hasWarned;

    public TrialResult Train(Trial trial, int rounds, ModelMeasure? by, CancellationToken stop)
    {
        string run = _runs[trial] = $"{name}-{_begun}-{trial.Number}{(_runs.ContainsKey(trial) ? $"-{rounds}" : "")}";
        string[] settings = [.. overrides.Settings, .. overrides.Seed is { } seed ? [$"seed={seed}"] : Array.Empty<string>(), .. trial.Settings, $"run.rounds={rounds}", HoconDocument.Assignment("name", run)];
        FederationOptions options = TabularSettings.Reader.ReadForCluster(ConfigurationLoader.Load(path, settings));
        options = options with { Run = options.Run with { AttemptsMax = Math.Min(options.Run.AttemptsMax, AttemptsMax) } };
        long began = Environment.TickCount64;
        new ClusterRunner(connection).Submit(options, stop);
        RunStatus end = Await(options.Run, stop);
        double seconds = (Environment.TickCount64 - began) / 1e3;
        ModelPlace? kept = end.Committed > 0 && by is not null && by == options.Run.BestBy ? connection.Ask(client => client.ModelAsync(run)) : null;

        // Under masks, the rounds have no loss. It comes with the sites' scores of the final model.
        bool isMeasured = kept?.Value is not null || (by == ModelMeasure.Loss && end.Loss is not null)
            || (by is null or ModelMeasure.Accuracy && end.Accuracy is not null);
        CentresSummary? centres = end.Committed > 0 && !isMeasured ? Judged(run, end.Committed, stop) : null;
        TrialResult result = TrialResult.Of(
            trial, rounds, end.Accuracy ?? centres?.Metrics?.Accuracy ?? centres?.PersonalAccuracy?.Mean,
            end.Loss ?? centres?.Metrics?.Loss, centres?.Metrics, by, seconds,
            end.Committed < rounds ? null : RunEndReason.RoundsDone);
        if (result.Reason is null)
        {
            result = result with { EndReason = end.Detail ?? RunFilter.WordFor(end.Phase) };
        }

        if (end.Partial is not null)
        {
            // A trial that was cut short is not comparable with the others.
            return result with { Value = null };
        }

        // With run.best-by, a run's result is its best model instead of its last.
        return result with { Value = kept?.Value ?? result.Value };
    }

    public string CommandOf(Trial trial) => CommandText.Of("model", "export", "--kit", kit, "--run", _runs[trial], "--to", "model.safetensors");

    private CentresSummary Judged(string run, int round, CancellationToken stop)
    {
        CentresSummary centres = connection.Ask(client => client.CentresAsync(run));
        for (int looks = 1; looks < JudgedLooksMax && Judges() < (_judges ?? centres.TookPart) && !stop.WaitHandle.WaitOne(Look); looks++)
        {
            centres = connection.Ask(client => client.CentresAsync(run));
        }

        _judges = Math.Max(_judges ?? 0, Judges());
        return centres;

        int Judges() => centres.MetricsRound >= round ? centres.MetricsCentres ?? 0 : 0;
    }

    private RunStatus Await(RunOptions options, CancellationToken stop)
    {
        string run = options.RunId;
        (string? What, long Since, bool IsSaid) wait = default;
        for (long seen = Environment.TickCount64; ; stop.WaitHandle.WaitOne(Look))
        {
            if (stop.IsCancellationRequested)
            {
                Console.Error.WriteLine($"fedactors: run {run} is still running; stop it with: "
                    + $"{CommandText.Of("stop", "--kit", kit, "--run", run)}");
                throw new OperationCanceledException(stop);
            }

            try
            {
                SeedStatus status = connection.Ask(client => client.StatusAsync());
                RunStatus? own = status.Runs is null ? status.Run : connection.Ask(client => client.StatusOfAsync(run));
                if (own is { Phase: RunPhase.Ended } present && present.RunId == run)
                {
                    return present;
                }

                seen = Environment.TickCount64;
                WarnOfChance(status, options);
                string? what = WaitOf(own is { Lifecycle: not (null or LifecycleKind.Queued) } ? own : status.Run, run);
                wait = what == wait.What ? wait : (what, seen, false);
                if (what is not null && !wait.IsSaid && seen - wait.Since >= QuietMax.TotalMilliseconds)
                {
                    wait.IsSaid = true;
                    say(what);
                }
            }
            catch (Exception error) when (Reply.Classify(error) is ReplyKind.Retryable
                && Environment.TickCount64 - seen < AwayMax.TotalMilliseconds)
            {
                // A failover is in progress. The run continues with the new leader.
            }
        }
    }

    /// <summary>Returns the reason why a trial is not training, or null if it is.</summary>
    private string? WaitOf(RunStatus? present, string run) => present switch
    {
        null or { Phase: RunPhase.Ended } => null,
        _ when present.RunId != run => $"the trial begins when run {present.RunId} has ended; to end that run now: "
            + $"{CommandText.Of("stop", "--kit", kit, "--run", present.RunId)}",
        { Phase: RunPhase.Waiting or RunPhase.Paused } => $"run {run}: {(present.Detail ?? RunFilter.WordFor(present.Phase)).TrimEnd('.')}. {present.Next}".TrimEnd(),
        _ => null,
    };

    private void WarnOfChance(SeedStatus status, RunOptions options)
    {
        int least = Math.Max(options.FirstMembers, options.UploadsMin);
        if (!_hasWarned && (least > 1 || status.Run?.Lifecycle is null) && status.Members > least)
        {
            _hasWarned = true;
            say($"each trial begins with the first {least} of {status.Members} sites to connect, so trials may use different "
                + $"sites; use --set run.members-min={status.Members} to wait for all sites");
        }
    }
}
