namespace FedActors.Seed.Operating;

/// <summary>Says how good a run's exported model is once the run has ended, where the sites keep the test rows: they judge it then, each in its own time.</summary>
/// <param name="patience">How long further sites are waited for before it is said, or said again.</param>
internal sealed class JudgedModels(Func<string, CentresSummary?> centresOf, ILogger log, TimeSpan patience)
{
    private int _isDue;

    /// <summary>Told of the round and the metrics of the exported model.</summary>
    public Action<int, ModelMetrics>? Told { get; init; }

    /// <summary>Told of the round and the scripts' metrics of the exported model.</summary>
    public Action<int, IReadOnlyDictionary<string, double>>? NamedTold { get; init; }

    public LeakWatch? Leaks { get; init; }

    /// <summary>A site has judged a model of a run that is over. Completes when that is said, or will be with what others say.</summary>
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
            log.Event(LogLevel.Debug, "model", $"run {run}: what its sites say of the last model cannot be read: {error.Message}", ("run", run), ("reason", error.Message));
        }
    }

    private void Say(string run)
    {
        CentresSummary? centres = centresOf(run);
        if (centres is { NamedMetrics: { } named, NamedMetricsRound: { } evaluated } && evaluated == centres.ExportedRound)
        {
            NamedTold?.Invoke(evaluated, named);
            log.Event(LogLevel.Information, "model", $"run {run}: {MetricWords.Named(centres)}",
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
            $"run {run}: {MetricWords.Model(centres)} has {MetricWords.All(metrics)} on {MetricWords.Coverage(centres, metrics)}",
            ("run", run), ("round", centres.MetricsRound), ("sites", centres.MetricsCentres), ("examples", metrics.Examples),
            ("accuracy", metrics.Accuracy), ("auc", metrics.Auc), ("meanAbsoluteError", metrics.MeanAbsoluteError), ("r2", metrics.R2),
            ("isApproximate", metrics.IsApproximate));
        if (centres.Leak is { } leak)
        {
            Leaks?.Log(run, leak);
        }
    }
}

/// <summary>Which committed models are still in the store, told to whoever asks for one that is not.</summary>
internal static class KeptModels
{
    // The last so many rounds are looked at; who keeps more than that knows it.
    private const int RoundsMax = 1000;

    public static Problem? Missing(RegisteredRun run, int round, Sha256Digest model, IRoundJournal journal, HashSet<Sha256Digest> blobs)
    {
        if (blobs.Contains(model))
        {
            return null;
        }

        int last = journal.Last(run.RunId)?.Round.Value ?? 0;
        List<int> kept = [.. blobs.Contains(run.InitialModel) ? [0] : (int[])[],
            .. journal.Read(run.RunId, Math.Max(1, last - RoundsMax + 1), RoundsMax).Where(record => blobs.Contains(record.NextModel)).Select(record => record.Round.Value)];
        string which = kept.Count == 0 ? "no model of the run is kept" : $"kept are the models of rounds {Ranges(kept)}";
        return new Problem(410, Reasons.ModelNotKept,
            $"The model of round {round} of run {run.RunId} is no longer in the store; {which}. seed-node.models-kept says how many of the last ones stay.", Retryable: false);
    }

    /// <summary>Numbers in rising order as people write them: 0, 41-50.</summary>
    internal static string Ranges(IReadOnlyList<int> numbers)
    {
        var parts = new List<string>();
        for (int from = 0, to = 0; from < numbers.Count; from = ++to)
        {
            while (to + 1 < numbers.Count && numbers[to + 1] == numbers[to] + 1)
            {
                to++;
            }

            parts.Add(from == to ? $"{numbers[from]}" : $"{numbers[from]}-{numbers[to]}");
        }

        return string.Join(", ", parts);
    }
}
