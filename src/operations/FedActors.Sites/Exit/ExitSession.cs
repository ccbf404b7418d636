using System.Text.Json.Nodes;

namespace FedActors.Sites.Exit;

/// <summary>
/// The per-session part of <see cref="SiteExit"/>, placed between the client actor and its connection. It validates each task
/// against the run that the site accepted, filters each outgoing message, and logs tasks and messages. A message leaves
/// from a worker, once its entry is on disk, so the actor never waits for the log.
/// </summary>
internal sealed class ExitSession(
    NodeLink link, RunGate gate, MetricsPolicy metrics, SumRelease? sum, SiteExit exit, TimeProvider time)
    : IClientPort, IStreamingPort, IInbox<ClientInput>, IFollowUpExit, IAsyncDisposable
{
    private readonly AnswerSeries _series = new(exit, time);
    private readonly ExitWorker _worker = new();

    // The steps of uploads that wait for the worker, and have not been cancelled.
    private readonly HashSet<Outgoing> _waiting = [];
    private volatile ClientMessage.TrainTask? _task;
    private volatile SiteLogEntry? _histograms;
    private volatile string[]? _followUpContents;

    // The run that has sent a task without noise. A later task with noise does not make its updates private.
    private volatile SiteRun? _exact;

    // The last logged message of each kind. The client resends messages until they are answered, and repeats are not logged.
    // Only the worker writes these.
    private (SiteRun? Part, TaskKey Key, string? Reason) _answered;
    private (SiteRun? Part, TaskKey Key, Sha256Digest Body) _uploaded;
    private (SiteRun? Part, TaskKey Key, SecAggStage Stage) _secured;
    private volatile Greeting? _greeted;

    /// <summary>The metrics that the site may disclose in addition to updates, based on the site's row count.</summary>
    public MetricsPolicy Metrics => metrics;

    /// <summary>Receives the seed node's messages that pass validation.</summary>
    public IInbox<ClientInput>? Client { get; set; }

    public bool Streams => sum is null && link.Streams;

    public FollowUpAnswerer? FollowUps { get; set; }

    public void Start(IInbox<ClientInput> client)
    {
        Client = client;
        link.Start(this);
    }

    /// <summary>Validates a message from the seed node and forwards it to the client.</summary>
    public TellResult Tell(ClientInput message)
    {
        if (message is ClientInput.FromAggregator { Message: ClientMessage.TrainTask task })
        {
            if (Admitted() is not { } part)
            {
                return TellResult.Accepted;
            }

            if (Violation(part, task) is { } violation)
            {
                Refuse(part, task, violation);
                return TellResult.Accepted;
            }

            _exact = FindNoise(task) == ReleaseNoise.None ? part : _exact;
            _task = task;
            FollowUps?.OnTask(task);
        }

        return Client!.Tell(message);
    }

    public void Send(AggregatorMessage message)
    {
        AggregatorMessage filtered = Outbound.Of(message, metrics);
        Outgoing outgoing = Capture(default);
        if (!link.CanSend(filtered) || Admitted() is not { } part)
        {
            return;
        }

        // A heartbeat whose content is in the log must not wait behind a slow disk.
        if (filtered is AggregatorMessage.Hello hello && _greeted == new Greeting(part, hello.Examples))
        {
            link.Send(filtered);
            _worker.Queue(() => exit.Record(null));
            return;
        }

        _worker.Queue(() =>
        {
            if (IsStillAdmitted(part) && Record(part, filtered, outgoing))
            {
                link.Send(filtered);
            }
        });
    }

    public void BeginUpload(TaskKey key, GrowingUpdate update, IInbox<ClientInput> replyTo)
    {
        bool RecordBeginning(SiteRun part, Outgoing outgoing) => exit.Record(
            exit.Release(part, "message", $"began to send a masked update of {update.Bytes} bytes") with
            {
                Round = key.Round.Value, Masked = true,
                Noise = FindUpdateNoise(part, outgoing, hasFigures: update.Metrics is not null),
                Values = update.Metrics is not { } named ? null
                    : SiteExit.ElementOf(new JsonObject { ["metrics"] = ReleaseText.Of(named) }),
            },
            first: part.PrepareUpdate);

        QueueUploadStep(key, RecordBeginning, () => link.BeginUpload(key, update, replyTo));
    }

    public void OfferEarly(AggregatorMessage.UpdateReady offer) => QueueUploadStep(
        offer.Key, (part, _) => _uploaded == (part, offer.Key, offer.Note.Body),
        () => link.OfferEarly((AggregatorMessage.UpdateReady)Outbound.Of(offer, metrics)));

    public void Upload(TaskKey key, LocalUpdate.Ready update, IInbox<ClientInput> replyTo) => QueueUploadStep(
        key,
        (part, outgoing) => (update.IsHidden || sum is not { NeedsMasks: true })
            && Record(part, key, Outbound.Of(update.Note, metrics), update, outgoing),
        () => link.Upload(key, update, replyTo),
        withhold: () => replyTo.Tell(new ClientInput.UploadFailed(key, "the site has withheld the update")));

    public long[]? Histograms(IQueryAnswerer answerer, ReadOnlyMemory<byte> query)
    {
        string[]? ofRound = sum!.Contents;
        try
        {
            return answerer.Answer(query, CancellationToken.None) is var values && sum.IsHistogram ? values : null;
        }
        finally
        {
            // The round's own answer is logged again if a new leader asks for it.
            _followUpContents = sum.Contents;
            (sum.IsHistogram, sum.Values, sum.Contents) = (true, null, ofRound);
        }
    }

    public bool RecordFollowUp(long bytes) => _histograms is { } sent && Admitted() is not null
        && _series.Record(
            sent with { Time = time.GetUtcNow(), Bytes = bytes, Digest = null, Contents = _followUpContents },
            entry => exit.Record(entry));

    public void Fetch(TaskKey key, Sha256Digest model, IInbox<ClientInput> replyTo) => link.Fetch(key, model, replyTo);

    public void Cancel(TaskKey key)
    {
        lock (_waiting)
        {
            _waiting.RemoveWhere(step => step.Key == key);
            link.Cancel(key);
        }
    }

    /// <summary>Returns the model if it is still cached from the last task; otherwise null.</summary>
    public ModelVector? Held(Sha256Digest model) => link.Held(model);

    public Task<ModelVector> ModelAsync(Sha256Digest model, CancellationToken cancellation) =>
        link.ModelAsync(model, cancellation);

    /// <summary>Asks the seed nodes which of a run's models is the exported model.</summary>
    public Task<ModelPlace> PlaceAsync(string run, CancellationToken cancellation) =>
        exit.ModelAsync(run, link.Seeds, cancellation);

    /// <summary>Reports this site's evaluation of a model from the run that the task belongs to.</summary>
    public Task ReportAsync(ClientMessage.TrainTask asked, CentreReport found, CancellationToken cancellation) =>
        gate.Part is { } part && part.Run == asked.Terms?.RunId
            ? exit.ReportAsync(part, metrics.Within(asked.MayBeTold), found, link.Seeds, cancellation) : Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _worker.EndAsync();
        await link.DisposeAsync();
        _series.Close();
        exit.Record(null);
    }

    /// <summary>Returns the session's run if the site still accepts it. Otherwise ends the session and returns null.</summary>
    public SiteRun? Admitted()
    {
        if (gate.Part is { IsAccepted: true } part)
        {
            return part;
        }

        if (link.Interrupt())
        {
            // A goodbye has no content, so a withdrawal need not wait for the disk.
            exit.Note(exit.Release(gate.Part!, "message", "notified the seed node that the site is leaving, because "
                + (gate.Part!.Setback?.ForOperator ?? "the approval was withdrawn")));
            _worker.Queue(() => exit.Record(null));
            Client!.Tell(new ClientInput.FromAggregator(new ClientMessage.RunEnded("this site has withdrawn from the run")));
        }

        return null;
    }

    /// <summary>
    /// Describes how a task deviates from the accepted run, or returns null if it does not. Tasks must match the run
    /// description only if the run has analyses or was approved manually. Flower and NVFlare clients and brought code rely on
    /// the described protections, so their tasks must have them. Every task is checked separately against the site's policy.
    /// </summary>
    private string? Violation(SiteRun part, ClientMessage.TrainTask task) =>
        exit.IsConcurrent && link.Terms is { } session && task.Terms is { } terms && terms.RunId != session.RunId
            ? $"it belongs to run {terms.RunId}"
        : sum is { NeedsMasks: true } && !task.HidesUpdate ? "it asks for an unmasked sum"
        : part.Description is not { } run ? null
        : run.Protection.IsMasked && task is { HidesUpdate: false, IsKept: false } ? "it asks for an unmasked answer"
        : run.Method.IsEvaluation && sum is null && !EvaluationOnly.IsAskedBy(task.Local)
            ? "it asks for training in an evaluation-only run"
        : part.NeedsApproval || run.Study is not null ? run.Violation(task, part.HasCore)
        : sum is null && (part.Code is not null || part.Options.Federation.Model.IsAdapted) ? run.Shortfall(task) : null;

    private void Refuse(SiteRun part, ClientMessage.TrainTask task, string violation)
    {
        const string Reason = $"{TaskRefusal.PolicyPrefix}approval";
        exit.Warn("trouble", $"policy, rule approval: refused the task for round {task.Key.Round}, because {violation}, which "
            + "the site has not accepted.");
        string summary = $"the task does not match what the site has accepted: {violation}";
        if (exit.Record(Request(part, task.Key, "declined", summary, _task)))
        {
            link.Send(new AggregatorMessage.TaskDeclined(task.Key, Reason));
        }

        // Reconnect. If the run's description has changed, the next welcome message carries the new digest.
        if (link.Interrupt())
        {
            Client!.Tell(
                new ClientInput.FromAggregator(new ClientMessage.RunEnded("the run's tasks differ from what this site has "
                    + "accepted")));
        }
    }

    /// <summary>Runs on the actor's thread. When the worker logs a message, the site may have its next task.</summary>
    private Outgoing Capture(TaskKey key)
    {
        _worker.ThrowIfFaulted();
        return new Outgoing(key, _task, sum?.Values, sum?.Contents, sum is { IsHistogram: true });
    }

    private bool IsStillAdmitted(SiteRun part) => Admitted() == part;

    /// <param name="record">Logs the step, and returns whether it may be sent.</param>
    private void QueueUploadStep(TaskKey key, Func<SiteRun, Outgoing, bool> record, Action send, Action? withhold = null)
    {
        Outgoing outgoing = Capture(key);
        SiteRun? part = gate.Part;
        lock (_waiting)
        {
            _waiting.Add(outgoing);
        }

        _worker.Queue(() =>
        {
            bool mayLeave = part is not null && IsStillAdmitted(part) && record(part, outgoing);
            lock (_waiting)
            {
                if (_waiting.Remove(outgoing))
                {
                    (mayLeave ? send : withhold)?.Invoke();
                }
            }
        });
    }

    /// <returns>Whether the message may be sent.</returns>
    private bool Record(SiteRun part, AggregatorMessage message, Outgoing outgoing)
    {
        bool isWritten;
        switch (message)
        {
            case AggregatorMessage.TaskAccepted accepted when _answered != (part, accepted.Key, null) && !outgoing.IsHistogram:
                _answered = (part, accepted.Key, null);
                exit.Note(Request(part, accepted.Key, "accepted", sum is null ? "train" : "add up", outgoing.Task));
                return true;
            case AggregatorMessage.TaskDeclined declined when _answered != (part, declined.Key, declined.Reason):
                string sums = declined.OpenedSums is null ? "" : ", with the cohorts of the sums that it would unmask again";
                string summary = $"reported to the seed node: {declined.Reason}{sums}";
                isWritten = exit.Record(Request(part, declined.Key, "declined", summary, outgoing.Task));
                _answered = isWritten ? (part, declined.Key, declined.Reason) : default;
                if (TaskRefusal.Decode(declined.Reason) is { IsOfPolicy: true })
                {
                    sum?.Decline();
                }

                return isWritten;
            case AggregatorMessage.Hello hello when _greeted != new Greeting(part, hello.Examples):
                isWritten = exit.Record(exit.Release(part, "presence", ReleaseText.Of(hello)));
                _greeted = isWritten ? new Greeting(part, hello.Examples) : null;
                return isWritten;
            case AggregatorMessage.Secured secured when _secured != (part, secured.Key, secured.Reply.Stage):
                isWritten = exit.Record(
                    exit.Release(part, "key-exchange", ReleaseText.Of(secured.Reply)) with { Round = secured.Key.Round.Value });
                _secured = isWritten ? (part, secured.Key, secured.Reply.Stage) : default;
                return isWritten;
            case AggregatorMessage.UpdateReady ready:
                return Record(part, ready.Key, ready.Note, update: null, outgoing);
            default:
                return true;
        }
    }

    /// <param name="update">
    /// The update, or null if the message carries no update because the update was already sent or is kept at the site.
    /// </param>
    private bool Record(SiteRun part, TaskKey key, UpdateNote note, LocalUpdate.Ready? update, Outgoing outgoing)
    {
        if (_uploaded == (part, key, note.Body))
        {
            return true;
        }

        JsonNode? values = outgoing.Values?.DeepClone();
        if ((update?.HiddenMetrics ?? note.Metrics) is { } named)
        {
            (values ??= new JsonObject())["metrics"] = ReleaseText.Of(named);
        }

        string purpose =
            outgoing.Task is { Query.Purpose: { Length: > 0 } stated } task && task.Key == key ? $": {stated}" : "";
        if (outgoing.Task is { Local.Automatic.Sums: { OnlyValidates: false } asked } current && current.Key == key)
        {
            purpose = $": {DisclosureList.ClassSums}, for {ShownText.Shorten(asked.Layer, ClassSumsTask.NameMax)}";
        }

        SiteLogEntry entry = exit.Release(part, sum?.Kind ?? "update", (sum?.Summary ?? ReleaseText.Of(note)) + purpose) with
        {
            Round = key.Round.Value,
            Bytes = update?.BodyBytes,
            Digest = update is null ? null : note.Body.ToString(),
            Masked = update?.IsHidden,
            Contents = outgoing.Contents,
            Values = values is null ? null : SiteExit.ElementOf(values),
        };
        bool hasFigures =
            values is not null || note is not { TrainLoss: null, GlobalLoss: null, GlobalAccuracy: null, Score: null };
        entry = sum is null ? entry with { Noise = FindUpdateNoise(part, outgoing, hasFigures) } : entry;
        bool Write(SiteLogEntry written) => exit.Record(written, first: part.PrepareUpdate);
        if (!outgoing.IsHistogram)
        {
            _series.Close();
        }

        bool isWritten = outgoing.IsHistogram ? _series.Record(entry, Write) : Write(entry);
        _uploaded = isWritten ? (part, key, note.Body) : default;
        _histograms = isWritten && outgoing.IsHistogram ? entry with { Summary = sum!.Summary } : null;
        FollowUps?.OnSent(key, _histograms is not null);
        return isWritten;
    }

    /// <param name="hasFigures">Whether losses or metrics go with the update. No noise covers them.</param>
    private ReleaseNoise FindUpdateNoise(SiteRun part, Outgoing outgoing, bool hasFigures) =>
        hasFigures || _exact == part ? ReleaseNoise.None : FindNoise(outgoing.Task);

    private static ReleaseNoise FindNoise(ClientMessage.TrainTask? task) => task switch
    {
        { Local.ExamplePrivacy: not null } => ReleaseNoise.Row,
        not null when SitePolicy.CostOf(task) > 0 => ReleaseNoise.Site,
        _ => ReleaseNoise.None,
    };

    private SiteLogEntry Request(SiteRun part, TaskKey key, string decision, string summary, ClientMessage.TrainTask? task) =>
        new(time.GetUtcNow(), SiteLogEvent.Request, "task", summary)
        {
            Run = part.Run, DataSet = part.DataSet, Round = key.Round.Value, Decision = decision,
            Digest = task?.Key == key ? task.Model.ToString() : null,
        };

    private sealed record Greeting(SiteRun Part, long Examples);

    /// <summary>What the log says about a message, as it was when the client sent it. Each instance is one step.</summary>
    private sealed class Outgoing(
        TaskKey key, ClientMessage.TrainTask? task, JsonNode? values, string[]? contents, bool isHistogram)
    {
        public TaskKey Key => key;

        public ClientMessage.TrainTask? Task => task;

        public JsonNode? Values => values;

        public string[]? Contents => contents;

        public bool IsHistogram => isHistogram;
    }
}
