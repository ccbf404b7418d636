namespace FedActors.Configuration.Sources;

/// <summary>Generates the examples from the run's random seed.</summary>
internal sealed class GeneratedSource : IExampleSource
{
    public IReadOnlyList<DataSource> Kinds { get; } = [DataSource.Synthetic, DataSource.Linear, DataSource.Blobs];

    public SiteExamples Load(FederationOptions run, string? dataDirectory) => run.Data.Source switch
    {
        DataSource.Synthetic => SiteExamples.Wrap(SyntheticGenerator.Generate(run.Data.Synthetic, run.Seed)),
        DataSource.Linear => SiteExamples.Wrap(LinearRegressionGenerator.Generate(run.Data.Linear, run.Seed)),
        _ => Repartition(run, BlobGenerator.Generate(run.Data.Blobs, run.Seed)),
    };

    /// <summary>The sites' generated examples are IID. Another partition pools them, and divides them again.</summary>
    private static SiteExamples Repartition(FederationOptions run, SiteSets alike) =>
        run.Partition is { Kind: PartitionKind.Iid, TestShare: 0 }
            ? SiteExamples.Wrap(alike)
            : ExampleDivision.Deal(run, SiteSets.Pool(alike.Train), alike.PooledTest);
}
