namespace FedActors.Sites.Delivery;

/// <summary>
/// Evaluates a run's models at this site in the background. It periodically evaluates the model of the latest task, and
/// evaluates the exported model when the run ends. Rounds never wait for an evaluation. Results are reported to the seed nodes
/// as far as the site's policy allows.
/// </summary>
internal sealed class ModelReview(SiteModels models, ExitSession link, BackgroundWork background, ILogger log, TimeProvider time)
    : IDisposable
{
    // The pause after an evaluation, as a multiple of the evaluation's duration. It limits evaluation to a tenth of the elapsed
    // time.
    private const int PauseOverWork = 9;

    // The pause between evaluations doubles each time, because frequent evaluations are most useful early in a run, when the
    // model improves fastest.
    private static readonly TimeSpan PauseFirst = TimeSpan.FromSeconds(2), PauseLast = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stopping = new();
    private Trained? _last;
    private Task _work = Task.CompletedTask;
    private DateTimeOffset _due;
    private TimeSpan _pause;

    /// <summary>
    /// The scores of the run's exported model on this site's test rows; null until it is evaluated. Only this model's scores
    /// may enter a masked sum.
    /// </summary>
    public SiteScores? Scores { get; private set; }

    /// <summary>Receives the run's name, its exported model and the site's last task, before the model is evaluated.</summary>
    public Action<string, ModelVector, TrainingTask>? Exported { get; init; }

    /// <summary>Observes a client effect without blocking.</summary>
    public void Observe(ClientEffect effect)
    {
        lock (_gate)
        {
            if (effect is ClientEffect.Train { Asked: { Terms: not null } asked, Task: var task })
            {
                (_due, _pause) = _last?.Asked.Terms!.RunId == asked.Terms.RunId ? (_due, _pause) : (default, PauseFirst);
                _last = models.HasWork(task.Local) ? new Trained(asked, task) : null;
            }
            else if (effect is ClientEffect.TaskEnded { Answer: UpdateAnswer.Counted or UpdateAnswer.CountedLate }
                && _last is { MadeBy.Value: > 0 } last
                && _work.IsCompleted && time.GetUtcNow() >= _due && link.Held(last.Asked.TrainedFrom) is { } model)
            {
                _work = background.Add(Task.Run(() => EvaluateAsync(last, last.MadeBy, last.Asked.TrainedFrom, model)));
            }
        }
    }

    /// <summary>
    /// Evaluates the exported model of a finished run, which is either the best or the last model. The evaluation runs only
    /// once.
    /// </summary>
    /// <returns>A task that completes when the evaluation has finished or failed. It never faults.</returns>
    public Task EndAsync()
    {
        lock (_gate)
        {
            if (_last is { } last)
            {
                _last = null;
                _work = background.Add(EndAsync(last, _work));
            }

            return _work;
        }
    }

    public void Dispose() => _stopping.Cancel();

    private async Task EndAsync(Trained last, Task before)
    {
        await before;
        string run = last.Asked.Terms!.RunId;
        try
        {
            ModelPlace place = await link.PlaceAsync(run, _stopping.Token);
            if (place.Round > 0)
            {
                var digest = Sha256Digest.Parse(place.Digest);
                await EvaluateAsync(last, new RoundNumber(place.Round), digest, await link.ModelAsync(digest, _stopping.Token),
                    place);
            }
        }
        catch (Exception error)
        {
            // The seed nodes may exit as soon as the run ends. Fall back to the previous model, which is usually still cached
            // on this node.
            LogFailure(run,
                $"its last model could not be downloaded: {error.Message.TrimEnd('.')}. An earlier model is evaluated "
                + "instead", error);
            if (last.MadeBy.Value > 0 && link.Held(last.Asked.TrainedFrom) is { } model)
            {
                await EvaluateAsync(last, last.MadeBy, last.Asked.TrainedFrom, model);
            }
        }
    }

    /// <param name="exported">Null unless the model is the run's exported one.</param>
    private async Task EvaluateAsync(Trained last, RoundNumber round, Sha256Digest digest, ModelVector model,
        ModelPlace? exported = null)
    {
        bool isExported = exported is not null;
        long began = time.GetTimestamp();
        ClientMessage.TrainTask asked = last.Asked;
        string run = asked.Terms!.RunId;
        try
        {
            if (isExported)
            {
                Exported?.Invoke(run, model, last.Task);
            }

            CentreReport found =
                models.Judge(run, round, digest, model, last.Task, last.NeedsStatistics(exported), _stopping.Token);
            Scores = isExported ? ScoreRelease.Offer(found, link.Metrics) : null;
            LogResult(run, found);
            await link.ReportAsync(asked, found, _stopping.Token);
        }
        catch (Exception error)
        {
            // An evaluation failure must not stop the rounds.
            LogFailure(run, $"could not finish evaluating the model of round {round}: {error.Message}", error);
        }

        TimeSpan rest = time.GetElapsedTime(began) * PauseOverWork;
        lock (_gate)
        {
            _due = time.GetUtcNow() + (rest > _pause ? rest : _pause);
            _pause = 2 * _pause < PauseLast ? 2 * _pause : PauseLast;
        }
    }

    /// <summary>Logs a failure. A failure caused by the node's shutdown is logged at debug level.</summary>
    private void LogFailure(string run, string what, Exception error) => log.Event(
        _stopping.IsCancellationRequested ? LogLevel.Debug : LogLevel.Warning, "model-trouble", $"run {run}: {what}",
        ("run", run), ("reason", error.Message));

    private void LogResult(string run, CentreReport found)
    {
        string path = models.PathOf(run);
        bool isOwn = File.Exists(path);
        string global = found.Accuracy is { } share ? $" has accuracy {Figures.Percent(share)} here"
            : found.Loss is { } loss ? $" has loss {Figures.Loss(loss)} here" : "";
        string own = isOwn ? "; this site's personalised model is "
            + $"{path}{(found.PersonalAccuracy is { } fit ? $" and has accuracy {Figures.Percent(fit)}" : "")}" : "";
        ModelMetrics? metrics = found.Scores?.Open() is { } counts ? ModelMetrics.Of(counts) : null;
        long? count = found.IsCountAssumed ? null : found.Rows;
        string rows = count is null || global.Length == 0 ? "" : $" on {MetricText.Rows("test", count)}";
        string more = metrics is null ? rows : $"{rows}: {MetricText.Line(metrics)}";
        string named = MetricText.Named(found.Metrics?.Where(metric => metric.Name is not ("loss" or "accuracy")).ByLabel());
        more += named.Length == 0 ? "" : global.Length == 0 ? $" has {named} here" : $"; {named}";
        log.Event(LogLevel.Information, "model", $"run {run}: the model of round {found.Round}{global}{more}{own}",
            ("run", run), ("round", found.Round), ("accuracy", found.Accuracy), ("loss", found.Loss),
            ("ownAccuracy", found.PersonalAccuracy), ("ownLoss", found.PersonalLoss), ("ownModel", isOwn ? path : null),
            ("examples", count), ("auc", metrics?.Auc), ("recall", metrics?.Recall), ("precision", metrics?.Precision),
            ("f1", metrics?.F1), ("meanAbsoluteError", metrics?.MeanAbsoluteError), ("r2", metrics?.R2));
    }

    /// <summary>The last training task that this site accepted.</summary>
    private sealed record Trained(ClientMessage.TrainTask Asked, TrainingTask Task)
    {
        /// <summary>The round that produced the task's starting model; 0 for the initial model.</summary>
        public RoundNumber MadeBy => new(Task.Round.Value - 1);

        /// <summary>A region passes the decision on only in its tasks. Null lets the site decide alone.</summary>
        public bool? NeedsStatistics(ModelPlace? exported)
        {
            bool isPreferred = Task.Local.Automatic is { PrefersOwnStatistics: true };
            return exported?.NeedsSiteStatistics ?? (isPreferred || exported is null ? isPreferred : null);
        }
    }
}
