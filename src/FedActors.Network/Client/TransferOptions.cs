namespace FedActors.Network.Client;

/// <summary>How often and how patiently a model or an update is tried again before its machine is told that it failed.</summary>
internal sealed record TransferOptions
{
    /// <summary>The lane that the requests name; <see cref="NodeLink"/> sets it from <see cref="NodeLinkOptions.Lane"/>.</summary>
    public string? Lane { get; init; }

    /// <summary>Tries in a row that move the transfer less than <see cref="ProgressBytesMin"/> before it fails.</summary>
    public int TriesMax { get; init; } = 5;

    /// <summary>A try that moves this much counts as progress: the tries are counted from the beginning again.</summary>
    public long ProgressBytesMin { get; init; } = 1 << 16;

    /// <summary>The wait before the second try; doubled with each further one, with jitter.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromMilliseconds(100);

    public TimeSpan RetryDelayMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a transfer may stand still before its connection is given up.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The wait after that many tries without progress.</summary>
    internal TimeSpan DelayAfter(int tries)
    {
        TimeSpan delay = RetryDelay * (1 << Math.Clamp(tries - 1, 0, 16));
        return (delay < RetryDelayMax ? delay : RetryDelayMax) * (0.5 + Random.Shared.NextDouble());
    }
}

/// <summary>Ends a transfer that stands still: every byte that moves winds it up again.</summary>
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

    public void Wind() => _source.CancelAfter(_idle);

    public void Dispose() => _source.Dispose();
}

/// <summary>A transfer failed for good; the message is a sentence for the machine's log and the other side.</summary>
internal sealed class TransferException(string message) : Exception(message)
{
    /// <summary>Whether every seed said that it does not have what was asked for.</summary>
    public bool IsGone { get; init; }

    /// <summary>Whether the last try brought a file that is no model with the expected tensors.</summary>
    public bool IsMalformed { get; init; }
}
