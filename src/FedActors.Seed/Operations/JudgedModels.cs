namespace FedActors.Seed.Operations;

/// <summary>
/// Says how good a run's exported model is once the run has ended, where the sites keep the test rows: they judge it then, each
/// in its own time.
/// </summary>
/// <param name="patience">How long further sites are waited for before it is said, or said again.</param>
internal sealed class JudgedModels(Func<string, CentresSummary?> centresOf, ILogger log, TimeSpan patience)
{
    private int _isDue;

    /// <summary>Told of the round and the metrics of the exported model.</summary>
    public Action<int, ModelMetrics>? Told { get; init; }

    /// <summary>Told of the round and the scripts' metrics of the exported model.</summary>
    public Action<int, IReadOnlyDictionary<string, double>>? NamedTold { get; init; }

    public LeakWatch? Leaks { get; init; }

    /// <summary>
    /// A site has judged a model of a run that is over. Completes when that is said, or will be with what others say.
    /// </summary>
    public async Task HearAsync(string run)
    {
        if (Interlocked.Exchange(ref _isDue, 1) == 1)
        {
            return;
        }

        await Task.Delay(patience);
        Finish(run);
    }

    /// <summary>All sites have judged: what is still to be said is said now.</summary>
    public void Finish(string run)
    {
        if (Interlocked.Exchange(ref _isDue, 0) == 0)
        {
            return;
        }

        try
        {
            Say(run);
        }
        catch (Exception error)
        {
            // The store may be away, or closed with the seed: whoever asks for the run's centres reads the same.
            log.Event(LogLevel.Debug, "model",
                $"run {run}: what its sites say of the last model cannot be read: {error.Message}", ("run", run),
                ("reason", error.Message));
        }
    }

    private void Say(string run)
    {
        CentresSummary? centres = centresOf(run);
        if (centres is { NamedMetrics: { } named, NamedMetricsRound: { } evaluated } && evaluated == centres.ExportedRound)
        {
            NamedTold?.Invoke(evaluated, named);
            log.Event(LogLevel.Information, "model", $"run {run}: {MetricText.Named(centres)}",
                ("run", run), ("round", evaluated), ("sites", centres.NamedMetricsSites));
        }

        if (centres?.Metrics is not { } metrics)
        {
            return;
        }

        if (centres.MetricsRound is { } round && round == centres.ExportedRound)
        {
            Told?.Invoke(round, metrics);
        }

        log.Event(LogLevel.Information, "model",
            $"run {run}: {MetricText.Model(centres)} has {MetricText.All(metrics)} on {MetricText.Coverage(centres, metrics)}",
            ("run", run), ("round", centres.MetricsRound), ("sites", centres.MetricsCentres), ("examples", metrics.Examples),
            ("accuracy", metrics.Accuracy), ("auc", metrics.Auc), ("meanAbsoluteError", metrics.MeanAbsoluteError),
                ("r2", metrics.R2),
            ("isApproximate", metrics.IsApproximate));
        if (centres.Leak is { } leak)
        {
            Leaks?.Log(run, leak);
        }
    }
}
