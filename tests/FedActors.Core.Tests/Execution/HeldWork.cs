namespace FedActors.Core.Tests.Execution;

/// <summary>A first-in, first-out queue of work that runs when the test allows it.</summary>
internal sealed class HeldWork
{
    private readonly Queue<(Action Execute, Action Discard)> _waiting = new();

    /// <summary>Whether the work waits until the test runs it.</summary>
    public bool IsHeld { get; set; }

    /// <summary>The number of queued items.</summary>
    public int Waiting => _waiting.Count;

    public void Add(Action execute, Action discard) => _waiting.Enqueue((execute, discard));

    /// <summary>Runs the oldest item. Returns false if the queue is empty.</summary>
    public bool RunOne()
    {
        bool waits = _waiting.TryDequeue(out (Action Execute, Action Discard) work);
        if (waits)
        {
            work.Execute();
        }

        return waits;
    }

    /// <summary>Discards the oldest item, as a full pool would.</summary>
    public void DiscardOne() => _waiting.Dequeue().Discard();
}
