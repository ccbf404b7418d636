namespace FedActors.Jobs;

/// <summary>The rounds of a run so far, for any number of readers. A slow reader never delays the run.</summary>
internal sealed class RoundFeed
{
    private readonly List<Round> _rounds = [];
    private TaskCompletionSource _changed = CreateSignal();
    private bool _isClosed;

    public void Add(Round round) => Change(() => _rounds.Add(round));

    public void Close() => Change(() => _isClosed = true);

    public Round[] ToArray()
    {
        lock (_rounds)
        {
            return [.. _rounds];
        }
    }

    /// <summary>Returns null if the run has ended without that round.</summary>
    public async Task<Round?> WaitForAsync(int index, CancellationToken cancellation)
    {
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            Task changed;
            lock (_rounds)
            {
                if (index < _rounds.Count || _isClosed)
                {
                    return _rounds.ElementAtOrDefault(index);
                }

                changed = _changed.Task;
            }

            await changed.WaitAsync(cancellation).ConfigureAwait(false);
        }
    }

    private static TaskCompletionSource CreateSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void Change(Action change)
    {
        lock (_rounds)
        {
            change();
            _changed.SetResult();
            _changed = CreateSignal();
        }
    }
}
