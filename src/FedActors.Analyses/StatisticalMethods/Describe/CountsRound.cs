namespace FedActors.Analyses.StatisticalMethods.Describe;

/// <summary>
/// The round that collects one column's counts and sums. A site that withholds a value sends 0 and sets a flag, so that the
/// total is withheld too.
/// </summary>
internal static class CountsRound
{
    private const int Values = ColumnFigures.ValueCount;

    public static SumLayout Layout(Study study, int length) =>
        new SumLayout().Count(SumTopic.Description, "rows", length).Fixed(SumTopic.Description, "withheld", length)
            .WithPeople(SumTopic.Description, study, length);

    public static void Write(Study study, long?[] counts, IEnumerable<long?>? people, SumWriter sum)
    {
        sum.WritePeople(study, () => [.. counts.Zip(people ?? counts, (count, behind) => count is null ? 0 : behind!.Value)]);
        foreach ((int at, long? count) in counts.Index())
        {
            (sum.Integers("rows")[at], sum.Integers("withheld")[at]) = (count ?? 0, count is null ? 1 : 0);
        }
    }

    public static long?[] Read(SumReader total) =>
        [.. total.Integers("rows").Zip(total.Integers("withheld"), (count, withheld) => withheld > 0 ? (long?)null : count)];

    public static long?[]? ReadPeople(Study study, SumReader total) =>
        total.ReadPeople(study)?.Zip(Read(total), (people, count) => count is null ? null : (long?)people).ToArray();

    public static SumLayout Layout(DescribePlan plan, int column, int levels)
    {
        int groups = IsNumeric(plan, column, levels) ? plan.Groups : 0;
        return Layout(plan.Study, (levels + 2) * plan.Groups)
            .Exact(SumTopic.Description, "sum", groups).Fixed(SumTopic.Description, "noSum", groups)
            .Fixed(SumTopic.Description, "noSearch", groups)
            .Exact(SumTopic.OwnGroups, "own", Values * groups).Fixed(SumTopic.OwnGroups, "hasOwn", Values * groups);
    }

    public static void Answer(Study study, SiteFigures site, int column, int levels, SumWriter sum)
    {
        ColumnFigures figures = site.Figures(column, levels);
        Write(study, [.. figures.Counts.SelectMany(row => row)], figures.People?.SelectMany(row => row), sum);
        foreach ((int group, double?[] values) in figures.Values.Index())
        {
            bool hasSum = site.AllowsMoments(column, group);
            sum.Values("sum")[group] = hasSum ? site.Sorted(column, group).Sum() : 0;
            (sum.Integers("noSum")[group], sum.Integers("noSearch")[group]) = (hasSum ? 0 : 1, site.AllowsSearch(group) ? 0 : 1);
            for (int i = 0; i < Values && site.IsOwn(group); i++)
            {
                sum.Values("own")[(group * Values) + i] = values[i] ?? 0;
                sum.Integers("hasOwn")[(group * Values) + i] = values[i] is null ? 0 : 1;
            }
        }
    }

    /// <param name="pooled">Receives the (column, group) pairs whose remaining statistics need further rounds.</param>
    public static ColumnFigures Read(
        DescribePlan plan, DescribeState state, int column, SumReader total, List<DescribeCell> pooled)
    {
        long?[][] counts = [.. Read(total).Chunk(plan.Groups)];
        (double[] sums, double[] own, long[] hasOwn) = (total.Values("sum"), total.Values("own"), total.Integers("hasOwn"));
        (long[] noSum, long[] noSearch) = (total.Integers("noSum"), total.Integers("noSearch"));
        double?[][] values =
            [.. own.Select((value, at) => state.Sites[at / Values] == 1 && hasOwn[at] == 1 ? value : (double?)null)
                .Chunk(Values)];
        var figures = new ColumnFigures(counts, values) { People = ReadPeople(plan.Study, total)?.Chunk(plan.Groups).ToArray() };
        for (int group = 0; group < values.Length; group++)
        {
            if (values[group].All(value => value is null) && noSum[group] == 0
                && figures.PeopleWithValue(group) >= plan.Study.CellMin)
            {
                pooled.Add(new DescribeCell(column, group, sums[group] / counts[0][group]!.Value, noSearch[group] == 0));
            }
        }

        return figures;
    }

    private static bool IsNumeric(DescribePlan plan, int column, int levels) =>
        levels == 1 && plan.Columns[column].Levels is null;
}
