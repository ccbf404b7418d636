namespace FedActors.Cli.Running;

/// <summary>The trials of a sweep as runs of a cluster, one after the other, each under a name of its own.</summary>
internal sealed class ClusterTrials(ClusterConnection connection, string path, ScenarioOverrides overrides, string name, string kit)
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(250), AwayMax = TimeSpan.FromMinutes(2);

    // Sites judge the last model when the run has ended: that takes a moment, and some never do.
    private const int JudgedLooksMax = 12;

    // A model that diverges fails at each attempt, and the waits between them double. The next trial need not wait for the end of that.
    private const int AttemptsMax = 5;

    // A sweep that is made again must not find the runs of the one before.
    private readonly string _begun = DateTimeOffset.UtcNow.ToString("MMddHHmmss", CultureInfo.InvariantCulture);
    private readonly Dictionary<Trial, string> _runs = [];

    public TrialResult Train(Trial trial, int rounds, ModelMeasure? by, CancellationToken stop)
    {
        string run = _runs[trial] = $"{name}-{_begun}-{trial.Number}{(_runs.ContainsKey(trial) ? $"-{rounds}" : "")}";
        string[] settings = [.. overrides.Settings, .. overrides.Seed is { } seed ? [$"seed={seed}"] : Array.Empty<string>(), .. trial.Settings, $"run.rounds={rounds}", HoconDocument.Assignment("name", run)];
        FederationOptions options = FederationReader.ReadAlone(ConfigurationLoader.Load(path, settings), isForCluster: true);
        options = options with { Run = options.Run with { AttemptsMax = Math.Min(options.Run.AttemptsMax, AttemptsMax) } };
        long began = Environment.TickCount64;
        connection.Ask(client => client.StartAsync(EffectiveConfiguration.Json(options)));
        RunStatus end = Await(run, stop);
        CentresSummary? centres = end.Committed > 0 ? Judged(run, end.Committed, stop) : null;
        return TrialResult.Of(
            trial, rounds, end.Accuracy ?? centres?.Metrics?.Accuracy ?? centres?.PersonalAccuracy?.Mean, end.Loss, centres?.Metrics, by,
            (Environment.TickCount64 - began) / 1e3, end.Committed < rounds ? end.Detail ?? end.Phase : "rounds-done");
    }

    public string CommandOf(Trial trial) => CommandText.Of("model", "export", "--kit", kit, "--run", _runs[trial], "--to", "model.safetensors");

    private CentresSummary Judged(string run, int round, CancellationToken stop)
    {
        CentresSummary centres = connection.Ask(client => client.CentresAsync(run));
        for (int looks = 1; looks < JudgedLooksMax && centres.MetricsRound < round && !stop.WaitHandle.WaitOne(Look); looks++)
        {
            centres = connection.Ask(client => client.CentresAsync(run));
        }

        return centres;
    }

    private RunStatus Await(string run, CancellationToken stop)
    {
        for (long seen = Environment.TickCount64; ; stop.WaitHandle.WaitOne(Look))
        {
            if (stop.IsCancellationRequested)
            {
                Console.Error.WriteLine($"fedactors: run {run} goes on; end it with: {CommandText.Of("stop", "--kit", kit, "--run", run)}");
                throw new OperationCanceledException(stop);
            }

            try
            {
                if (connection.Ask(client => client.StatusAsync()).Run is { } present && present.RunId == run && present.Phase == "ended")
                {
                    return present;
                }

                seen = Environment.TickCount64;
            }
            catch (NoSeedException) when (Environment.TickCount64 - seen < AwayMax.TotalMilliseconds)
            {
                // Another seed takes the lead; the run goes on with it.
            }
        }
    }
}
