using System.Runtime.CompilerServices;

namespace FedActors.Network.Server;

/// <summary>
/// One update that is being uploaded or is waiting to be added to the sum. Its header is validated on arrival, and its digest
/// is verified when the upload is complete. One request writes at a time, and a newer request preempts an older one, whose
/// connection may be dead.
/// </summary>
internal sealed class SpoolBody(ClientId client, TaskKey key, Sha256Digest digest, long total, SpoolPlace place, long received)
{
    private const int PrefixLength = sizeof(ulong), HashValues = 1 << 16;

    private readonly Lock _turns = new();
    private UpdateLayout? _layout;
    private IncrementalHash? _hash;
    private long _received = received;
    private WriterTurn? _writer;
    private StrongBox<Sha256Digest>? _name;

    public ClientId Client => client;

    /// <summary>The task for which the update was uploaded. Other attempts at the same round can also use the update.</summary>
    public TaskKey Key => key;

    /// <summary>The SHA-256 of the update's float32 values; zero while the node has not named it.</summary>
    public Sha256Digest Digest => _name?.Value ?? digest;

    public long Total => total;

    public SpoolPlace Place => place;

    public long Received => Volatile.Read(ref _received);

    /// <summary>The update's values; null until they are complete and verified.</summary>
    public IUpdateSource? Source { get; private set; }

    public DateTimeOffset CompletedAt { get; set; }

    /// <summary>Whether the aggregator is using the update.</summary>
    public bool IsLent { get; set; }

    /// <summary>Whether the header has arrived and is valid.</summary>
    public bool HasHead => _layout is not null;

    /// <summary>Whether the values were hashed on arrival, so that no separate hashing pass is needed.</summary>
    public bool IsHashed => _hash is not null;

    /// <summary>Whether the update was removed from the spool while still in use.</summary>
    public bool IsRemoved { get; set; }

    public UploadReceipt ReceiptFor(TaskKey task) => new(client, task.Round, task.Attempt, task.Slot, Digest, total, CompletedAt);

    /// <summary>Sets the digest of an unnamed upload. Only the first call counts.</summary>
    public void Name(Sha256Digest name) => Interlocked.CompareExchange(ref _name, new(name), null);

    /// <summary>Interrupts the previous writer and waits for it to finish, then grants exclusive write access.</summary>
    /// <param name="interrupt">Called when a newer request preempts this one.</param>
    public async Task<WriterTurn> Enter(Action interrupt)
    {
        var turn = new WriterTurn(interrupt);
        WriterTurn? before;
        lock (_turns)
        {
            before = _writer;
            _writer = turn;
        }

        if (before is not null)
        {
            before.Interrupt();
            await before.Ended;
        }

        return turn;
    }

    /// <summary>Closes the file after a request has finished writing, unless the aggregator is using it.</summary>
    public void Rest()
    {
        lock (this)
        {
            if (!IsLent)
            {
                place.Rest();
            }
        }
    }

    /// <summary>Writes the next bytes, and validates the header once it is complete.</summary>
    public Problem? Append(in ReadOnlySequence<byte> bytes, UpdateForm form)
    {
        long position = _received;
        place.Write(bytes, position);
        Volatile.Write(ref _received, position + bytes.Length);
        if (_layout is null && ReadHead(form) is { } problem)
        {
            return problem;
        }

        if (_layout is { IsFlat: true } layout && (position == 0 || _hash is not null))
        {
            Hash(bytes, position, layout.DataOffset);
        }

        return null;
    }

