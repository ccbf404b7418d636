namespace FedActors.Network.Server;

/// <summary>
/// Holds updates until they are added to the sum: large ones in files and small ones in memory, with total and per-client
/// limits. Uploads left by this seed node's previous process are resumed. Thread-safe.
/// </summary>
internal sealed class UpdateSpool : IUpdateStore
{
    // The maximum number of one client's updates that the aggregator can hold; it is larger than the number of tasks tracked
    // per client. Any excess updates can only be held by a previous aggregator, which will never release them.
    private const int LentPerClientMax = 16;

    private readonly SpoolDirectory _directory;
    private readonly ServerLimits _limits;
    private readonly Lock _lock = new();
    private readonly Dictionary<ClientId, List<SpoolBody>> _bodies = [];
    private readonly SpoolSpace _space;

    // The clients whose heartbeat identified them as regions.
    private readonly ConcurrentDictionary<ClientId, bool> _regions = [];
    private UpdateForm? _form, _formOfRegions;

    /// <summary>Opens a spool in a directory.</summary>
    /// <param name="root">The directory for all runs, used only by this seed node. It is created if missing.</param>
    /// <param name="runId">The run whose updates are kept. Updates from other runs are deleted.</param>
    /// <param name="space">The size accounting shared with other runs' spools; null for separate accounting.</param>
    /// <exception cref="MalformedInputException">The directory cannot be used.</exception>
    public UpdateSpool(string root, string runId, ServerLimits limits, SpoolSpace? space = null)
        : this(root, runId, limits, FilePlace.Create, space)
    {
    }

