using FedActors.Learning.Models;
using FedActors.Learning.Tabular;

namespace FedActors.Seed.Operations;

/// <summary>Keeps a seed node from repeating the work and the log lines of the check for leaks. Thread-safe.</summary>
internal sealed class LeakWatch(ILogger log)
{
    private readonly Lock _gate = new();
    private readonly HashSet<(string Run, string Fix)> _logged = [];
    private (Sha256Digest Record, ColumnReliance? Reliance) _measured;

    /// <summary>Measures the columns on which the exported model relies, once for each committed round.</summary>
    public ColumnReliance? MeasureReliance(RoundRecord last, ModelCard card, FederationStore store)
    {
        lock (_gate)
        {
            if (_measured.Record != last.Hash)
            {
                Sha256Digest model = last.Best?.Model ?? last.NextModel;
                _measured = (last.Hash, ColumnReliance.Measure(card, () => StoredColumns.Read(store, model)));
            }

            return _measured.Reliance;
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
