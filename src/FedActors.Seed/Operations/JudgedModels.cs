namespace FedActors.Seed.Operations;

/// <summary>
/// Logs and exports the quality of a finished run's exported model. The sites hold the test rows and report their evaluations
/// at different times.
/// </summary>
/// <param name="patience">How long to wait for more sites' evaluations before reporting or updating the metrics.</param>
internal sealed class JudgedModels(Func<string, CentresSummary?> centresOf, ILogger log, TimeSpan patience, TimeProvider time)
{
    private int _isDue;

    /// <summary>Receives the round and the metrics of the exported model.</summary>
    public Action<int, ModelMetrics>? Told { get; init; }

    /// <summary>Receives the exported model's round and the metrics that the sites' scripts reported for that model.</summary>
    public Action<int, IReadOnlyDictionary<string, double>>? NamedTold { get; init; }

    public LeakWatch? Leaks { get; init; }

    /// <summary>
    /// Called when a site has evaluated a finished run's model. The task completes after the metrics are logged and exported,
    /// or immediately if a report is already scheduled.
    /// </summary>
    public async Task HearAsync(string run)
    {
        if (Interlocked.Exchange(ref _isDue, 1) == 1)
        {
            return;
        }

        await Task.Delay(patience, time);
        Finish(run);
    }

    /// <summary>Logs and exports any pending metrics immediately. Called when all sites have evaluated the model.</summary>
    public void Finish(string run)
    {
        if (Interlocked.Exchange(ref _isDue, 0) == 0)
        {
            return;
        }

        try
        {
            Say(run, centresOf(run));
        }
        catch (Exception error)
        {
            // The store may be unreachable or already closed. The same metrics remain available through `fedactors sites`.
            log.Event(LogLevel.Debug, "model",
                $"run {run}: cannot read the sites' evaluations of the last model: {error.Message}", ("run", run),
                ("reason", error.Message));
        }
    }

    /// <summary>Logs the warnings of the run's summary.</summary>
    public static void WarnOfWeakness(ILogger log, string run, CentresSummary? centres)
    {
        // A leak has a log event of its own.
        foreach ((_, string warning) in FindingList.Read(centres?.Summary).Where(each => each.Kind != FindingList.LeakKind))
        {
            log.Event(LogLevel.Warning, "weak-model", $"run {run}: {warning}", ("run", run));
        }
    }

    public void Say(string run, CentresSummary? centres)
    {
        WarnOfWeakness(log, run, centres);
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
