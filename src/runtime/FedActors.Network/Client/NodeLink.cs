using System.Net.Sockets;
using System.Net.WebSockets;

namespace FedActors.Network.Client;

/// <summary>
/// A node's link to the current leader. It holds one session at a time and reconnects indefinitely, and it transfers models and
/// updates on separate connections. Messages sent without a session are dropped, because the state machines resend them.
/// </summary>
internal sealed class NodeLink : IClientPort, IStreamingPort, IAsyncDisposable
{
    // A transfer reports its result only once, so delivery of the result is retried while the client's mailbox is briefly full.
    private const int AnswerTriesMax = 200;

    private static readonly TimeSpan AnswerRetry = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan FarewellMax = TimeSpan.FromSeconds(1), NextRunWait = TimeSpan.FromSeconds(30);

    private static readonly ByLength<SafetensorsImage> Rings = new(SafetensorsImage.OfRing);

    private readonly NodeLinkOptions _options;
    private readonly PeerTransport _transport;
    private readonly Action<LinkEvent> _observe;
    private readonly SeedRoute _route = new(Random.Shared.NextDouble);
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<TaskKey, CancellationTokenSource> _transfers = new();
    private readonly EnclosedBodies _enclosed = new();
    private readonly AttachmentFetch _attachments;
    private readonly ModelDownloads _downloads;
    private volatile NodeSession? _session;
    private volatile AggregatorMessage.Hello? _earlyHello;
    private volatile bool _isLeaving;
    private volatile bool _answersQueries;
    private bool _hasDialled;
    private bool _hasServed, _awaitsRun;
    private string? _lastUpload;
    private (TaskKey Key, TaskCompletionSource<LocalUpdate.Ready> Whole)? _streamed;
    private ModelShape? _shape;
    private CachedImage? _image;
    private Task _dialling = Task.CompletedTask;

    /// <summary>Creates a link that does not connect until <see cref="Start"/> is called.</summary>
    /// <param name="observe">Receives the link's events in order, one at a time. It must not block.</param>
    public NodeLink(NodeLinkOptions options, PeerTransport transport, Action<LinkEvent> observe)
    {
        options = options with { Transfers = options.Transfers with { Lane = options.Lane } };
        (_options, _transport, _shape, _hasServed) = (options, transport, options.Shape, options.HasServed);
        _observe = happened =>
        {
            // Take the lock, because attachment downloads raise events from other threads.
            lock (_attachments!)
            {
                if (!options.IsConcurrent)
                {
                    transport.Contact.Hear(happened);
                }

                observe(happened);
            }
        };
        _attachments = new AttachmentFetch(transport, options.Transfers);
        _downloads = new ModelDownloads(options.Downloads);
        _route.Learn(options.Seeds);
        if (_route.Seeds.Count == 0)
        {
            throw new ArgumentException($"No seed node is configured: '{string.Join("', '", options.Seeds)}' contains no https "
                + "address. Specify one such as https://seed-1.example:7443.", nameof(options));
        }
    }

    /// <summary>The terms from the current session's welcome message; null while there is no session.</summary>
    public WelcomeTerms? Terms => _session?.Terms;

    /// <summary>Completes when the link has given up or been disposed. It never faults.</summary>
    public Task Ended => _dialling;

    public bool Streams => Terms is { StreamsUpdates: true };

    public IReadOnlyList<Uri> Seeds => _route.Seeds;

    // A session of the queue names no run, so its hello could reach a run that the site has not accepted.
    private bool GreetsEarly => _options is { GreetsEarly: true, IsConcurrent: true };

    /// <summary>Whether <see cref="Send"/> would send the message instead of dropping it.</summary>
    public bool CanSend(AggregatorMessage message) =>
        _session is not null || (GreetsEarly && _earlyHello is null && message is AggregatorMessage.Hello);

    /// <summary>Starts connecting. Call it only once.</summary>
    public void Start(IInbox<ClientInput> client) => _dialling = Task.Run(() => DialAsync(client));

    public void Send(AggregatorMessage message)
    {
        _earlyHello ??= GreetsEarly ? message as AggregatorMessage.Hello : null;
        _session?.Send(new WireMessage.FromNode(message, _enclosed.For(message)));
    }

    public void Fetch(TaskKey key, Sha256Digest model, IInbox<ClientInput> replyTo)
    {
        if (_options.Cache.Find(model) is { } kept)
        {
            _ = AnswerAsync(replyTo, new ClientInput.Fetched(key, model, kept));
            return;
        }

        Transfer(key, replyTo, cancellation => FetchAsync(key, model, cancellation), reason => new ClientInput.FetchFailed(key, reason));
    }

