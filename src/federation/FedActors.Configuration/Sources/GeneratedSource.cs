namespace FedActors.Configuration.Sources;

/// <summary>Generates the examples from the run's random seed.</summary>
internal sealed class GeneratedSource : IExampleSource
{
    public IReadOnlyList<DataSource> Kinds { get; } = [DataSource.Synthetic, DataSource.Linear, DataSource.Blobs];

    public SiteExamples Load(FederationOptions run, string? dataDirectory) => run.Data.Source switch
    {
        DataSource.Synthetic => Wrap(run, SyntheticGenerator.Generate(run.Data.Synthetic, run.Seed)),
        DataSource.Linear => Wrap(run, LinearRegressionGenerator.Generate(run.Data.Linear, run.Seed)),
        _ => Repartition(run, BlobGenerator.Generate(run.Data.Blobs, run.Seed)),
    };

    /// <summary>A node scores only its own test examples. Pooling them would make it draw the examples of every site.</summary>
    private static SiteExamples Wrap(FederationOptions run, SiteSets sets) =>
        run.Site is { Centre: var own } && own < sets.Test.Count
            ? new(sets.Train, sets.Test[own], sets.Test, ClassNames: null)
            : SiteExamples.Wrap(sets);

    /// <summary>The sites' generated examples are IID. Another partition pools them, and divides them again.</summary>
    private static SiteExamples Repartition(FederationOptions run, SiteSets alike) =>
        run.Partition is { Kind: PartitionKind.Iid, TestShare: 0 }
            ? Wrap(run, alike)
            : ExampleDivision.Deal(run, SiteSets.Pool(alike.Train), alike.PooledTest);
}
