namespace FedActors.Network.Client;

/// <summary>The retry limits and timeouts for transferring a model or an update.</summary>
internal sealed record TransferOptions
{
    /// <summary>
    /// The concurrent run or run queue that requests are addressed to. <see cref="NodeLink"/> sets it from
    /// <see cref="NodeLinkOptions.Lane"/>.
    /// </summary>
    public string? Lane { get; init; }

    /// <summary>
    /// The transfer fails after this many consecutive attempts that each transfer less than <see cref="ProgressBytesMin"/>.
    /// </summary>
    public int TriesMax { get; init; } = 5;

    /// <summary>An attempt that transfers this many bytes counts as progress and resets the retry count.</summary>
    public long ProgressBytesMin { get; init; } = 1 << 16;

    /// <summary>The delay before the first retry. It doubles for each further retry, with jitter.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromMilliseconds(100);

    public TimeSpan RetryDelayMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a transfer may stall before its connection is closed.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Returns the delay after the given number of attempts without progress.</summary>
    internal TimeSpan DelayAfter(int tries)
    {
        TimeSpan delay = RetryDelay * (1 << Math.Clamp(tries - 1, 0, 16));
        return (delay < RetryDelayMax ? delay : RetryDelayMax) * (0.5 + Random.Shared.NextDouble());
    }
}

/// <summary>An idle timeout for a transfer, which is reset whenever data moves.</summary>
internal sealed class TransferClock : IDisposable
{
    private readonly CancellationTokenSource _source;
    private readonly TimeSpan _idle;

    public TransferClock(TimeSpan idle, CancellationToken cancellation)
    {
        _idle = idle;
        _source = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Wind();
    }

    public CancellationToken Token => _source.Token;

    /// <summary>Is told whenever data moves; null if the transfer is no sign of life for a session.</summary>
    public TransferProgress? Progress { get; init; }

    public void Wind()
    {
        Progress?.Advance();
        _source.CancelAfter(_idle);
    }

    public void Dispose() => _source.Dispose();
}

/// <summary>Thrown if a transfer fails permanently. The message is logged and also sent to the peer.</summary>
internal sealed class TransferException(string message) : Exception(message)
{
    /// <summary>Whether every seed node reported that it does not have the requested blob.</summary>
    public bool IsGone { get; init; }

    /// <summary>Whether the last attempt returned a file that is not a model with the expected tensors.</summary>
    public bool IsMalformed { get; init; }
}
