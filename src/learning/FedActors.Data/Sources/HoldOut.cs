namespace FedActors.Data.Sources;

/// <summary>What a run does with a row.</summary>
internal enum Side : byte
{
    Training,
    Test,

    /// <summary>
    /// The run neither learns from the row nor scores it, because a comparison with another run would reveal it.
    /// </summary>
    Withheld,
}

/// <summary>
/// The test rows that all kinds of model share. They are drawn from the whole source, before a run chooses its rows, label and
/// columns. See decision 61.
/// </summary>
internal static class HoldOut
{
    // A run's seed must not redraw the test rows. This value gives a file the test rows that networks have by default.
    private const ulong Seed = 1;

    /// <summary>Returns the side of each row of the source.</summary>
    /// <param name="siteColumn">The column that names each row's site; null if the source is one site's.</param>
    public static Side[] Draw(SourceRows source, double share, string? siteColumn) =>
        Array.ConvertAll(DrawTestRows(source, share, siteColumn), isTest => isTest ? Side.Test : Side.Training);

    /// <summary>Returns the positions of the rows on each side. If no training row would remain, the test rows train.</summary>
    public static (int[] Test, int[] Training) Divide(Side[] sides)
    {
        int[] Find(Side side) => [.. Enumerable.Range(0, sides.Length).Where(row => sides[row] == side)];
        (int[] test, int[] training) = (Find(Side.Test), Find(Side.Training));
        return training is [] ? ([], test) : (test, training);
    }

    private static bool[] DrawTestRows(SourceRows source, double share, string? siteColumn)
    {
        int count = source.Table.Lines.Length;
        if (share == 0)
        {
            return new bool[count];
        }

        if (source.Persons is not null || !source.HasLastingOrder)
        {
            return Array.ConvertAll(source.Persons ?? source.Fingerprints, key => TestSplit.ByContent(key, share, Seed));
        }

        bool[] byPosition = TestSplit.ByPosition(count, share, Seed);
        if (siteColumn is null)
        {
            return byPosition;
        }

        // Each site counts its own rows, as it would in a file of its own.
        var positions = new int[count];
        return [.. source.NumberValues(siteColumn).Select(site => byPosition[positions[site]++])];
    }
}
