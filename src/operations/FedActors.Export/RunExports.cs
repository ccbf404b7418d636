using FedActors.Analyses.Primitive;

namespace FedActors.Export;

/// <summary>
/// Exports run metrics to external tools. Events are converted to metrics once, and each receiver consumes the metrics
/// independently. Thread-safe.
/// </summary>
internal sealed class RunExports : IDisposable
{
    // The maximum number of sites for which per-site series are exported. Each site needs a folder or a metric name, and charts
    // with more series would be unreadable.
    private const int SitesMax = 200;

    // The maximum number of queued run events. Events are queued as they occur, and converted to metrics in batches shortly
    // afterwards.
    private const int HeardMax = 4096;
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(200);

    private readonly ReceiverQueue[] _receivers;
    private readonly ConcurrentQueue<(Instant Now, DateTimeOffset At, RunEvent Happened)> _heard = new();
    private readonly Lock _gate = new();
    private readonly TaskClock _tasks = new();
    private readonly RoundTrace _trace = new();
    private readonly HashSet<ClientId> _sites = [];
    private readonly List<News> _openRound = [];
    private volatile ExportedRun? _run;
    private int _isAwaited;
    private bool _isMuted;

    private RunExports(IEnumerable<IRunReceiver> receivers, Action<string> say) => _receivers = [.. receivers.Select(receiver => new ReceiverQueue(receiver, say))];

    /// <summary>One message for each failing receiver.</summary>
    public IEnumerable<string> Alarms => _receivers.Select(receiver => receiver.Alarm).OfType<string>();

    /// <summary>Returns an instance that exports nothing and records no metrics or traces.</summary>
    public static RunExports Muted() => new([], _ => { }) { _isMuted = true };

    /// <summary>Creates the exporters, if any, that are configured in the settings and environment variables.</summary>
    /// <param name="environment">Looks up an environment variable.</param>
    /// <param name="say">Receives one warning when a receiver starts to fail.</param>
    public static RunExports Of(ExportOptions options, Func<string, string?> environment, Action<string> say)
    {
        var receivers = new List<IRunReceiver>();
        if (options.TensorBoard is { } directory)
        {
            receivers.Add(new TensorBoardFiles(directory));
        }

        if (MlflowSettings.Of(environment, say) is { } mlflow)
        {
            receivers.Add(new MlflowReceiver(mlflow));
        }

        return new RunExports(receivers, say);
    }

    /// <summary>Creates exports to the given receivers, for tests.</summary>
    internal static RunExports Of(Action<string> say, params IEnumerable<IRunReceiver> receivers) => new(receivers, say);

    /// <summary>Starts exporting a run. Later calls refer to this run.</summary>
    public void Begin(ExportedRun run)
    {
        lock (_gate)
        {
            CatchUp();
            _run = _isMuted ? null : run;
            _tasks.Clear();
            _trace.End("another run started");
            _sites.Clear();
            _openRound.Clear();
        }
    }

    public void Observe(Instant now, RunEvent happened)
    {
        if (_run is not { } run || (_receivers.Length == 0 && !RunMeter.IsOn && !RoundTrace.Source.HasListeners()))
        {
            return;
        }

        _trace.Begin(run, happened);
        _heard.Enqueue((now, TimeProvider.System.GetUtcNow(), happened));
        if (_heard.Count >= HeardMax)
        {
            CatchUp();
        }
        else if (Interlocked.Exchange(ref _isAwaited, 1) == 0)
        {
            _ = CatchUpLaterAsync();
        }
    }

    /// <summary>Exports a site's evaluation of a model.</summary>
    /// <param name="isOfExported">Whether the run has ended and the evaluated model is its final model.</param>
    public void Hear(string runId, ClientId client, CentreReport report, bool isOfExported = false)
    {
        lock (_gate)
        {
            CatchUp();
            if (_run is { } run && run.Options.Run.RunId == runId)
            {
                Figure[] figures = Known([("accuracy", report.Accuracy ?? report.PersonalAccuracy), ("loss", report.Loss ?? report.PersonalLoss)]);
                figures = [.. figures, .. NamedFigures.Of(report.Metrics?.Where(metric => metric.Name is not ("loss" or "accuracy")).ByLabel())];
                OfSite(run, client, report.Round, TimeProvider.System.GetUtcNow(), figures).ForEach(Put);
                if (isOfExported && run.Best is not null)
                {
                    // Export these metrics under separate names: the best model may come from an earlier round, and the steps
                    // of a series must not decrease.
                    figures = [.. figures.Select(figure => figure with { Name = $"exported_{figure.Name}" })];
                    OfSite(run, client, report.Round, TimeProvider.System.GetUtcNow(), figures).ForEach(Put);
                }
            }
        }
    }

    /// <summary>Exports the metrics of the final model. Called again when more sites report.</summary>
    public void Judge(int round, ModelMetrics metrics)
    {
        (string Name, double? Value)[] said =
        [
            ("auc", metrics.Auc), ("precision", metrics.Precision), ("recall", metrics.Recall), ("f1", metrics.F1), ("calibration_error", metrics.CalibrationError),
            ("mean_absolute_error", metrics.MeanAbsoluteError), ("mean_squared_error", metrics.MeanSquaredError), ("r2", metrics.R2),
            ("exported_accuracy", metrics.Accuracy), ("exported_loss", metrics.Loss), ("exported_round", round), ("exported_rows", metrics.Examples),
            ("exported_is_approximate", metrics.IsApproximate ? 1 : null),
        ];
        lock (_gate)
        {
            CatchUp();
            if (_run is { } run)
            {
                Put(new News.Measured(run, round, null, TimeProvider.System.GetUtcNow(), Known(said)) { Replaces = true });
            }
        }
    }

