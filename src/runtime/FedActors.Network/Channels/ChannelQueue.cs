namespace FedActors.Network.Channels;

/// <summary>
/// The queue of outgoing frames for a connection's cluster channel. These frames have lower priority than session frames.
/// Urgent frames are sent first and have a separate size limit, so a flood of messages cannot block the frames that keep the
/// channel alive. Thread-safe.
/// </summary>
/// <param name="bytesMax">The maximum number of queued bytes, applied separately to urgent and other frames.</param>
internal sealed class ChannelQueue(int bytesMax)
{
    private readonly Lock _lock = new();
    private readonly Queue<ReadOnlyMemory<byte>> _urgent = new(), _others = new();
    private int _urgentBytes, _otherBytes;
    private Action? _wake;
    private bool _isClosed;

    public bool IsClosed => Volatile.Read(ref _isClosed);

    public bool HasFrames
    {
        get
        {
            lock (_lock)
            {
                return _urgent.Count + _others.Count > 0;
            }
        }
    }

    /// <summary>
    /// Sets the consumer's callback, which is called immediately if frames are already queued, and again whenever a frame is
    /// added.
    /// </summary>
    /// <param name="wake">The callback. It must not block, and may be called from several threads.</param>
    public void Attend(Action wake)
    {
        Volatile.Write(ref _wake, wake);
        if (HasFrames)
        {
            wake();
        }
    }

    /// <summary>Adds a frame. Returns false if the queue is full or closed.</summary>
    /// <param name="frame">The frame's bytes, which must not be modified afterwards.</param>
    /// <param name="isUrgent">Whether the frame takes priority.</param>
    public bool TryAdd(ReadOnlyMemory<byte> frame, bool isUrgent)
    {
        lock (_lock)
        {
            int waiting = isUrgent ? _urgentBytes : _otherBytes;
            if (_isClosed || waiting + frame.Length > bytesMax)
            {
                return false;
            }

            (isUrgent ? _urgent : _others).Enqueue(frame);
            (isUrgent ? ref _urgentBytes : ref _otherBytes) += frame.Length;
        }

        Volatile.Read(ref _wake)?.Invoke();
        return true;
    }

    public bool TryTake(out ReadOnlyMemory<byte> frame)
    {
        lock (_lock)
        {
            if (_urgent.TryDequeue(out frame))
            {
                _urgentBytes -= frame.Length;
                return true;
            }

            if (_others.TryDequeue(out frame))
            {
                _otherBytes -= frame.Length;
                return true;
            }

            return false;
        }
    }

    /// <summary>Closes the queue: drops the queued frames and rejects new ones.</summary>
    public void Close()
    {
        lock (_lock)
        {
            Volatile.Write(ref _isClosed, true);
            _urgent.Clear();
            _others.Clear();
            (_urgentBytes, _otherBytes) = (0, 0);
        }
    }
}

/// <summary>Delivers a queue's frames to an in-process receiver, one at a time, on the thread pool.</summary>
internal sealed class ChannelPump : IThreadPoolWorkItem
{
    private readonly ChannelQueue _queue;
    private readonly Action<ReadOnlyMemory<byte>> _deliver;
    private int _asked;

    public ChannelPump(ChannelQueue queue, Action<ReadOnlyMemory<byte>> deliver)
    {
        (_queue, _deliver) = (queue, deliver);
        queue.Attend(Wake);
    }

    void IThreadPoolWorkItem.Execute()
    {
        int seen;
        do
        {
            seen = Volatile.Read(ref _asked);
            while (_queue.TryTake(out ReadOnlyMemory<byte> frame))
            {
                _deliver(frame);
            }
        }
        while (Interlocked.CompareExchange(ref _asked, 0, seen) != seen);
    }

    private void Wake()
    {
        if (Interlocked.Increment(ref _asked) == 1)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }
}

/// <summary>Writes a queue's frames to a dedicated connection.</summary>
internal static class ChannelWriter
{
    /// <summary>Writes frames until a stop is requested, then drains the queue. Returns early if the connection breaks.</summary>
    /// <param name="cancellation">Aborts the write in progress.</param>
    public static async Task RunAsync(ChannelQueue queue, Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> send, CancellationToken ending, CancellationToken cancellation)
    {
        using var waiting = new SemaphoreSlim(0);
        int isWoken = 0;
        queue.Attend(() =>
        {
            if (Interlocked.Exchange(ref isWoken, 1) == 0)
            {
                waiting.Release();
            }
        });
        try
        {
            for (bool isEnding = false; !isEnding;)
            {
                await waiting.WaitAsync(ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                isEnding = ending.IsCancellationRequested;
                Volatile.Write(ref isWoken, 0);
                while (queue.TryTake(out ReadOnlyMemory<byte> frame))
                {
                    await send(frame, cancellation);
                }
            }
        }
        finally
        {
            queue.Attend(() => { });
        }
    }
}
