namespace FedActors.Simulation.Chaos;

/// <summary>
/// The data of an automatic world: a normal cloud for each class, and sites that hold the classes in different shares.
/// </summary>
/// <param name="Holder">
/// The only site that holds the last class. If null, the classes overlap and most features are noise, so a network overfits.
/// </param>
internal sealed record UnlikeSites(ulong Seed, int Sites, int? Holder)
{
    private const int Rows = 140, FreshRows = 60;

    public int Classes => Holder is null ? 2 : 4;

    private int Features => Holder is null ? 24 : Classes;

    // The mean of feature c in class c. All other means are zero.
    private double Distance => Holder is null ? 1 : 3;

    public ExampleSet[] DrawTrainingSets() => [.. Enumerable.Range(0, Sites).Select(DrawTrainingSet)];

    public ExampleSet DrawTrainingSet(int site) => Draw([site], Rows, 1 + site);

    /// <summary>Draws rows of all sites that the run never sees.</summary>
    public ExampleSet DrawFreshRows() => Draw([.. Enumerable.Range(0, Sites)], FreshRows, stream: 0);

    /// <summary>Draws other unseen rows, as many of each of these sites.</summary>
    public ExampleSet DrawFreshRows(int[] sites, int rows) => Draw(sites, rows, stream: 1 + Sites);

    private ExampleSet Draw(int[] sites, int rows, int stream)
    {
        var random = new SeededRandom(Seed, stream, 53, RandomPurpose.World);
        int[] labels = [.. sites.SelectMany(site => Enumerable.Range(0, rows).Select(_ => DrawClass(site, random)))];
        var features = new float[labels.Length * Features];
        for (int i = 0; i < features.Length; i++)
        {
            features[i] = (float)(random.NextGaussian() + (i % Features == labels[i / Features] ? Distance : 0));
        }

        return ExampleSet.Classification(features, Features, labels, Classes);
    }

    private int DrawClass(int site, SeededRandom random)
    {
        if (site == Holder && random.NextBool(0.7))
        {
            return Classes - 1;
        }

        int common = Holder is null ? Classes : Classes - 1;
        return random.NextBool(0.4) ? site % common : random.NextInt(common);
    }
}
