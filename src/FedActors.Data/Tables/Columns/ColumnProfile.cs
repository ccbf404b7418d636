namespace FedActors.Data.Tables.Columns;

/// <param name="Name">As the file calls it, without spaces around it; <c>c1</c>, <c>c2</c>, ... without a header line.</param>
/// <param name="Kind">What its values are, decided from all rows.</param>
internal sealed record ColumnProfile(string Name, ColumnKind Kind)
{
    /// <summary>What stands behind each number, such as °C; null for nothing.</summary>
    public string? Unit { get; init; }

    /// <summary>Whether its numbers are percentages, which count as shares: 12 % is 0.12.</summary>
    public bool IsPercent { get; init; }

    /// <summary>Rows with a value.</summary>
    public required long Present { get; init; }

    public required long Missing { get; init; }

    /// <summary>The mean of a number or date; 0 for categories.</summary>
    public double Mean { get; init; }

    /// <summary>The sum of its squared distances from that mean.</summary>
    public double Squares { get; init; }

    /// <summary>The values that split its numbers into equally large parts, from the least to the greatest; 101 of them, or fewer where there are fewer values.</summary>
    public IReadOnlyList<double> Quantiles { get; init; } = [];

    /// <summary>Its numbers in ascending order: all of them, or of a long column an even sample.</summary>
    internal IReadOnlyList<float> Sample { get; init; } = [];

    /// <summary>The words of a category with how often each stands there, in ordinal order; the spelling is the most frequent one.</summary>
    public IReadOnlyList<CategoryCount> Categories { get; init; } = [];

    /// <summary>Whether an empty cell means no, as beside crosses.</summary>
    public bool IsTicked { get; init; }

    /// <summary>What stands for a missing one: the most frequent, or no beside crosses; null where there is none.</summary>
    public string? UsualCategory => IsTicked ? Categories.First(category => Wording.YesOrNo(category.Value) == false).Value : Categories.MaxBy(category => category.Count)?.Value;

    /// <summary>Why it is no feature, as part of a sentence ("every value is different"); null where it can be one.</summary>
    public string? PassedOver { get; init; }

    /// <summary>Whether it numbers persons, many of whom have several rows.</summary>
    public bool RepeatsPersons { get; init; }

    /// <summary>
    /// Why its values cannot be read before somebody decides, with the cell and the setting ("line 3: ..."); null where they can. Whoever learns from the column
    /// refuses the table with this sentence.
    /// </summary>
    public string? Doubt { get; init; }

    /// <summary>The same column where a run counts 12 % as 12, because other sites leave the sign out.</summary>
    internal ColumnProfile WithoutPercent() => this with
    {
        IsPercent = false, Mean = 100 * Mean, Squares = 10_000 * Squares,
        Quantiles = [.. Quantiles.Select(value => 100 * value)], Sample = [.. Sample.Select(value => 100 * value)],
    };

    /// <summary>What leaves two readings of its numbers, whatever else it holds; null for nothing.</summary>
    internal string? NumberDoubt { get; init; }

    internal string? DateDoubt { get; init; }

    /// <summary>The mean of the cells that are numbers, whatever else the column holds; null if there are none.</summary>
    internal double? NumbersMean { get; init; }

    /// <summary>The same for dates, in days since 1970.</summary>
    internal double? DatesMean { get; init; }

    /// <summary>Whether all of its words are numbers in some spelling, so that they may measure something.</summary>
    public bool HasNumbersOnly
    {
        get
        {
            NumberSigns signs = NumberSigns.None;
            return Categories.All(category => NumberText.TryRead(category.Value, '.', out _, ref signs));
        }
    }

    /// <summary>Whether its rows have one value at most, so that nothing can be learnt from it here.</summary>
    public bool IsConstant => Present == 0 || (Kind is ColumnKind.Number or ColumnKind.Date ? Squares == 0 : Categories.Count == 1);
}