    /// <summary>Returns the given model if it is still cached from the last task; otherwise null.</summary>
    public ModelVector? Held(Sha256Digest model) => _options.Cache.Find(model);

    /// <summary>
    /// Downloads a model from any seed node, independently of a task. Throws if no seed node provides the model.
    /// </summary>
    public async Task<ModelVector> ModelAsync(Sha256Digest model, CancellationToken cancellation) => Held(model)
        ?? (await FetchAsync(default, model, cancellation) is ClientInput.Fetched fetched ? fetched.Model : throw new TransferException(
            $"model {model.Short} is no longer in the store"));

    public void BeginUpload(TaskKey key, GrowingUpdate update, IInbox<ClientInput> replyTo)
    {
        var whole = new TaskCompletionSource<LocalUpdate.Ready>(TaskCreationOptions.RunContinuationsAsynchronously);
        _streamed = (key, whole);
        Transfer(key, replyTo, token => StreamAsync(key, update, whole, token), why => new ClientInput.UploadFailed(key, why));
    }

    public void OfferEarly(AggregatorMessage.UpdateReady offer) =>
        _session?.Send(new WireMessage.FromNode(offer) { IsEarly = true });

    public void Upload(TaskKey key, LocalUpdate.Ready update, IInbox<ClientInput> replyTo)
    {
        (var streamed, _streamed) = (_streamed, null);
        if (streamed?.Key == key && streamed.Value.Whole.TrySetResult(update))
        {
            return;
        }

        if (_session is { } session && _enclosed.TryKeep(key, update, FileOf, session.Terms))
        {
            // The update is sent inline with the state machine's next UpdateReady message, so report the upload as complete.
            _ = AnswerAsync(replyTo, new ClientInput.Uploaded(key));
            return;
        }

        Transfer(key, replyTo, cancellation => UploadAsync(key, update, cancellation), reason => new ClientInput.UploadFailed(key, reason));
    }

    public void Cancel(TaskKey key)
    {
        lock (_transfers)
        {
            // The lock is needed because a transfer that finishes concurrently disposes its token source under the same lock.
            if (_transfers.TryRemove(key, out CancellationTokenSource? transfer))
            {
                transfer.Cancel();
            }
        }
    }

    /// <summary>Sends a goodbye message and ends the current session and its transfers. The link then reconnects.</summary>
    /// <returns>False if there is no session.</returns>
    public bool Interrupt()
    {
        if (Interlocked.Exchange(ref _session, null) is not { } session)
        {
            return false;
        }

        foreach (TaskKey key in _transfers.Keys)
        {
            Cancel(key);
        }

        session.Send(new WireMessage.FromNode(new AggregatorMessage.Goodbye()));
        _ = session.LeaveAsync(FarewellMax);
        return true;
    }

    /// <summary>Sends the queued messages, closes the session, cancels transfers and stops reconnecting.</summary>
    public async ValueTask DisposeAsync()
    {
        _isLeaving = true;
        if (_session is { } session)
        {
            await session.LeaveAsync(FarewellMax);
        }

        await _stopping.CancelAsync();
        foreach (TaskKey key in _transfers.Keys)
        {
            Cancel(key);
        }

        await _downloads.KeepAsync(FarewellMax);
        await _dialling;
    }

    private async Task DialAsync(IInbox<ClientInput> client)
    {
        try
        {
            for (Task news = _transport.Contact.News.Next; !_stopping.IsCancellationRequested;)
            {
                (Uri seed, TimeSpan wait) = _route.Next();
                if (wait > TimeSpan.Zero)
                {
                    Task due = Task.Delay(wait, _stopping.Token);
                    await Task.WhenAny(_awaitsRun ? news : due, due);
                    _stopping.Token.ThrowIfCancellationRequested();
                }

                (news, _awaitsRun) = (_transport.Contact.News.Next, false);
                Reached reached =
                    await _transport.ReachAsync(_route.Candidates(seed), !_hasDialled, retries: true, _stopping.Token);
                if (await VisitAsync(reached, client) is { } final)
                {
                    _observe(new LinkEvent.GaveUp(reached.Seed, final));
                    return;
                }
            }
        }
        catch (Exception error) when (_stopping.IsCancellationRequested && (error is OperationCanceledException || DialFailure.IsExpected(error)))
        {
            // The link was disposed. An interrupted socket operation can report disposal with various exception types.
            _session = null;
        }
    }

