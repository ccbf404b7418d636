namespace FedActors.Data.Tables.Columns;

/// <summary>Looks for what a person has and a category lacks: a name, or an age that all their rows share.</summary>
internal static class PersonTraits
{
    private const int GroupsMin = 10, AgeMax = 120;

    // Real lists have a few misspelt names and reassigned codes.
    private const double TwinShare = 0.8;

    /// <summary>Whether rows with the same key agree in another column that could be an age, a year or a date.</summary>
    /// <param name="keys">A number for the value in each sampled row.</param>
    public static bool Exist(IReadOnlyList<double> keys, IEnumerable<ColumnScan> others)
    {
        (int First, int Last)[] groups = ListGroups(keys);
        return groups.Length >= GroupsMin
            && others.Any(other => other.ExactSample.Count == keys.Count && MayBeAge(other) && IsTrait(other, groups));
    }

    /// <summary>Suspects codes of which each stands for one value of another column, if that column identifies people.</summary>
    /// <inheritdoc cref="Exist"/>
    public static Suspicion? FindTwin(IReadOnlyList<double> keys, IEnumerable<ColumnScan> others)
    {
        (int First, int Last)[] groups = ListGroups(keys);
        bool Corresponds(IReadOnlyList<double> words) => words.Count == keys.Count
            && groups.Where(group => words[group.First] == words[group.Last]).DistinctBy(group => words[group.First]).Count()
                >= TwinShare * groups.Length;
        bool hasTwin = groups.Length >= GroupsMin
            && others.Any(other => !other.IsCategory && Corresponds(other.SampledWords) && HoldsPeople(other));
        return hasTwin ? new("each of its values stands for one name or address in another column") : null;
    }

    /// <summary>Returns the first and last row of each key that has several.</summary>
    private static (int First, int Last)[] ListGroups(IReadOnlyList<double> keys) =>
    [
        .. keys.Index().Where(row => !double.IsNaN(row.Item)).GroupBy(row => row.Item).OrderBy(same => same.Key)
            .Select(same => (First: same.First().Index, Last: same.Last().Index)).Where(group => group.First != group.Last),
    ];

    private static bool HoldsPeople(ColumnScan column) =>
        PersonCodes.FindShape(column.Words!.Values.Select(word => new CategoryCount(word.First.Text, word.Count)))
            is ValueShape.Name or ValueShape.Address;

    private static bool MayBeAge(ColumnScan column) => column.Dates.Count > column.Numbers.Count
        || column.Numbers is { Count: > 0 } and ({ Least: >= 0, Greatest: <= AgeMax } or { Least: >= 1900, Greatest: <= 2100 });

    private static bool IsTrait(ColumnScan column, (int First, int Last)[] groups)
    {
        IReadOnlyList<double> values = column.ExactSample;
        (double First, double Last)[] pairs = [.. groups.Select(group => (First: values[group.First], Last: values[group.Last]))
            .Where(pair => double.IsInteger(pair.First) && double.IsInteger(pair.Last))];
        int different = pairs.DistinctBy(pair => pair.First).Count();

        // A small number that differs for every key is another code for the same thing.
        if (different < GroupsMin || (different == pairs.Length && column.Dates.Count == 0))
        {
            return false;
        }

        // If neighbouring keys agree too, the key is a measurement on which the other column depends.
        double Differ(int distance) =>
            pairs.Select((pair, at) => Math.Abs(pair.First - pairs[(at + distance) % pairs.Length].First)).Average();
        return 5 * pairs.Average(pair => Math.Abs(pair.First - pair.Last)) <= Differ(1)
            && 2 * Differ(1) >= Differ(pairs.Length / 2);
    }
}
