namespace FedActors.Data.Sources;

/// <summary>A table column as float64 values: unscaled numbers, days since 1970 for dates, and NaN for missing values.</summary>
/// <param name="Profile">The column's profile from the table scan.</param>
/// <param name="Words">The levels of a category, indexed by <c>Values</c>; null for numbers and dates.</param>
internal sealed record ValueColumn(ColumnProfile Profile, NumberColumn Values, IReadOnlyList<string>? Words)
{
    public ValueColumn(ColumnProfile profile, double[] values, IReadOnlyList<string>? words)
        : this(profile, NumberColumn.Wrap(values), words)
    {
    }

    public string Name => Profile.Name;

    /// <summary>The cells of free text, whose hashes are the values; null for any other column.</summary>
    public string[]? Texts { get; init; }

    /// <summary>The times on their local clocks, or the first days of periods; null if the values are just that.</summary>
    public double[]? LocalTimes { get; init; }

    /// <summary>Whether the local times come from a <see cref="StatedZone"/>, which release 0.7.0 ignores.</summary>
    public bool HasStatedZone { get; init; }

    /// <summary>Whether a program's times have offsets; null if the run cannot choose their local time.</summary>
    public bool? HasOffsets { get; init; }

    /// <summary>Null unless this is a forecast's time column, and follows the calendar.</summary>
    public TimeKind? Calendar { get; init; }

    /// <inheritdoc cref="SuppliedColumn.Slot"/>
    public VectorSlot? Slot { get; init; }

    public ValueColumn Subset(int[] rows) => this with
    {
        Values = Values.Subset(rows),
        LocalTimes = LocalTimes is { } times ? Array.ConvertAll(rows, row => times[row]) : null,
        Texts = Texts is { } cells ? Array.ConvertAll(rows, row => cells[row]) : null,
    };

    /// <summary>Converts the column to a category. Each distinct number becomes a level, as with R's <c>factor</c>.</summary>
    public ValueColumn AsCategory()
    {
        if (Words is not null)
        {
            return this;
        }

        var positions = new OrderedDictionary<double, int>();
        double PositionOf(double value) => positions.TryAdd(value, positions.Count) ? positions.Count - 1 : positions[value];
        NumberColumn values = Values.Convert(value => double.IsNaN(value) ? value : PositionOf(value + 0.0));
        return this with { Values = values, Words = [.. positions.Keys.Select(WordFor)] };
    }

    private string WordFor(double value)
    {
        if (Profile.Kind != ColumnKind.Date)
        {
            return $"{value:R}";
        }

        string format = double.IsInteger(value) ? "yyyy-MM-dd" : "s";
        return DateTime.UnixEpoch.AddDays(value).ToString(format, CultureInfo.InvariantCulture);
    }
}
