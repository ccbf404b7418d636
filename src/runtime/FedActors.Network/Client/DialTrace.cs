using System.Diagnostics;

namespace FedActors.Network.Client;

/// <summary>The progress of one connection attempt. Each stage has a time limit of its own.</summary>
internal sealed class DialTrace(CancellationToken cancellation) : IDisposable
{
    private readonly CancellationTokenSource _limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
    private readonly long _began = Stopwatch.GetTimestamp();
    private long _passed = Stopwatch.GetTimestamp();

    /// <summary>Is told each stage that succeeds, what it found and how long it took.</summary>
    public Action<DialStage, string, TimeSpan>? Passed { get; init; }

    /// <summary>What to report if the current stage does not end.</summary>
    public DialFault Late { get; private set; } = new(DialStage.Name, "the connection has not begun", "Try again.");

    public CancellationToken Token => _limit.Token;

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_began);

    public TimeSpan InStage => Stopwatch.GetElapsedTime(_passed);

    public void Enter(DialFault late, TimeSpan limit)
    {
        Late = late;
        _limit.CancelAfter(limit);
    }

    public void Pass(DialStage stage, string found)
    {
        Passed?.Invoke(stage, found, InStage);
        _passed = Stopwatch.GetTimestamp();
    }

    public void Dispose() => _limit.Dispose();
}