    /// <summary>Verifies the digest of the complete update. This hashes all values unless they were hashed on arrival.</summary>
    public Problem? Verify(UpdateForm form)
    {
        if (ReadHead(form) is { } problem)
        {
            return problem;
        }

        if (_layout is not { } layout)
        {
            return new Problem(400, Reasons.Truncated, $"The update file ({total} bytes) ends in the middle of its "
                + "header.", Retryable: false);
        }

        IUpdateSource source;
        try
        {
            source = layout.Open(place.Read);
        }
        catch (SafetensorsException flaw)
        {
            return UpdateForm.ProblemOf(flaw, total);
        }

        // Compressed updates stay compressed, because the decoded values would need many times the memory that is reserved for
        // them.
        float[]? values = place is MemoryPlace { IsPooled: false } && layout is SafetensorsLayout ? Read(source) : null;
        Sha256Digest found = HashOf(source, values);
        if (digest == default && form.IsMasked)
        {
            Name(found);
        }

        if (found != Digest)
        {
            return new Problem(400, Reasons.DigestMismatch,
                $"The digest of the uploaded values is {found.Short}, but the request path specifies {Digest.Short}. The upload "
                + "was discarded; send it again from the beginning.", Retryable: true, Offset: 0);
        }

        Source = values is null ? source : new Core.Vectors.UpdateVector(values);
        return null;
    }

    private Problem? ReadHead(UpdateForm form)
    {
        if (_layout is not null || _received < Math.Min(PrefixLength, total))
        {
            return null;
        }

        Span<byte> prefix = stackalloc byte[(int)Math.Min(PrefixLength, total)];
        place.Read(0, prefix);
        if (form.HeadLength(prefix, total, out int length) is { } problem)
        {
            return problem;
        }

        if (_received < length)
        {
            return null;
        }

        byte[] head = ArrayPool<byte>.Shared.Rent(length);
        try
        {
            place.Read(0, head.AsSpan(0, length));
            return form.Read(head.AsSpan(0, length), total, out _layout);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(head);
        }
    }

    private void Hash(in ReadOnlySequence<byte> bytes, long position, long dataOffset)
    {
        _hash ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        ReadOnlySequence<byte> values = position >= dataOffset ? bytes : bytes.Slice(Math.Min(bytes.Length, dataOffset - position));
        foreach (ReadOnlyMemory<byte> piece in values)
        {
            _hash.AppendData(piece.Span);
        }
    }

    private static float[] Read(IUpdateSource source)
    {
        float[] values = GC.AllocateUninitializedArray<float>(source.Length);
        source.Read(0, values);
        return values;
    }

    private Sha256Digest HashOf(IUpdateSource source, float[]? values)
    {
        using IncrementalHash hash = Interlocked.Exchange(ref _hash, null) ?? HashAll(source, values);
        return new Sha256Digest(hash.GetHashAndReset());
    }

    private static IncrementalHash HashAll(IUpdateSource source, float[]? values)
    {
        var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        if (values is not null)
        {
            hash.AppendData(MemoryMarshal.AsBytes<float>(values));
            return hash;
        }

        float[] buffer = ArrayPool<float>.Shared.Rent(HashValues);
        try
        {
            for (int at = 0; at < source.Length; at += HashValues)
            {
                Span<float> piece = buffer.AsSpan(0, Math.Min(HashValues, source.Length - at));
                source.Read(at, piece);
                hash.AppendData(MemoryMarshal.AsBytes(piece));
            }

            return hash;
        }
        finally
        {
            ArrayPool<float>.Shared.Return(buffer);
        }
    }
}

/// <summary>One request's exclusive write access to an update. Disposing it lets the next request proceed.</summary>
internal sealed class WriterTurn(Action interrupt) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether a newer request is waiting for this one to finish.</summary>
    public bool IsInterrupted { get; private set; }

    public Task Ended => _ended.Task;

    /// <summary>Asks the writer to stop. It has no effect if the writer has finished.</summary>
    public void Interrupt()
    {
        // Do not interrupt a finished request, because its reader may already be serving another request.
        lock (_lock)
        {
            if (!_ended.Task.IsCompleted)
            {
                IsInterrupted = true;
                interrupt();
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _ended.TrySetResult();
        }
    }
}
