using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Survival;

/// <summary>
/// All combinations of the levels of a set of categorical columns. The combinations are a model's strata, or the groups of
/// survival curves.
/// </summary>
internal sealed class Crossing
{
    private const int CountMax = 1 << 16;

    private readonly Variable[] _computed;

    public Crossing(IReadOnlyList<StudyColumn> columns, IReadOnlyList<Variable>? variables = null)
    {
        _computed = [.. (variables ?? []).Where(variable => variable.IsComputed)];
        double count = columns.Aggregate(1.0, (product, column) => product * Math.Max(1, column.Levels!.Count));
        Columns = columns;
        Count = count <= CountMax ? (int)count : throw new AnalysisException(
            $"the levels of {Names} have {count} combinations; the limit is {CountMax}. Use fewer "
            + "levels.") { Setting = "formula" };
    }

    public IReadOnlyList<StudyColumn> Columns { get; }

    /// <summary>The number of combinations, which is 1 if there are no columns.</summary>
    public int Count { get; }

    public string Names => string.Join(" and ", Columns.Select(column => column.Name));

    /// <summary>Returns the index of each row's combination of levels. The last column varies fastest.</summary>
    public int[] Of(ISiteData data)
    {
        var combinations = new int[data.Rows];
        foreach (StudyColumn column in Columns)
        {
            ReadOnlySpan<double> levels =
                Array.Find(_computed, each => each.Column == column) is { } variable ? variable.Values(data) : data[column.Name];
            for (int row = 0; row < combinations.Length; row++)
            {
                combinations[row] = (combinations[row] * column.Levels!.Count) + (int)levels[row];
            }
        }

        return combinations;
    }

    /// <summary>
    /// Returns the label of a combination. Each level is prefixed with its column name unless the level is self-explanatory.
    /// </summary>
    public string Label(int combination)
    {
        var parts = new Stack<string>();
        foreach (StudyColumn column in Columns.Reverse())
        {
            (combination, int at) = Math.DivRem(combination, column.Levels!.Count);
            string level = column.Levels[at];
            bool isCode = column.Levels.All(
                each => Wording.YesOrNo(each) is not null || double.TryParse(each, CultureInfo.InvariantCulture, out _));
            parts.Push(isCode ? $"{column.Name} = {level}" : level);
        }

        return parts.Count == 0 ? "All" : string.Join(", ", parts);
    }
}
