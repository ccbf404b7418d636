namespace FedActors.Simulation.Devices;

/// <summary>A trace lists the changes of the sites' devices in time order. A device is up until its first change.</summary>
internal static class AvailabilityTrace
{
    /// <summary>Returns the sites whose last state at second 0 is down. They are not there when the run begins.</summary>
    public static HashSet<int> FindDownAtStart(IReadOnlyList<AvailabilityChange> trace)
    {
        HashSet<int> down = [];
        foreach (AvailabilityChange change in trace.TakeWhile(change => change.IsInitial))
        {
            _ = change.Up ? down.Remove(change.Centre) : down.Add(change.Centre);
        }

        return down;
    }
}

/// <summary>One line of an availability trace file: the time at which a site becomes reachable or unreachable.</summary>
internal readonly record struct AvailabilityChange(TimeSpan At, int Centre, bool Up)
{
    public bool IsInitial => At == TimeSpan.Zero;
}

internal enum AvailabilityKind
{
    Always,

    /// <summary>Each site is available for a part of each period, with a random phase.</summary>
    DayNight,
    Trace,
}