    /// <summary>Connects to one seed node and serves the session until it ends. Returns the refusal if it is final.</summary>
    private async Task<Refusal?> VisitAsync(Reached reached, IInbox<ClientInput> client)
    {
        Uri seed = reached.Seed;
        try
        {
            (bool isFirst, _hasDialled) = (!_hasDialled, true);
            reached.ThrowIfFailed();
            (NodeSession? session, Refusal? refusal) = await NodeSession.OpenAsync(
                seed, _transport, _options, _route.Patience, isFirst, () => _earlyHello, _stopping.Token);
            using (session)
            {
                return session is null ? OnRefused(seed, refusal!) : await AttendAsync(seed, session, client);
            }
        }
        catch (ProblemException error)
        {
            return OnRefused(seed, error.Problem.ToRefusal());
        }
        catch (Exception error) when (!_stopping.IsCancellationRequested)
        {
            // Catch every exception, because a node that stopped reconnecting would stay alive but do nothing.
            _route.Failed(isLate: error is OperationCanceledException);
            _observe(new LinkEvent.Failed(seed, DialFailure.IsExpected(error) ? _transport.Explain(error, seed) : $"unexpected {error.GetType().Name}: {error.Message}"));
            return null;
        }
    }

    private async Task<Refusal?> AttendAsync(Uri seed, NodeSession session, IInbox<ClientInput> client)
    {
        if (_options.RunId is { } wanted && session.Terms.RunId != wanted)
        {
            // The next run has already started, which is not an error.
            await session.RejectAsync($"the node expected run {wanted}", FarewellMax, WebSocketCloseStatus.NormalClosure);
            return new Refusal(Reasons.RunEnded, $"the current run is {session.Terms.RunId}; run {wanted} is no longer "
                + "active.", Retryable: false);
        }

        if (_options.Gate is { } gate && !await gate.AdmitsAsync(seed, session.Terms, _stopping.Token))
        {
            await session.RejectAsync("the site has not accepted this run", FarewellMax, WebSocketCloseStatus.NormalClosure);
            _transport.Contact.Answered();
            await gate.WaitAsync(_stopping.Token);
            return null;
        }

        string? ofTensors = WelcomeShape.Validate(session.Terms, _options.Shape, _options.Rest, out ModelShape? shape, _options.Fit);
        bool setsUpAgain = ofTensors is null
            ? shape is not null && _options.Fit?.Fetches(session.Terms, SharedLayout.ModelOf(shape)) == true
            : !ReferenceEquals(shape, _options.Shape) && _options.Fit?.Follows(SharedLayout.ModelOf(shape!)) == true;
        if (setsUpAgain)
        {
            await session.RejectAsync("the node is setting up its model to match the run's "
                + "tensors", FarewellMax, WebSocketCloseStatus.NormalClosure);
            await Task.Delay(Timeout.Infinite, _stopping.Token);
        }

        if (ofTensors is null && _options.Fit?.Validate(session.Terms, shape!) is { } otherBase)
        {
            await session.RejectAsync(WelcomeShape.OtherRest, FarewellMax);
            return OnRefused(seed, new Refusal(Reasons.BadTensors, otherBase, Retryable: true, RetryAfterMilliseconds: (int)NextRunWait.TotalMilliseconds));
        }

        if ((ofTensors ?? WelcomeShape.ValidateDesign(session.Terms, _options.Design)) is { } flaw)
        {
            string objection = ofTensors is null ? $"the node's model is {ShownText.Shorten(_options.Design!, 90, " ...")}"
                : WelcomeShape.Objection(_options.HidesTensors ? null : _options.Shape, shape);
            await session.RejectAsync(objection, FarewellMax);
            return _hasServed ? OnRefused(seed, new Refusal(Reasons.BadTensors, flaw, Retryable: true, RetryAfterMilliseconds: (int)NextRunWait.TotalMilliseconds))
                : new Refusal(Reasons.BadTensors, flaw, Retryable: false);
        }

        _hasServed = true;
        _shape = shape ?? _shape;
        _route.Welcomed();

        // A tunnel that the site has not configured must not become a way around its TLS inspection.
        bool usesTunnels = _route.Seeds.Any(known => known.IsIngress());
        _route.Learn(session.Terms.Seeds.Where(address => usesTunnels || SeedUri.Parse(address)?.IsIngress() != true));
        _route.Alias(seed, session.Terms.Seeds is [var advertised, ..] ? advertised : null);
        long began = Environment.TickCount64;
        Refusal? refusal = null;
        string reason;
        bool isInterrupted;
        _enclosed.Reconnect();
        session.Watch(new SilenceProbe(_transport, seed, _route)
        {
            Report = isSilent => _observe(isSilent ? new LinkEvent.Silent(seed) : new LinkEvent.Heard(seed)),
        });
        _session = session;
        try
        {
            _observe(new LinkEvent.Connected(seed, session.Terms));
            client.Tell(new ClientInput.Connected(TimeSpan.FromMilliseconds(session.Terms.HeartbeatMilliseconds), session.Terms.RunId));
            (reason, refusal) = await session.AttendAsync(message => Deliver(message, seed, client), _stopping.Token);
        }
        catch (Exception error) when (DialFailure.IsExpected(error) && !_stopping.IsCancellationRequested)
        {
            // The exception type depends on when the connection broke, so report all of these types in the same way.
            reason = error is WebSocketException or IOException or SocketException ? "it broke without a close frame; the seed "
                + "node has crashed, the network is down, or this process was paused" : _transport.Explain(error, seed);
        }
        finally
        {
            isInterrupted = Interlocked.Exchange(ref _session, null) is null;
        }

        _route.Lost(seed, TimeSpan.FromMilliseconds(Environment.TickCount64 - began), isFarewell: refusal?.Reason == Reasons.ShuttingDown, isSilent: session.IsSilent);
        if (!_isLeaving && !isInterrupted)
        {
            _observe(new LinkEvent.Lost(seed, reason, refusal));
        }

        return refusal is null ? null : OnRefused(seed, refusal);
    }

