namespace FedActors.Cli.Running;

/// <summary>The trials of a sweep as runs of a cluster, one after the other, each under a name of its own.</summary>
/// <param name="say">Told what a trial waits for, and why trials may differ by chance.</param>
internal sealed class ClusterTrials(ClusterConnection connection, string path, ScenarioOverrides overrides, string name, string kit, Action<string> say)
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(250), QuietMax = TimeSpan.FromSeconds(3), AwayMax = TimeSpan.FromMinutes(2);

    // Sites judge the last model when the run has ended: that takes a moment, and some never do. Later trials wait for as many as have judged before.
    private const int JudgedLooksMax = 80;

    // A model that diverges fails at each attempt, and the waits between them double. The next trial need not wait for the end of that.
    private const int AttemptsMax = 5;

    // A sweep that is made again must not find the runs of the one before.
    private readonly string _begun = DateTimeOffset.UtcNow.ToString("MMddHHmmss", CultureInfo.InvariantCulture);
    private readonly Dictionary<Trial, string> _runs = [];
    private int? _judges;
    private bool _hasWarned;

    public TrialResult Train(Trial trial, int rounds, ModelMeasure? by, CancellationToken stop)
    {
        string run = _runs[trial] = $"{name}-{_begun}-{trial.Number}{(_runs.ContainsKey(trial) ? $"-{rounds}" : "")}";
        string[] settings = [.. overrides.Settings, .. overrides.Seed is { } seed ? [$"seed={seed}"] : Array.Empty<string>(), .. trial.Settings, $"run.rounds={rounds}", HoconDocument.Assignment("name", run)];
        FederationOptions options = FederationReader.ReadAlone(ConfigurationLoader.Load(path, settings));
        options = options with { Run = options.Run with { AttemptsMax = Math.Min(options.Run.AttemptsMax, AttemptsMax) } };
        long began = Environment.TickCount64;
        connection.Start(options);
        RunStatus end = Await(options.Run, stop);
        double seconds = (Environment.TickCount64 - began) / 1e3;
        ModelPlace? kept = end.Committed > 0 && by is not null && by == options.Run.BestBy ? connection.Ask(client => client.ModelAsync(run)) : null;
        bool isMeasured = kept?.Value is not null || by == ModelMeasure.Loss || (by is null or ModelMeasure.Accuracy && end.Accuracy is not null);
        CentresSummary? centres = end.Committed > 0 && !isMeasured ? Judged(run, end.Committed, stop) : null;
        TrialResult result = TrialResult.Of(
            trial, rounds, end.Accuracy ?? centres?.Metrics?.Accuracy ?? centres?.PersonalAccuracy?.Mean, end.Loss, centres?.Metrics, by, seconds, end.Committed < rounds ? end.Detail ?? end.Phase : "rounds-done");

        // With run.best-by a run leaves its best model, and not its last.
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
                Console.Error.WriteLine($"fedactors: run {run} goes on; end it with: {CommandText.Of("stop", "--kit", kit, "--run", run)}");
                throw new OperationCanceledException(stop);
            }

            try
            {
                SeedStatus status = connection.Ask(client => client.StatusAsync());
                if (status.Run is { Phase: "ended" } present && present.RunId == run)
                {
                    return present;
                }

                seen = Environment.TickCount64;
                WarnOfChance(status, options);
                string? what = WaitOf(status.Run, run);
                wait = what == wait.What ? wait : (what, seen, false);
                if (what is not null && !wait.IsSaid && seen - wait.Since >= QuietMax.TotalMilliseconds)
                {
                    wait.IsSaid = true;
                    say(what);
                }
            }
            catch (NoSeedException) when (Environment.TickCount64 - seen < AwayMax.TotalMilliseconds)
            {
                // Another seed takes the lead; the run goes on with it.
            }
        }
    }

    /// <summary>What keeps a trial from training; null where nothing does.</summary>
    private string? WaitOf(RunStatus? present, string run) => present switch
    {
        null or { Phase: "ended" } => null,
        _ when present.RunId != run => $"the trial begins when run {present.RunId} has ended; to end that now: {CommandText.Of("stop", "--kit", kit, "--run", present.RunId)}",
        { Phase: "waiting" or "paused" } => $"run {run}: {(present.Detail ?? present.Phase).TrimEnd('.')}. {present.Next}".TrimEnd(),
        _ => null,
    };

    private void WarnOfChance(SeedStatus status, RunOptions options)
    {
        int least = Math.Max(options.MembersMin, options.UploadsMin);
        if (!_hasWarned && status.Members > least)
        {
            _hasWarned = true;
            say($"each trial begins with the first {least} of {status.Members} sites, so that trials differ by chance, too; with --set run.members-min={status.Members} they wait for all");
        }
    }
}
