using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;

namespace FedActors.Jobs;

/// <summary>
/// Keeps the first exception of the user's code during one run. The run itself sees only a failed task, and would continue.
/// </summary>
internal sealed class UserFailure
{
    // The first exception of each site's training, if that may not end the run.
    private readonly ConcurrentDictionary<string, ExceptionDispatchInfo> _ofSites = new();
    private ExceptionDispatchInfo? _first;

    /// <summary>Whether an exception in a site's training fails only that site's task, as on a cluster.</summary>
    public bool SparesRun { get; init; }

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

    public void ReportTask(string site, Exception error)
    {
        if (SparesRun)
        {
            _ofSites.TryAdd(site, ExceptionDispatchInfo.Capture(error));
            return;
        }

        Report(error);
    }

    /// <summary>Returns a finding for each site whose exception the run has survived.</summary>
    public IEnumerable<RunFinding> ListFindings() =>
        from site in _ofSites.Keys.Order(StringComparer.Ordinal)
        let error = _ofSites[site].SourceException
        select new RunFinding("training-failed", $"training failed at {site} with {error.GetType().Name}: {error.Message}");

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
        catch (RunFailedException) when (!_ofSites.IsEmpty)
        {
            _ofSites[_ofSites.Keys.Min(StringComparer.Ordinal)!].Throw();
            throw;
        }

        _first?.Throw();
        return result;
    }
}
