namespace FedActors.Simulation.Devices;

/// <summary>One site's machine.</summary>
internal readonly record struct Device(double ExamplesPerSecond, double UploadBytesPerSecond, double DownloadBytesPerSecond)
{
    public static Device Draw(DeviceOptions options, ulong seed, int centre)
    {
        var random = new SeededRandom(seed, 0, centre, RandomPurpose.Devices);
        return new Device(options.Compute.Draw(random), options.Upload.Draw(random), options.Download.Draw(random));
    }

    public TimeSpan DurationOf(LocalTraining local, long examples, DeviceOptions options, SeededRandom random)
    {
        double seen = local.GradientOnly ? examples : (double)examples * local.Epochs;
        if (local.StepsMax > 0 && local.BatchSize > 0)
        {
            seen = Math.Min(seen, (double)local.StepsMax * local.BatchSize);
        }

        double seconds = options.Overhead.TotalSeconds + (seen / ExamplesPerSecond);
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
