namespace FedActors.Federation.Tasks;

/// <summary>One site that has the training examples of all sites. The real sites still have the test examples.</summary>
/// <param name="classes">The example count per class, or null if there are no classes.</param>
internal sealed class PooledSite(ITrainer trainer, IReadOnlyList<long>? classes) : ISiteTrainers
{
    /// <summary>Returns null if only a script can read the sites' examples.</summary>
    public static PooledSite? Create(FederatedTask task)
    {
        if (task.Sites.CreatePooledTrainer() is not { } trainer)
        {
            return null;
        }

        IReadOnlyList<long>[] counts =
            [.. Enumerable.Range(0, task.Centres).Select(site => task.CountClasses(new(site))).OfType<IReadOnlyList<long>>()];
        long CountClass(int label) => counts.Sum(site => site.ElementAtOrDefault(label));
        return new(trainer, counts is [] ? null : [.. Enumerable.Range(0, counts.Max(site => site.Count)).Select(CountClass)]);
    }

    /// <summary>Joins the sites' rows. No two sites share a group, and each site's latest rows stay among the last.</summary>
    public static (ExampleSet Rows, int[]? Groups) PoolRows(
        IReadOnlyList<ExampleSet> sites, IReadOnlyList<int[]>? groups, bool isInTimeOrder)
    {
        ExampleSet rows = SiteSets.Pool(sites);
        int[]? numbers = groups?.SelectMany((own, site) => own.Select(group => (group * sites.Count) + site)).ToArray();
        if (!isInTimeOrder)
        {
            return (rows, numbers);
        }

        double[] times = [.. sites.SelectMany(own => Enumerable.Range(1, own.Count).Select(row => (double)row / own.Count))];
        int[] order = [.. Enumerable.Range(0, rows.Count).OrderBy(row => times[row])];
        return (rows.Subset(order), numbers is null ? null : Array.ConvertAll(order, row => numbers[row]));
    }

    public long ExamplesOf(ClientId client) => trainer.Examples;

    public IReadOnlyList<long>? ExamplesPerClassOf(ClientId client) => classes;

    public ITrainer TrainerOf(ClientId client) => trainer;

    public IEvaluator? EvaluatorOf(ClientId client) => null;

    public IEvaluator? FitOf(ClientId client) => null;

    public ITrainer MisledTrainerOf(ClientId client) => throw new NotSupportedException("Pooled training has no attackers.");
}
