using System.Runtime.ExceptionServices;

namespace FedActors.Jobs;

/// <summary>
/// Keeps the first exception of the user's code during one run. The run itself sees only a failed task, and would continue.
/// </summary>
internal sealed class UserFailure
{
    private ExceptionDispatchInfo? _first;

    /// <summary>Stops the run; null until it has started.</summary>
    public Action? Stop { get; set; }

    /// <summary>Ends the reading of the user's rows, when nobody waits for the run any more.</summary>
    public CancellationTokenSource Reading { get; } = new();

    public void Report(Exception error)
    {
        if (Interlocked.CompareExchange(ref _first, ExceptionDispatchInfo.Capture(error), null) is null)
        {
            Stop?.Invoke();
        }
    }

    /// <summary>
    /// Performs an operation. If the user's code has failed meanwhile, that is thrown instead of its consequence.
    /// </summary>
    public T Translate<T>(Func<T> operation)
    {
        T result;
        try
        {
            result = JobErrors.Translate(operation);
        }
        catch when (_first is not null)
        {
            result = default!;
        }

        _first?.Throw();
        return result;
    }
}