    private void Deliver(WireMessage.FromSeed frame, Uri seed, IInbox<ClientInput> client)
    {
        if (frame.Message is ClientMessage.TrainTask { Query: var query } && _options.Shape is null && (query is not null || _answersQueries))
        {
            // The length of the answer varies by query, so derive the expected shape from the query.
            (_shape, _answersQueries) = (query is null ? null : ModelShape.Flat(query.QueryLength), query is not null);
        }

        switch (frame.Message)
        {
            case ClientMessage.TrainTask task when frame.Enclosed is { } enclosed && EnclosedBodies.Read(task, enclosed, _shape) is { } model:
                _options.Cache.Keep(task.Model, model);
                _shape ??= model.Shape;
                break;
            case ClientMessage.Answer answer:
                _enclosed.Hear(answer);
                break;
            case ClientMessage.Secure asked when frame.Letter is { } letter:
                _attachments.Begin(seed, asked, letter, whole => client.Tell(new ClientInput.FromAggregator(whole)),
                    error => _observe(new LinkEvent.AttachmentMissed(seed, _transport.Explain(error, seed))), _stopping.Token);
                return;
        }

        client.Tell(new ClientInput.FromAggregator(frame.Message));
    }

    private Refusal? OnRefused(Uri seed, Refusal refusal)
    {
        _awaitsRun = refusal.Reason is Reasons.RunEnded or Reasons.NoLeader or Reasons.ColumnsFirst or Reasons.ScoresFirst;
        _route.Refused(refusal.Leader, refusal.RetryAfterMilliseconds);
        if (_route.IsFinal(seed, refusal))
        {
            return refusal;
        }

        _observe(new LinkEvent.Refused(seed, refusal));
        return null;
    }

    /// <summary>Runs a transfer alongside the session. A new transfer for the same task cancels the previous one.</summary>
    private void Transfer(TaskKey key, IInbox<ClientInput> replyTo, Func<CancellationToken, Task<ClientInput>> transfer, Func<string, ClientInput> failed)
    {
        var cancellation = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        Cancel(key);
        _transfers[key] = cancellation;
        _ = RunAsync();

        async Task RunAsync()
        {
            ClientInput answer;
            try
            {
                answer = await transfer(cancellation.Token);
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                return;
            }
            catch (Exception error)
            {
                // Report every exception, because the state machine would otherwise wait for this result forever.
                answer = failed(error is TransferException ? error.Message : $"the transfer failed: {error.Message}") with
                {
                    Failure = NodeFailures.FindShortage(error),
                };
            }
            finally
            {
                lock (_transfers)
                {
                    _transfers.TryRemove(new KeyValuePair<TaskKey, CancellationTokenSource>(key, cancellation));
                    cancellation.Dispose();
                }
            }

            await AnswerAsync(replyTo, answer);
        }
    }

    private async Task AnswerAsync(IInbox<ClientInput> replyTo, ClientInput answer)
    {
        for (int i = 0; i < AnswerTriesMax && replyTo.Tell(answer) == TellResult.Full && !_stopping.IsCancellationRequested; i++)
        {
            await Task.Delay(AnswerRetry);
        }
    }