    internal UpdateSpool(string root, string runId, ServerLimits limits, Func<string, string, SpoolPlace> place, SpoolSpace? space = null)
    {
        (_limits, _space) = (limits, space ?? new SpoolSpace(limits));
        _directory = new SpoolDirectory(SpoolDirectory.OfRun(root, runId), place);
        foreach (SpoolBody body in _directory.TakeStock())
        {
            Add(body);
            _space.TakeDisk(body.Total);
        }
    }

    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _bodies.Values.Sum(bodies => bodies.Count);
            }
        }
    }

    /// <summary>The required format of updates; null until this seed node first becomes the leader.</summary>
    internal UpdateForm? Form
    {
        get => Volatile.Read(ref _form);
        set
        {
            Volatile.Write(ref _formOfRegions, value is null or { IsMasked: true } ? value : value with { TakesSums = true });
            Volatile.Write(ref _form, value);
        }
    }

    /// <summary>
    /// Returns the required format for one client. A region may send the sum of its sites' updates instead of a single update.
    /// </summary>
    internal UpdateForm? FormFor(ClientId client) => _regions.ContainsKey(client) ? Volatile.Read(ref _formOfRegions) : Volatile.Read(ref _form);

    internal void Greet(ClientId client, bool isRegion)
    {
        if (isRegion)
        {
            _regions[client] = true;
        }
        else if (!_regions.IsEmpty)
        {
            _regions.TryRemove(client, out _);
        }
    }

    public IUpdateSource? Find(ClientId client, Sha256Digest digest)
    {
        SpoolBody? body = Peek(client, digest);
        if (body is null || digest == default || body.Received < body.Total || FormFor(client) is not { } form)
        {
            return null;
        }

        lock (body)
        {
            // An update left by an earlier process has not been verified yet.
            if (body.Source is null && body.Verify(form) is not null)
            {
                Remove(body);
                return null;
            }

            try
            {
                body.Place.Hold();
            }
            catch (IOException)
            {
                // The file was deleted or cannot be opened, so the node will be asked to upload it again.
                Remove(body);
                return null;
            }

            lock (_lock)
            {
                // Mark the update as in use so that it cannot be evicted, unless it has already been removed.
                body.IsLent = !body.IsRemoved;
            }

            return body.IsLent ? body.Source : null;
        }
    }

    public void Drop(ClientId client, Sha256Digest digest)
    {
        if (Peek(client, digest) is { } body)
        {
            // The aggregator has finished with the update.
            body.IsLent = false;
            Remove(body);
        }
    }

    public void Drop(ClientId client)
    {
        foreach (SpoolBody body in BodiesOf(client))
        {
            Remove(body);
        }
    }

    /// <summary>Discards the updates from rounds before the given round.</summary>
    internal void DropBefore(int round)
    {
        SpoolBody[] old;
        lock (_lock)
        {
            old = [.. _bodies.Values.SelectMany(bodies => bodies).Where(body => body.Key.Round.Value < round)];
        }

        foreach (SpoolBody body in old)
        {
            Remove(body);
        }
    }

    /// <summary>Returns the client's complete or partial update with the given digest, or null if none has arrived.</summary>
    internal SpoolBody? Peek(ClientId client, Sha256Digest digest)
    {
        lock (_lock)
        {
            return _bodies.TryGetValue(client, out List<SpoolBody>? bodies) ? bodies.Find(body => body.Digest == digest) : null;
        }
    }

    /// <summary>Gives a task's unnamed upload its digest, so that it can be resumed under that digest.</summary>
    internal void Name(ClientId client, TaskKey key, Sha256Digest digest)
    {
        if (Peek(client, default) is { } body && body.Key == key && Peek(client, digest) is null)
        {
            body.Name(digest);
        }
    }

    /// <summary>Returns the existing update to resume, or reserves space for a new one.</summary>
    /// <param name="key">The task. Another update for the same task is evicted unless the aggregator is using it.</param>
    /// <param name="digest">The SHA-256 of the update's values.</param>
    /// <param name="total">The length of the update's file.</param>
    /// <param name="body">The update; null if a problem is returned.</param>
    internal Problem? Open(ClientId client, TaskKey key, Sha256Digest digest, long total, out SpoolBody? body)
    {
        lock (_lock)
        {
            List<SpoolBody> own = _bodies.GetValueOrDefault(client) ?? [];
            body = own.Find(present => present.Digest == digest && (present.Total == total || present.Source is not null));
            if (body is not null)
            {
                return null;
            }

            MakeRoom(own, key, digest);
            bool inMemory = _space.TryTakeMemory(total, isAnswer: Form?.AnswerLength is not null);
            if (!inMemory && !_space.TryTakeDisk(total))
            {
                return new Problem(503, Reasons.SpoolFull,
                    $"The spool holds {_space.DiskBytes} bytes; {total} more would exceed its limit of {_limits.SpoolBytesMax}. "
                    + "Try again after some updates have been aggregated.",
                    Retryable: true, RetryAfterMilliseconds: 1000);
            }

            try
            {
                body = inMemory
                    ? new SpoolBody(client, key, digest, total, new MemoryPlace((int)total), 0)
                    : _directory.Create(client, key, digest, total);
            }
            catch
            {
                _space.Return(total, inMemory);
                throw;
            }

            Add(body);
            return null;
        }
    }

    /// <summary>
    /// Evicts the updates that the new update replaces, and the oldest updates beyond the per-client limit. Updates that the
    /// aggregator is using are kept and do not count towards the limit, because they may already have been acknowledged and
    /// would never be resent.
    /// </summary>
    private void MakeRoom(List<SpoolBody> own, TaskKey key, Sha256Digest digest)
    {
        foreach (SpoolBody replaced in own.FindAll(present => !present.IsLent && (present.Digest == digest || present.Key == key)))
        {
            Remove(replaced);
        }

        while (own.Count(present => !present.IsLent) >= _limits.UpdatesPerClientMax)
        {
            Remove(own.Find(present => !present.IsLent)!);
        }

        while (own.Count(present => present.IsLent) > LentPerClientMax)
        {
            Remove(own.Find(present => present.IsLent)!);
        }
    }

    /// <summary>Verifies a fully received update once, and marks it complete if it is valid.</summary>
    internal Problem? Verify(SpoolBody body, UpdateForm form, DateTimeOffset now)
    {
        lock (body)
        {
            if (body.Source is not null)
            {
                return null;
            }

            Problem? problem = body.Verify(form);
            if (problem is null)
            {
                body.CompletedAt = now;
                Complete(body);
            }

            return problem;
        }
    }

    /// <summary>Marks a verified update as complete, so that a later process need not request it again.</summary>
    private void Complete(SpoolBody body)
    {
        lock (_lock)
        {
            if (!body.IsRemoved)
            {
                body.Place.Complete();
            }
        }
    }

    /// <summary>Removes an update and deletes its content. Idempotent.</summary>
    internal void Remove(SpoolBody body)
    {
        lock (_lock)
        {
            if (!_bodies.TryGetValue(body.Client, out List<SpoolBody>? own) || !own.Remove(body))
            {
                return;
            }

            body.IsRemoved = true;
            if (own.Count == 0)
            {
                _bodies.Remove(body.Client);
            }

            _space.Return(body.Total, inMemory: body.Place is MemoryPlace);

            // An active writer or reader can continue with its open handle, but the file can no longer be opened.
            body.Place.Remove(isRead: body.IsLent || body.Source is null);
        }
    }

    private void Add(SpoolBody body)
    {
        if (!_bodies.TryGetValue(body.Client, out List<SpoolBody>? own))
        {
            _bodies.Add(body.Client, own = []);
        }

        own.Add(body);
    }

    private SpoolBody[] BodiesOf(ClientId client)
    {
        lock (_lock)
        {
            return _bodies.TryGetValue(client, out List<SpoolBody>? own) ? [.. own] : [];
        }
    }
}
