namespace FedActors.Data.Partitions;

/// <summary>
/// Assigns a site's rows to folds based on their content and the run's random seed, so that the row order does not matter.
/// </summary>
internal static class FoldDraw
{
    /// <summary>
    /// Returns the fold of each row. Fold sizes differ by at most one group, both overall and within each stratum.
    /// </summary>
    /// <param name="contents">A hash of each row. Identical rows may be assigned to different folds.</param>
    /// <param name="groups">The group of each row. Rows of the same group are assigned to the same fold.</param>
    /// <param name="strata">The class of each row, or null if the folds are not stratified.</param>
    public static int[] Of(ulong[] contents, int[] groups, double[]? strata, int count, ulong seed)
    {
        var unitOfRow = new int[contents.Length];
        Unit[] units = Gather(contents, groups, strata, seed, unitOfRow);

        // Each site starts with a different fold, so that the leftover rows do not all end up in the first fold.
        int first = (int)(units.Aggregate(0UL, (sum, unit) => sum + unit.Key) % (ulong)count);
        int[] foldOfUnit = new int[units.Length], sizes = new int[count];
        foreach (int unit in Order(units))
        {
            int smallest = FindSmallest(sizes);
            sizes[smallest] += units[unit].Rows;
            foldOfUnit[unit] = (first + smallest) % count;
        }

        return Array.ConvertAll(unitOfRow, unit => foldOfUnit[unit]);
    }

    /// <summary>Returns the fold of each example. Classes are spread evenly over the folds.</summary>
    public static int[] Of(ExampleSet examples, int[] groups, int count, ulong seed)
    {
        double[] outcomes = examples.ListOutcomes();
        ulong[] contents = [.. outcomes.Select((outcome, row) => examples.HashRow(row, outcome))];
        return Of(contents, groups, examples.IsClassification ? outcomes : null, count, seed);
    }

    /// <summary>Returns the units' numbers by stratum, and within a stratum by key.</summary>
    private static IEnumerable<int> Order(Unit[] units)
    {
        int[] numbers = [.. Enumerable.Range(0, units.Length)];
        Array.Sort(Array.ConvertAll(units, unit => unit.Key), numbers);
        return numbers.GroupBy(number => units[number].Stratum).OrderBy(stratum => stratum.Key).SelectMany(stratum => stratum);
    }

    private static int FindSmallest(int[] sizes)
    {
        int smallest = 0;
        for (int fold = 1; fold < sizes.Length; fold++)
        {
            smallest = sizes[fold] < sizes[smallest] ? fold : smallest;
        }

        return smallest;
    }

    /// <summary>Returns one unit for each group, numbered in the order of their first rows.</summary>
    private static Unit[] Gather(ulong[] contents, int[] groups, double[]? strata, ulong seed, int[] unitOfRow)
    {
        var numbers = new Dictionary<int, int>(contents.Length);
        var units = new Unit[contents.Length];
        ulong salt = ContentHash.Mix(seed + 1);
        for (int row = 0; row < contents.Length; row++)
        {
            numbers.TryAdd(groups[row], numbers.Count);
            int number = unitOfRow[row] = numbers[groups[row]];
            Unit unit = units[number].Rows > 0 ? units[number] : new Unit(double.NaN, salt, Rows: 0);
            units[number] = new Unit(double.MaxNumber(unit.Stratum, strata?[row] ?? 0), unit.Key + contents[row], unit.Rows + 1);
        }

        // Units with the same content get different keys.
        var occurrences = new Dictionary<ulong, ulong>(numbers.Count);
        foreach (ref Unit unit in units.AsSpan(0, numbers.Count))
        {
            ulong earlier = CollectionsMarshal.GetValueRefOrAddDefault(occurrences, unit.Key, out _)++;
            unit = unit with { Key = ContentHash.Mix(ContentHash.Mix(unit.Key) + earlier) };
        }

        return units[..numbers.Count];
    }

    private readonly record struct Unit(double Stratum, ulong Key, int Rows);
}
