using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class PartitionSettings
{
    public static SettingSection<PartitionOptions> Section { get; } = new SettingSection<PartitionOptions>()
        .Set("kind", OneOf<PartitionKind>(), o => o.Kind,
            "The partitioning method. iid: uniformly at random. For label skew: dirichlet (site sizes also differ), "
            + "inner-dirichlet (equal sizes), pathological (a fixed number of classes per site) or shards. quantity: only the "
            + "site sizes are skewed. natural: one site per value of the data.csv.key column. continuous: by ranges of a "
            + "numeric data.csv.key column, such as age or year; the first site gets the lowest values. Example: { kind = "
            + "pathological, classes-per-centre = 2 }. \"fedactors partition FILE --svg who.svg\" plots the result.")
            .CountsAlways()
        .Set("alpha", Number(above: 0, max: 1e6), o => o.Alpha,
            "The concentration parameter for kind = dirichlet or inner-dirichlet. 0.1 gives most sites only a few classes; 100 "
            + "is nearly IID.")
            .CountsAlways().In(Kind(PartitionKind.Dirichlet, PartitionKind.InnerDirichlet))
        .Set("classes-per-centre", Whole(1, 100_000), o => o.ClassesPerCentre,
            "The exact number of classes per site, with kind = pathological. Fewer classes make the sites' models diverge more.")
            .CountsWhen(IsPathological)
            .In(Kind(PartitionKind.Pathological))
        .Set("assignment", OneOf<ClassAssignment>(), o => o.Assignment,
            "How classes are assigned to sites with kind = pathological. random: at random. first-deterministic: site i gets "
            + "class i, and its other classes are chosen at random. deterministic: site i gets consecutive classes starting at "
            + "i, which spreads the classes most evenly.")
            .CountsWhen(IsPathological)
            .In(Kind(PartitionKind.Pathological))
        .Set("shards-per-centre", Whole(1, 10_000), o => o.ShardsPerCentre,
            "The number of shards per site, with kind = shards. Each shard holds mostly one class, so a site gets about this "
            + "many classes.")
            .CountsAlways().In(Kind(PartitionKind.Shards))
        .Set("distribution", OneOf<SizeDistribution>(), o => o.Distribution,
            "The distribution of site sizes, with kind = quantity. log-normal: spread around a median size. power-law: a few "
            + "large sites and a long tail of small ones. linear, square, exponential: sizes grow with the site's index.")
            .CountsAlways().In(Kind(PartitionKind.Quantity))
        .Set("sigma", Number(0, 10), o => o.Sigma,
            "For log-normal sizes: the standard deviation of the logarithm of a site's size. 0 makes all sizes equal.")
            .CountsAlways()
            .In(Kind(PartitionKind.Quantity) & When("partition.distribution", o => o.Partition.Distribution, SizeDistribution.LogNormal))
        .Set("exponent", Number(0, 10), o => o.Exponent,
            "For power-law sizes: the k-th largest site is k^exponent times smaller than the largest. 0 makes all sizes equal; "
            + "1 is Zipf's law.")
            .CountsAlways()
            .In(Kind(PartitionKind.Quantity) & When("partition.distribution", o => o.Partition.Distribution, SizeDistribution.PowerLaw))
        .Set("examples-min", Whole(1, 1_000_000), o => o.ExamplesMin,
            "The minimum number of examples per site, with kind = dirichlet or quantity.")
            .CountsAlways().In(Kind(PartitionKind.Dirichlet, PartitionKind.Quantity))
        .Set("correlation", Number(0, 1), o => o.Correlation,
            "How strongly a row's value in the data.csv.key column determines its site, with kind = continuous. 1 gives the "
            + "sites non-overlapping ranges; 0 is IID.")
            .CountsWhen(o => o.Kind == PartitionKind.Continuous)
            .In(Kind(PartitionKind.Continuous))
        .Set("test-share", Number(0, below: 1), o => o.TestShare,
            "The fraction of each site's examples held out from training to evaluate the model at that site. The results give "
            + "the best and worst site and the spread between sites. Sources that are already partitioned give each site its "
            + "own test examples.");

    private static SettingScope Kind(params PartitionKind[] kinds) => When("partition.kind", o => o.Partition.Kind, kinds);

    private static bool IsPathological(PartitionOptions options) => options.Kind == PartitionKind.Pathological;
}
