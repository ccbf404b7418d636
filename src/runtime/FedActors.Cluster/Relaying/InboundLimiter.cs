namespace FedActors.Cluster.Relaying;

/// <summary>
/// Rate-limits the frames that a seed node accepts from one member. Excess frames are queued, which delays their
/// acknowledgement and slows the sender. If the queue is full, frames are dropped and later retransmitted. Thread-safe.
/// </summary>
internal sealed class InboundLimiter : IDisposable
{
    /// <summary>The rate limit. Each frame is charged <see cref="FrameBytes"/> in addition to its size.</summary>
    public const int BytesPerSecond = 8_000_000, FrameBytes = 1000;

    // The burst allowance is four seconds of traffic, which lets a reconnecting member send its backlog. The queue is large
    // enough for all unacknowledged data of a well-behaved member.
    private const int BurstBytes = 4 * BytesPerSecond, WaitingBytesMax = 1 << 21;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly Lock _turn = new();
    private readonly ChannelQueue _waiting = new(WaitingBytesMax);
    private readonly Action<ReadOnlyMemory<byte>> _deliver;
    private readonly TokenBucket _bucket;
    private readonly ITimer _timer;
    private bool _isLate;

    public InboundLimiter(Action<ReadOnlyMemory<byte>> deliver, TimeProvider time)
    {
        _deliver = deliver;
        _bucket = new TokenBucket(BytesPerSecond, BurstBytes, time);
        _timer = time.CreateTimer(_ => Catch(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Delivers, queues or drops an incoming frame.</summary>
    /// <returns>Null if the frame was delivered, true if it was queued, and false if it was dropped.</returns>
    public bool? Take(ReadOnlyMemory<byte> frame)
    {
        lock (_turn)
        {
            if (!_isLate && _bucket.Take(frame.Length + FrameBytes) == TimeSpan.Zero)
            {
                _deliver(frame);
                return null;
            }

            if (!_isLate)
            {
                _isLate = true;
                _timer.Change(Pause, Timeout.InfiniteTimeSpan);
            }

            // Copy the frame, so that the queue does not retain the larger receive buffer.
            return _waiting.TryAdd(frame.ToArray(), Frame.IsUrgentIn(frame.Span));
        }
    }

    public void Dispose()
    {
        _timer.Dispose();
        _waiting.Close();
    }

    private void Catch()
    {
        lock (_turn)
        {
            while (_bucket.Take(1) == TimeSpan.Zero)
            {
                if (!_waiting.TryTake(out ReadOnlyMemory<byte> frame))
                {
                    _isLate = false;
                    return;
                }

                _bucket.Charge(frame.Length + FrameBytes);
                _deliver(frame);
            }

            _timer.Change(Pause, Timeout.InfiniteTimeSpan);
        }
    }
}
