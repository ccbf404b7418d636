namespace FedActors.Sites.Delivery;

/// <summary>
/// Trains the site's own models in the background, one at a time, and stores their comparisons with the runs' models. It takes no
/// training slot, so no run waits for it. Thread-safe.
/// </summary>
internal sealed class ComparisonQueue
{
    // A waiting comparison keeps its run's rows in memory.
    private const int OpenMax = 4;

    private readonly Action<string, AnalysisResult> _keep;
    private readonly BackgroundWork _background;
    private readonly List<string> _open = [];

    /// <param name="keep">Stores a run's result at the site.</param>
    public ComparisonQueue(Action<string, AnalysisResult> keep, BackgroundWork background)
    {
        (_keep, _background) = (keep, background);
        background.Stopping.Register(Abandon);
    }

    /// <summary>Completes when all comparisons that were added so far are stored.</summary>
    public Task Idle { get; private set; } = Task.CompletedTask;

    public void Add(string run, DeferredComparison compare)
    {
        lock (_open)
        {
            if (_background.Stopping.IsCancellationRequested || _open.Count == OpenMax)
            {
                _keep(run, _open.Count == OpenMax ? TestComparison.None($"the node was busy with those of {OpenMax} earlier runs")
                    : Stopped());
                return;
            }

            _open.Add(run);
            _keep(run, TestComparison.Pending);
            Idle = _background.Add(Idle.ContinueWith(
                _ => Finish(run, Compute(compare)), CancellationToken.None, TaskContinuationOptions.LongRunning,
                TaskScheduler.Default));
        }
    }

    private static AnalysisResult Stopped() => TestComparison.None("the node stopped before this site's own model was trained");

    /// <summary>Gives the open comparisons their results at once, because a trainer may be slow to stop.</summary>
    private void Abandon()
    {
        lock (_open)
        {
            _open.ForEach(run => _keep(run, Stopped()));
            _open.Clear();
        }
    }

    private AnalysisResult Compute(DeferredComparison compare)
    {
        try
        {
            _background.Stopping.ThrowIfCancellationRequested();
            return compare(share: 1, _background.Stopping);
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
            if (!_background.Stopping.IsCancellationRequested && _open.Remove(run))
            {
                _keep(run, result);
            }
        }
    }
}
