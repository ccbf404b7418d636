using FedActors.Learning.Models;

namespace FedActors.Seed.Operations;

/// <summary>
/// Checks whether a run warrants a <see cref="LeakWarning"/>. Only data in the store are used, so sites disclose nothing
/// further. Thread-safe.
/// </summary>
internal sealed class LeakWatch(ILogger log)
{
    private readonly Lock _gate = new();
    private readonly HashSet<(string Run, string Fix)> _logged = [];
    private (Sha256Digest Record, ModelMetrics? Metrics, int? Round, LeakWarning? Warning) _last;

    /// <param name="last">The run's last committed round.</param>
    /// <param name="pooled">The metrics pooled over the sites' test rows, or null if there are none.</param>
    /// <param name="round">The round of the model that the pooled metrics refer to.</param>
    public LeakWarning? Of(RegisteredRun run, RoundRecord last, ModelMetrics? pooled, int? round, FederationStore store)
    {
        lock (_gate)
        {
            if ((_last.Record, _last.Metrics, _last.Round) == (last.Hash, pooled?.Whole, round))
            {
                return _last.Warning;
            }

            ModelCard card = StoredColumns.OptionsOf(run) is { } options
                ? FederatedTaskFactory.CardOf(StoredColumns.Grow(options, last.Added)) : new ModelCard();
            ModelVector? Model() => StoredColumns.Read(store, last.Best?.Model ?? last.NextModel);

            // Fall back to the training metrics unless an AUC or R2 value based on enough test rows is available.
            LeakWarning? warning = pooled is null ? null : LeakCheck.Of(pooled, "test", round ?? 0, card, Model);
            warning ??= pooled is { Examples: >= LeakCheck.RowsMin } && (pooled.Auc ?? pooled.R2) is not null
                ? null : LeakCheck.Of(last, card, Model);
            _last = (last.Hash, pooled?.Whole, round, warning);
            return warning;
        }
    }

    /// <summary>Logs a warning, unless an earlier warning for this run named the same columns.</summary>
    public void Log(string run, LeakWarning warning)
    {
        lock (_gate)
        {
            if (_logged.Add((run, warning.Fix)))
            {
                log.Event(LogLevel.Warning, "leak", $"run {run}: {warning}", ("run", run));
            }
        }
    }
}
