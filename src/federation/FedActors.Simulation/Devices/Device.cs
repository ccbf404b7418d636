namespace FedActors.Simulation.Devices;

/// <summary>One site's machine.</summary>
internal readonly record struct Device(double ExamplesPerSecond, double UploadBytesPerSecond, double DownloadBytesPerSecond)
{
    /// <summary>The site's entry in the scenario's fleet, or null.</summary>
    public MachineProfile? Profile { get; private init; }

    public static Device Draw(DeviceOptions options, ulong seed, int centre)
    {
        var random = new SeededRandom(seed, 0, centre, RandomPurpose.Devices);
        var drawn = new Device(options.Compute.Draw(random), options.Upload.Draw(random), options.Download.Draw(random));
        MachineProfile? own = options.Sites.GetValueOrDefault(centre)?.Machine;
        return new Device(own?.Speed ?? drawn.ExamplesPerSecond, own?.Upload ?? drawn.UploadBytesPerSecond, own?.Download ?? drawn.DownloadBytesPerSecond)
        {
            Profile = own,
        };
    }

    public TimeSpan DurationOf(
        LocalTraining local, long examples, DeviceOptions options, SeededRandom random, TimeSpan now = default)
    {
        double seen = local.GradientOnly ? examples : (double)examples * local.Epochs;
        if (local.StepsMax > 0 && local.BatchSize > 0)
        {
            seen = Math.Min(seen, (double)local.StepsMax * local.BatchSize);
        }

        // Validation is a forward pass, which costs a third of a training step.
        seen += local.Automatic is { Validates: true } ? examples / (3.0 * AutomaticTask.FoldsFor(examples)) : 0;
        double seconds = (Profile?.Overhead ?? options.Overhead).TotalSeconds
            + (seen / ExamplesPerSecond * (Profile?.SlowdownAt(now) ?? 1));
        return Bounded(seconds * (options.DurationSigma == 0 ? 1 : Math.Exp(options.DurationSigma * random.NextGaussian())));
    }

    public TimeSpan DownloadOf(long bytes) => Bounded(bytes / DownloadBytesPerSecond);

    public TimeSpan UploadOf(long bytes) => Bounded(bytes / UploadBytesPerSecond);

    /// <summary>Caps a duration at a century, which is effectively forever and fits into a TimeSpan.</summary>
    private static TimeSpan Bounded(double seconds) => TimeSpan.FromSeconds(Math.Min(seconds, 3.2e9));
}

/// <summary>The speed and availability distributions of the sites' machines.</summary>
internal sealed record DeviceOptions
{
    public SpeedOptions Compute { get; init; } = new() { Median = 1000 };

    public TimeSpan Overhead { get; init; } = TimeSpan.FromMilliseconds(100);

    public double DurationSigma { get; init; } = 0.1;

    public SpeedOptions Upload { get; init; } = new() { Median = 10_000_000 };

    public SpeedOptions Download { get; init; } = new() { Median = 50_000_000 };

    public AvailabilityKind Availability { get; init; } = AvailabilityKind.Always;

    public TimeSpan Period { get; init; } = TimeSpan.FromHours(24);

    public double AwakeShare { get; init; } = 0.6;

    public string TraceFile { get; init; } = "";

    /// <summary>The availability changes of all sites in time order, if a trace file is used.</summary>
    public IReadOnlyList<AvailabilityChange> Trace { get; init; } = [];

    /// <summary>The scenario's named sites, by number.</summary>
    public IReadOnlyDictionary<int, FleetSite> Sites { get; init; } = System.Collections.ObjectModel.ReadOnlyDictionary<int, FleetSite>.Empty;

    /// <summary>Says how many sites each <c>slow-share</c> has hit, because it is a probability.</summary>
    public IEnumerable<string> SlowLines(ulong seed, int centres)
    {
        (string Name, SpeedOptions Speed, DeviceOptions Without)[] kinds =
        [
            ("compute", Compute, this with { Compute = Compute with { SlowFactor = 1 } }),
            ("upload", Upload, this with { Upload = Upload with { SlowFactor = 1 } }),
            ("download", Download, this with { Download = Download with { SlowFactor = 1 } }),
        ];
        return kinds.Where(kind => kind.Speed.SlowShare > 0)
            .Select(kind => $"devices.{kind.Name}.slow-share = {kind.Speed.SlowShare} slows down "
            + $"{Enumerable.Range(0, centres).Count(site => Device.Draw(this, seed, site) != Device.Draw(kind.Without, seed, site))} "
            + $"of {centres} sites with random seed {seed}");
    }
}

internal sealed record SpeedOptions
{
    public DistributionKind Distribution { get; init; } = DistributionKind.Constant;

    /// <summary>
    /// The median speed, in units per second; must be positive. For a Pareto distribution, this is the maximum speed instead.
    /// </summary>
    public required double Median { get; init; }

    /// <summary>The standard deviation of the logarithm, for a log-normal distribution.</summary>
    public double Sigma { get; init; } = 0.5;

    /// <summary>The tail exponent of a Pareto distribution. Smaller values give a heavier tail.</summary>
    public double TailExponent { get; init; } = 1.5;

    public double SlowShare { get; init; }

    public double SlowFactor { get; init; } = 10;

    public double Draw(SeededRandom random)
    {
        double speed = Distribution switch
        {
            DistributionKind.LogNormal => Median * random.NextLogNormal(0, Sigma),
            DistributionKind.Pareto => Median / random.NextPareto(1, TailExponent),
            _ => Median,
        };
        return random.NextBool(SlowShare) ? speed / SlowFactor : speed;
    }
}

/// <summary>The distribution of a random quantity.</summary>
internal enum DistributionKind
{
    Constant,
    LogNormal,

    /// <summary>
    /// The speed is the configured value divided by a Pareto-distributed variable, which gives a heavy tail of slow sites.
    /// </summary>
    Pareto,
}
