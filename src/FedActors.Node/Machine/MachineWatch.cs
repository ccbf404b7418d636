namespace FedActors.Node.Machine;

/// <summary>
/// Gives the site's guard a report on the machine whenever the leader answers, and samples the tasks of its runs at short
/// intervals. A node without a run has no timer. Thread-safe.
/// </summary>
internal sealed class MachineWatch(TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<string, TaskMeter> _meters = new(StringComparer.Ordinal);
    private readonly ChangeSignal _changed = new();

    /// <summary>Offers the report again, because the leader may be a new one.</summary>
    public void HearLeader() => _changed.Raise();

    /// <summary>Reports a session's tasks under its run's name.</summary>
    public void Follow(string run, TaskMeter meter)
    {
        if (_meters.GetValueOrDefault(run) != meter)
        {
            Forget(meter);
            meter.Clear();
            _meters[run] = meter;
            _changed.Raise();
        }
    }

    public void Forget(TaskMeter meter)
    {
        foreach (KeyValuePair<string, TaskMeter> followed in _meters.Where(each => each.Value == meter))
        {
            _meters.TryRemove(followed);
        }
    }

    public async Task WatchAsync(ISiteGuard guard, TrainingDevice device, CancellationToken stopping)
    {
        var machine = new MachineFacts(
            Environment.ProcessorCount, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, DeviceName.Find(device));
        while (!stopping.IsCancellationRequested)
        {
            Task changed = _changed.Next;
            RunTimes[] runs = [.. _meters.Select(run => new RunTimes(run.Key, run.Value.List())).Where(run => run.Tasks is not [])];
            await guard.ReportMachineAsync(new MachineReport(HostSoftware.Name, machine, runs), stopping);
            Task next = _meters.IsEmpty ? changed.WaitAsync(stopping) : Task.Delay(Interval, time, stopping);
            await next.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