    /// <summary>
    /// Exports the test metrics that the sites' scripts reported for the final model. Called again when more sites report.
    /// </summary>
    /// <param name="endsCurves">
    /// Whether to also append these values to their per-round series. They are not in any round's record.
    /// </param>
    public void JudgeNamed(int round, IReadOnlyDictionary<string, double>? metrics, bool endsCurves = true)
    {
        lock (_gate)
        {
            CatchUp();
            Figure[] figures = [.. NamedFigures.Of(metrics)];
            if (_run is { } run && figures.Length > 0)
            {
                IEnumerable<Figure> exported = figures.Select(figure => figure with { Name = $"exported_{figure.Name}" });
                figures = [.. exported, .. endsCurves && run.Best is null ? figures : []];
                Put(new News.Measured(run, round, null, TimeProvider.System.GetUtcNow(), figures) { Replaces = true });
            }
        }
    }

    /// <summary>Exports one iteration of boosted trees as one step of each metric series.</summary>
    public void Iterate(IterationReport report)
    {
        lock (_gate)
        {
            CatchUp();
            if (_run is { } run && report is { Metrics.Count: > 0 } or { ValidationLosses: not null })
            {
                Figure[] figures = report.ValidationLosses is [.., var loss] ? [new Figure("validation_loss", loss)]
                    : [.. report.Metrics.Where(metric => metric.Key is "loss" or "accuracy")
                        .Select(metric => new Figure(metric.Key, metric.Value))];
                Put(new News.Measured(run, report.Iteration, null, TimeProvider.System.GetUtcNow(), figures));
            }
        }
    }

    /// <summary>Reports the end of the run.</summary>
    /// <param name="final">The scores of the final model, if the run's result has them; otherwise null.</param>
    public void End(RunEnd end, Measurement? final)
    {
        if (final is not null)
        {
            Judge(final.Round, final.Metrics);
        }

        ExportOutcome outcome = LifecycleState.Ended.Of(end.Reason).Outcome switch
        {
            RunOutcome.Finished => ExportOutcome.Done,
            RunOutcome.Stopped => ExportOutcome.Stopped,
            _ => ExportOutcome.Failed,
        };
        End(outcome, $"{end.Model}");
    }

    /// <summary>Returns a task's W3C trace context, or null if the task is not traced.</summary>
    public string? TraceOf(TaskKey task) => _trace.ContextOf(task);

    /// <summary>Reports the end of the run.</summary>
    /// <param name="model">
    /// The digest of the last model. If the run tracks its best model, receivers get the best model's digest instead.
    /// </param>
    public void End(ExportOutcome outcome, string model)
    {
        lock (_gate)
        {
            CatchUp();
            if (_run is { } run)
            {
                // Keep this as the current run, because sites may still report evaluations of its last model.
                Put(new News.Ended(run, outcome, run.Best?.ToString() ?? model, TimeProvider.System.GetUtcNow()));
            }
        }
    }

    /// <summary>Lets the receivers finish their queued items, then stops them.</summary>
    public void Dispose()
    {
        CatchUp();
        Parallel.ForEach(_receivers, receiver => receiver.Dispose());
    }

    private static Figure[] Known((string Name, double? Value)[] said) => [.. said.Where(figure => figure.Value is not null).Select(figure => new Figure(figure.Name, figure.Value!.Value))];

    private async Task CatchUpLaterAsync()
    {
        await Task.Delay(Moment).ConfigureAwait(false);
        CatchUp();
    }

    private void CatchUp()
    {
        lock (_gate)
        {
            Interlocked.Exchange(ref _isAwaited, 0);
            while (_run is { } run && _heard.TryDequeue(out (Instant Now, DateTimeOffset At, RunEvent Happened) heard))
            {
                Take(run, heard.Now, heard.At, heard.Happened);
            }
        }
    }

    private void Take(ExportedRun run, Instant now, DateTimeOffset at, RunEvent happened)
    {
        _trace.End(run, at, happened);
        if (happened is RunEvent.RoundCommitted { Record: var record })
        {
            if (record.Round.Value == 1)
            {
                (run.Identity, run.IsContinued) = (record.Hash, false);
            }

            run.Best = record.Best?.Model;
            if (run.ExportsRounds)
            {
                Put(RoundFigures.Of(run, record));
            }

            _openRound.ForEach(Put);
            _openRound.Clear();
        }
        else if (run is { TellsSites: true, ExportsRounds: true } && _tasks.Hear(now, happened) is { } took
            && happened is RunEvent.SlotEnded { Outcome: SlotOutcome.Counted or SlotOutcome.Straggler } ended)
        {
            // Buffer the metric until the round is committed. Receivers identify a run by its first record, which does not
            // exist before the first commit.
            _openRound.AddRange(OfSite(run, ended.Client, ended.Key.Round.Value, at, [new Figure("seconds", took.TotalSeconds)]));
        }
    }

    private List<News> OfSite(ExportedRun run, ClientId client, int round, DateTimeOffset at, IReadOnlyList<Figure> figures) =>
        figures.Count > 0 && (_sites.Contains(client) || (_sites.Count < SitesMax && _sites.Add(client)))
            ? [new News.Measured(run, round, run.NameOf(client), at, figures)] : [];

    private void Put(News news)
    {
        if (RunMeter.IsOn && news is News.Measured measured)
        {
            RunMeter.Record(measured);
        }

        foreach (ReceiverQueue receiver in _receivers)
        {
            receiver.Put(news);
        }
    }
}
