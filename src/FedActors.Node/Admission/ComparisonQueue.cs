namespace FedActors.Node.Admission;

/// <summary>
/// Trains the site's own models in the background, one at a time, and stores their comparisons with the runs' models. It takes no
/// training slot, so no run waits for it. Thread-safe.
/// </summary>
/// <param name="keep">Stores a run's result at the site.</param>
internal sealed class ComparisonQueue(Action<string, AnalysisResult> keep) : IDisposable
{
    // A waiting comparison keeps its run's rows in memory.
    private const int OpenMax = 4;

    private readonly CancellationTokenSource _stopping = new();
    private readonly List<string> _open = [];

    /// <summary>Completes when all comparisons that were added so far are stored.</summary>
    public Task Idle { get; private set; } = Task.CompletedTask;

    public void Add(string run, DeferredComparison compare)
    {
        lock (_open)
        {
            if (_stopping.IsCancellationRequested || _open.Count == OpenMax)
            {
                keep(run, _open.Count == OpenMax ? TestComparison.None($"the node was busy with those of {OpenMax} earlier runs")
                    : Stopped());
                return;
            }

            _open.Add(run);
            keep(run, TestComparison.Pending);
            Idle = Idle.ContinueWith(
                _ => Finish(run, Compute(compare)), CancellationToken.None, TaskContinuationOptions.LongRunning,
                TaskScheduler.Default);
        }
    }

    /// <summary>Abandons the open comparisons without waiting for them.</summary>
    public void Dispose()
    {
        lock (_open)
        {
            _stopping.Cancel();
            _open.ForEach(run => keep(run, Stopped()));
            _open.Clear();
        }
    }

    private static AnalysisResult Stopped() => TestComparison.None("the node stopped before this site's own model was trained");

    private AnalysisResult Compute(DeferredComparison compare)
    {
        try
        {
            _stopping.Token.ThrowIfCancellationRequested();
            return compare(share: 1, _stopping.Token);
        }
        catch (Exception error)
        {
            return TestComparison.None(error.Message.TrimEnd('.'));
        }
    }

    private void Finish(string run, AnalysisResult result)
    {
        lock (_open)
        {
            if (_open.Remove(run))
            {
                keep(run, result);
            }
        }
    }
}