    private async Task<ClientInput> FetchAsync(TaskKey key, Sha256Digest digest, CancellationToken cancellation)
    {
        // Run on another thread, because this may read the previous process's partial download from disk.
        ModelDownload download = await Task.Run(() => _downloads.Of(digest, _shape, _options.Cache.Take), cancellation);
        var fetch = new ModelFetch(_transport, download, _options.Transfers);
        ModelVector model;
        try
        {
            model = await fetch.RunAsync(Sources, cancellation);
        }
        catch (TransferException error) when (error.IsGone)
        {
            _downloads.Forget(download);
            return new ClientInput.FetchFailed(key, error.Message, IsGone: true);
        }

        _options.Cache.Keep(digest, model);
        _downloads.Forget(download);
        _shape ??= model.Shape;
        return new ClientInput.Fetched(key, digest, model, fetch.BytesPerSecond) { StepBytes = fetch.StepBytes };
    }

    /// <summary>Tries once to upload an update without its digest. After a failure, the usual upload resumes it.</summary>
    private async Task<ClientInput> StreamAsync(
        TaskKey key, GrowingUpdate growing, TaskCompletionSource<LocalUpdate.Ready> whole, CancellationToken cancellation)
    {
        using CancellationTokenRegistration ending = cancellation.Register(() => whole.TrySetCanceled(cancellation));
        if (await growing.Masked.ReachAsync(1, cancellation) && _session is { } session)
        {
            var file = new GrowingFile(growing, Rings[growing.Words.Length], whole.Task);
            var send = new UpdateSend(
                _transport, _options.Transfers with { TriesMax = 1 }, key, body: default, file, session.Terms, isBegun: false);
            Task sending = send.RunAsync(() => session.Seed, cancellation);
            await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _lastUpload = (await whole.Task).Note.Body.ToString();
            cancellation.ThrowIfCancellationRequested();
            if (sending.IsCompletedSuccessfully)
            {
                return new ClientInput.Uploaded(key, send.BytesPerSecond);
            }
        }

        return await UploadAsync(key, await whole.Task, cancellation);
    }

    private async Task<ClientInput> UploadAsync(TaskKey key, LocalUpdate.Ready update, CancellationToken cancellation)
    {
        NodeSession session = _session ?? throw new TransferException("there is currently no leader; the update is kept and "
            + "will be sent again.");
        IUpdateFile file = FileOf(update)
            ?? throw new TransferException($"the update has {update.Values.Length} values; "
                + (_shape is null ? "the model's tensors are not known yet." : $"the run's model has {_shape.Dimension}."));
        string body = update.Note.Body.ToString();
        var send = new UpdateSend(
            _transport, _options.Transfers, key, update.Note.Body, file, session.Terms,
            isBegun: Interlocked.Exchange(ref _lastUpload, body) == body)
        {
            IsOffer = _answersQueries && update.Note == QueryWork.NoteOf(update.Note.Body),
        };

        await send.RunAsync(() => (_session ?? session).Seed, cancellation);
        cancellation.ThrowIfCancellationRequested();
        return new ClientInput.Uploaded(key, send.BytesPerSecond);
    }

    /// <summary>
    /// Returns the update as a file in one of three formats: compressed, the model's tensors, or raw bits (for masked updates
    /// and answers to queries). Returns null if no format applies.
    /// </summary>
    private IUpdateFile? FileOf(LocalUpdate.Ready update) =>
        _shape is not { } shape ? null
        : update is { Note.Region: not null, IsHidden: false } ? SafetensorsImage.OfSum(update.Values.Length).Of(update.Values)
        : _answersQueries || update.IsHidden || update.Values.Length > shape.Dimension
            ? Rings[update.Values.Length].Of(update.Values)
        : update.Values.Length != shape.Dimension ? null
        : update.Coded is { } coded ? coded
        : ImageOf(shape, update.Travels).Of(update.Values);

    /// <summary>Returns the cached safetensors header, which is shared by all updates of a run.</summary>
    private SafetensorsImage ImageOf(ModelShape shape, ValueCode values)
    {
        if (_image is not { } last || !ReferenceEquals(last.Shape, shape) || last.Values != values)
        {
            _image = last = new CachedImage(shape, values, new SafetensorsImage(shape, values, SharedLayout.PartsOf(shape).Numbers));
        }

        return last.Image;
    }

    /// <summary>
    /// Returns the seed nodes to download from. The leader comes first, because it is certain to have the model.
    /// </summary>
    private IReadOnlyList<Uri> Sources()
    {
        Uri? leader = _session?.Seed;
        return leader is null ? _route.Seeds : [leader, .. _route.Seeds.Where(seed => seed != leader)];
    }

    private sealed record CachedImage(ModelShape Shape, ValueCode Values, SafetensorsImage Image);
}
