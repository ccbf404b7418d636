namespace FedActors.Configuration.Sources;

/// <summary>Divides one set of examples among the sites, as the run's <c>partition</c> says.</summary>
internal static class ExampleDivision
{
    /// <summary>Returns each site's training examples and held-out examples.</summary>
    public static (int[][] Train, int[][] Test) Divide(FederationOptions run, PartitionInput input) => LocalTests.HoldOut(
        run.Partition.CreatePartitioner().Partition(input, run.Data.Centres, run.Seed), run.Partition.TestShare, run.Seed);

    /// <summary>Divides the training examples of a data set that has its own test examples.</summary>
    public static SiteExamples Deal(FederationOptions run, ExampleSet pool, ExampleSet test)
    {
        (int[][] trained, int[][] kept) = Divide(run, PartitionInput.Of(pool));
        return new([.. trained.Select(held => pool.Subset(held))], test, [.. kept.Select(held => pool.Subset(held))], null);
    }

    /// <summary>Holds out some examples for testing, and divides the rest.</summary>
    /// <param name="keys">The owner of each example, for a natural partition.</param>
    public static SiteExamples HoldOutAndDeal(
        FederationOptions run, ExampleSet all, double testShare, IReadOnlyList<string>? keys = null)
    {
        (int[] test, int[] train) = run.Data.Split switch
        {
            SplitKind.Shuffled => TestDraw.Of(all.Count, testShare, run.Seed),
            _ when all.Picture is null => TestSplit.Sides(TestSplit.ByPosition(all.Count, testShare, run.Seed)),
            _ => TestSplit.Sides(TestSplit.ByContent(all, testShare, run.Seed)),
        };
        int[] labels = all.Labels.ToArray();
        (int[][] trained, int[][] kept) = Divide(run, PartitionInput.Labelled(
            [.. train.Select(i => labels[i])], all.ClassCount, keys is null ? null : [.. train.Select(i => keys[i])]));
        ExampleSet Gather(int[] held) => all.Subset([.. held.Select(i => train[i])]);
        return new([.. trained.Select(Gather)], all.Subset(test), [.. kept.Select(Gather)], null);
    }
}
