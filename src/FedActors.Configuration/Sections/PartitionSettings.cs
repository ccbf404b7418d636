using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class PartitionSettings
{
    public static SettingSection<PartitionOptions> Section { get; } = new SettingSection<PartitionOptions>()
        .Set("kind", OneOf<PartitionKind>(), o => o.Kind,
            "iid; by class: dirichlet (sizes differ too), inner-dirichlet (sizes alike), pathological (so many classes a centre), shards; by size: quantity; "
            + "natural: by the names in data.csv.key; continuous: by the numbers there, such as age or year, the lowest to the first centre. For example { kind = "
            + "pathological, classes-per-centre = 2 }; \"fedactors partition FILE --svg who.svg\" draws who holds what.").CountsAlways()
        .Set("alpha", Number(above: 0, max: 1e6), o => o.Alpha,
            "Concentration of both Dirichlet kinds: 0.1 gives most centres few classes, 100 is nearly iid.").CountsAlways()
            .In(Kind(PartitionKind.Dirichlet, PartitionKind.InnerDirichlet))
        .Set("classes-per-centre", Whole(1, 100_000), o => o.ClassesPerCentre,
            "With pathological: a centre has exactly so many classes; fewer let centres drift further apart.").CountsWhen(IsPathological)
            .In(Kind(PartitionKind.Pathological))
        .Set("assignment", OneOf<ClassAssignment>(), o => o.Assignment,
            "With pathological: random draws each centre's classes; first-deterministic gives centre i class i and draws the others; deterministic gives it the "
            + "classes from i on, which spreads classes most evenly.").CountsWhen(IsPathological)
            .In(Kind(PartitionKind.Pathological))
        .Set("shards-per-centre", Whole(1, 10_000), o => o.ShardsPerCentre, "With shards: a centre sees about so many classes.").CountsAlways()
            .In(Kind(PartitionKind.Shards))
        .Set("distribution", OneOf<SizeDistribution>(), o => o.Distribution,
            "With quantity: log-normal spreads sizes around a middle one, power-law gives a few large centres and a long tail of small ones; linear, square and "
            + "exponential grow with the centre's number, so that the last is the largest.").CountsAlways()
            .In(Kind(PartitionKind.Quantity))
        .Set("sigma", Number(0, 10), o => o.Sigma, "With log-normal sizes: deviation of the logarithm of a centre's size; 0 makes all alike.").CountsAlways()
            .In(Kind(PartitionKind.Quantity) & When("partition.distribution", o => o.Partition.Distribution, SizeDistribution.LogNormal))
        .Set("exponent", Number(0, 10), o => o.Exponent,
            "With power-law sizes: the k-th largest centre is k^exponent times smaller than the largest; 0 makes all alike, 1 is Zipf's law.").CountsAlways()
            .In(Kind(PartitionKind.Quantity) & When("partition.distribution", o => o.Partition.Distribution, SizeDistribution.PowerLaw))
        .Set("examples-min", Whole(1, 1_000_000), o => o.ExamplesMin, "With dirichlet and quantity: no centre holds fewer.").CountsAlways()
            .In(Kind(PartitionKind.Dirichlet, PartitionKind.Quantity))
        .Set("correlation", Number(0, 1), o => o.Correlation,
            "With continuous: how closely centres follow the number; 1 leaves no overlap between them, 0 is iid.").CountsWhen(o => o.Kind == PartitionKind.Continuous)
            .In(Kind(PartitionKind.Continuous))
        .Set("test-share", Number(0, below: 1), o => o.TestShare,
            "The share of its own examples that each centre keeps for testing, so that a model can be judged centre by centre (worst, best, and how far apart); "
            + "they are lost for training. The other sources give each centre test examples anyway.");

    private static SettingScope Kind(params PartitionKind[] kinds) => When("partition.kind", o => o.Partition.Kind, kinds);

    private static bool IsPathological(PartitionOptions options) => options.Kind == PartitionKind.Pathological;
}
