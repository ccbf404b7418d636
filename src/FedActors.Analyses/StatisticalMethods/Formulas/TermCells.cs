namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>
/// The contingency table of a term's untransformed columns. A numeric value is classified as 0, 1 or other, because the column
/// may be an indicator.
/// </summary>
internal sealed class TermCells
{
    private const int NumberStates = 3, Other = 2, LengthMax = 100_000;

    private readonly Axis[] _axes;

    private TermCells(string name, params Axis[] axes)
    {
        (Name, _axes) = (name, axes);
        Length = axes.Aggregate(1.0, (product, axis) => product * axis.States) is <= LengthMax and var length ? (int)length
            : throw new AnalysisException($"{name} has too many combinations of levels. Use fewer "
                + "levels.") { Setting = "formula" };
    }

    private delegate ReadOnlySpan<double> Reader(ISiteData data);

    public string Name { get; }

    public int Length { get; }

    /// <summary>Returns the contingency tables of the outcome and of each term.</summary>
    public static List<TermCells> Of(ModelFrame frame) =>
    [
        // In a survival model, the censored rows (outcome 0) are exempt from the threshold, because no sum is taken over those
        // rows alone.
        new($"the outcome {frame.OutcomeLabel}",
            new Axis(data => frame.Outcome(data), null, IgnoresZero: frame.Time is not null)),
        .. frame.Terms.Select(term => Array.ConvertAll(term, index => frame.Variables[index])).Select(variables => new TermCells(
            $"the term {string.Join(':', variables.Select(variable => variable.Name))}",
            [.. variables.Select(variable => new Axis(
                data => variable.IsComputed ? variable.CoreValues(data) : data[variable.Column.Name], variable.Levels?.Count))])),
    ];

    /// <summary>Counts the people in each cell.</summary>
    public long[] Count(ISiteData data)
    {
        var cells = new int[data.Rows];
        foreach (Axis axis in _axes)
        {
            ReadOnlySpan<double> values = axis.Read(data);
            for (int row = 0; row < cells.Length; row++)
            {
                int state = axis.Levels is not null || values[row] is 0 or 1 ? (int)values[row] : Other;
                cells[row] = (cells[row] * axis.States) + state;
            }
        }

        return data.People.CountByCell(Length, row => cells[row]);
    }

    /// <summary>
    /// Whether any cell is below the disclosure threshold. For a numeric column that is not an indicator, only the non-zero
    /// rows form a cell.
    /// </summary>
    /// <param name="overlap">Whether a person can be in several cells.</param>
    public bool HasFew(ReadOnlySpan<long> counts, int cellMin, bool overlap)
    {
        long Union(long one, long other) => overlap ? Math.Max(one, other) : one + other;
        long[] cells = [.. counts];
        if (_axes is [{ Levels: null, IgnoresZero: false }] && Threshold.IsFew(Union(cells[0], cells[Other]), cellMin))
        {
            return true;
        }

        int stride = Length;
        foreach (Axis axis in _axes)
        {
            stride /= axis.States;
            int[] zeros = [.. Enumerable.Range(0, Length)
                .Where(cell => axis.Levels is null && cell / stride % NumberStates == 0)];
            if (axis.IgnoresZero || zeros.Any(cell => cells[cell + (Other * stride)] > 0))
            {
                foreach (int cell in zeros)
                {
                    cells[cell + (Other * stride)] = Union(cells[cell + (Other * stride)], cells[cell + stride]);
                    cells[cell] = cells[cell + stride] = 0;
                }
            }
        }

        return cells.Any(count => Threshold.IsFew(count, cellMin));
    }

    /// <summary>Whether the term consists of one numeric column whose value is the same in all but a few rows.</summary>
    public bool IsNearlyConstant(ISiteData data)
    {
        if (_axes is not [{ Levels: null, IgnoresZero: false } axis])
        {
            return false;
        }

        // If all but a few people share a value, one of the first few people has it in every row.
        (double[] values, People people) = (axis.Read(data).ToArray(), data.People);
        return Enumerable.Range(0, values.Length).DistinctBy(row => people[row]).Take(data.CellMin)
            .Any(first => Threshold.IsFew(people.Count(row => !values[row].Equals(values[first])), data.CellMin));
    }

    private sealed record Axis(Reader Read, int? Levels, bool IgnoresZero = false)
    {
        public int States => Levels ?? NumberStates;
    }
}
