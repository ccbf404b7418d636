namespace FedActors.Configuration.Options;

/// <summary>How a data set is partitioned among sites. It does not apply to sources that are already partitioned.</summary>
internal sealed record PartitionOptions
{
    public PartitionKind Kind { get; init; } = PartitionKind.Iid;

    public double Alpha { get; init; } = 0.5;

    public int ClassesPerCentre { get; init; } = 2;

    public ClassAssignment Assignment { get; init; } = ClassAssignment.Random;

    public int ShardsPerCentre { get; init; } = 2;

    public SizeDistribution Distribution { get; init; } = SizeDistribution.LogNormal;

    public double Sigma { get; init; } = 1;

    public double Exponent { get; init; } = 1;

    public int ExamplesMin { get; init; } = 10;

    public double Correlation { get; init; } = 0.9;

    public double TestShare { get; init; }

    /// <summary>Returns a line of warning if a table names each row's site, but is divided in another way.</summary>
    public string[] WarnOfKey(string? key, int sites) =>
        key is null || sites == 1 || Kind is PartitionKind.Natural or PartitionKind.Continuous
            ? [] : [$"warning: {new Finding.KeyUnused(key, sites).Describe()}"];

    public IPartitioner CreatePartitioner() => Kind switch
    {
        PartitionKind.Dirichlet => new DirichletPartitioner(Alpha, ExamplesMin),
        PartitionKind.InnerDirichlet => new InnerDirichletPartitioner(Alpha),
        PartitionKind.Pathological => new PathologicalPartitioner(ClassesPerCentre, Assignment),
        PartitionKind.Shards => new ShardPartitioner(ShardsPerCentre),
        PartitionKind.Quantity => Distribution switch
        {
            SizeDistribution.PowerLaw => QuantitySkewPartitioner.PowerLaw(Exponent, ExamplesMin),
            SizeDistribution.Linear => QuantitySkewPartitioner.Growing(1, ExamplesMin),
            SizeDistribution.Square => QuantitySkewPartitioner.Growing(2, ExamplesMin),
            SizeDistribution.Exponential => QuantitySkewPartitioner.Exponential(ExamplesMin),
            _ => QuantitySkewPartitioner.LogNormal(Sigma, ExamplesMin),
        },
        PartitionKind.Natural => new NaturalKeyPartitioner(),
        PartitionKind.Continuous => new ContinuousPartitioner(Correlation),
        _ => new IidPartitioner(),
    };
}

internal enum PartitionKind { Iid, Dirichlet, InnerDirichlet, Pathological, Shards, Quantity, Natural, Continuous }

/// <summary>The distribution of site sizes for <c>partition.kind = quantity</c>.</summary>
internal enum SizeDistribution
{
    /// <summary>Site sizes are proportional to exp(sigma * z), where z is standard normal.</summary>
    LogNormal,

    /// <summary>Site sizes are proportional to rank^-exponent: a few large sites and a long tail of small ones.</summary>
    PowerLaw,

    /// <summary>Site i is i + 1 times as large as site 0.</summary>
    Linear,

    /// <summary>Site i is (i + 1)^2 times as large as site 0.</summary>
    Square,

    /// <summary>Each site is e (about 2.718) times as large as the previous one.</summary>
    Exponential,
}
