namespace FedActors.Configuration.Options;

/// <summary>A machine that the simulator models or that a node emulates. A null speed sets no limit of its own.</summary>
internal sealed record MachineProfile
{
    /// <summary>Examples per second.</summary>
    public double? Speed { get; init; }

    /// <summary>Bytes per second.</summary>
    public long? Upload { get; init; }

    public long? Download { get; init; }

    public TimeSpan? Overhead { get; init; }

    public IReadOnlyList<Period> Slowdowns { get; init; } = [];

    /// <summary>Returns the speed that the node's parent process has set, if any. This is not a setting.</summary>
    public Func<double?>? FindImposedSpeed { get; init; }

    public double? CurrentSpeed => FindImposedSpeed?.Invoke() ?? Speed;

    /// <summary>Whether the machine is slowed now, or can be later.</summary>
    public bool CanSlow => !IsEmpty || FindImposedSpeed is not null;

    public bool IsEmpty => this is { CurrentSpeed: null, Upload: null, Download: null, Overhead: null, Slowdowns: [] };

    public double SlowdownAt(TimeSpan time) => Slowdowns.FirstOrDefault(period => period.Contains(time))?.Factor ?? 1;
}

/// <summary>An outage or a slowdown, written as <c>20s..30s</c>, <c>20s..</c> or <c>20s..30s x10</c>.</summary>
/// <param name="Until">Null if the period never ends.</param>
internal sealed record Period(TimeSpan From, TimeSpan? Until, double? Factor = null)
{
    public bool Contains(TimeSpan time) => time >= From && !(time >= Until);

    public override string ToString() =>
        $"{From.TotalSeconds:0.###}s..{(Until is { } end ? $"{end.TotalSeconds:0.###}s" : "")}{(Factor is null ? "" : $" x{Factor}")}";
}
