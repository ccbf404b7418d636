namespace FedActors.Configuration.Options;

/// <summary>
/// A device that the simulator models or that a node emulates, from a fleet or from <c>node.emulate</c>. Null sets no limit.
/// </summary>
internal sealed record MachineProfile
{
    /// <summary>Examples per second.</summary>
    public double? Speed { get; init; }

    /// <summary>Bytes per second.</summary>
    public long? Upload { get; init; }

    public long? Download { get; init; }

    public TimeSpan? Overhead { get; init; }

    /// <summary>The bytes that the tensors of a training step may take.</summary>
    public long? Memory { get; init; }

    public IReadOnlyList<Period> Slowdowns { get; init; } = [];

    public TimeSpan Joins { get; init; }

    public IReadOnlyList<Period> Outages { get; init; } = [];

    /// <summary>Returns the speed that the node's parent process has set, if any. This is not a setting.</summary>
    public Func<double?>? FindImposedSpeed { get; init; }

    public double? CurrentSpeed => FindImposedSpeed?.Invoke() ?? Speed;

    /// <summary>Whether the machine is slowed now, or can be later.</summary>
    public bool CanSlow => IsSlowed || FindImposedSpeed is not null;

    public bool IsSlowed => this is not { CurrentSpeed: null, Upload: null, Download: null, Overhead: null, Slowdowns: [] };

    public bool IsAlwaysUp => Joins == TimeSpan.Zero && Outages is [];

    public bool IsEmpty => !IsSlowed && IsAlwaysUp && Memory is null;

    public bool IsUpAt(TimeSpan time) => time >= Joins && !Outages.Any(outage => outage.Contains(time));

    /// <summary>Returns the times after the start at which the machine comes up or goes down.</summary>
    public IEnumerable<(TimeSpan At, bool IsUp)> ListChanges() => Outages
        .SelectMany(outage => new[] { outage.From, outage.Until }).OfType<TimeSpan>().Append(Joins)
        .Where(at => at > TimeSpan.Zero).Distinct().Order().Select(at => (at, IsUpAt(at)));

    /// <summary>Returns this machine with the other's values for whatever it leaves open.</summary>
    public MachineProfile CompleteFrom(MachineProfile other) => new()
    {
        Speed = Speed ?? other.Speed,
        Upload = Upload ?? other.Upload,
        Download = Download ?? other.Download,
        Overhead = Overhead ?? other.Overhead,
        Memory = Memory ?? other.Memory,
        Slowdowns = Slowdowns is [] ? other.Slowdowns : Slowdowns,
        Joins = Joins == TimeSpan.Zero ? other.Joins : Joins,
        Outages = Outages is [] ? other.Outages : Outages,
    };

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
