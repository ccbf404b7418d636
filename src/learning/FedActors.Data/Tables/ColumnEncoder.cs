namespace FedActors.Data.Tables;

/// <summary>Converts the cells of one column to features, classes or targets, according to the schema.</summary>
/// <param name="place">The column's index in the file.</param>
/// <param name="reading">The format of the column in this file.</param>
/// <param name="cells">The rules for recognising cells with missing values.</param>
/// <param name="options">The user's settings for the file.</param>
internal sealed class ColumnEncoder(int place, SchemaColumn column, ColumnReading reading, Cells cells, TableOptions options)
{
    /// <summary>The value returned for a missing number or level.</summary>
    public const int Missing = -1;

    /// <summary>The value returned for a cell that is invalid according to the schema.</summary>
    public const int Unknown = -2;

    private readonly Dictionary<string, int> _ranks = new(StringComparer.Ordinal);
    private readonly double _mean = column.Mean, _deviation = column.Deviation, _limit = column.Limit ?? double.PositiveInfinity;
    private readonly char _openDecimal = reading.OpenDecimal;

    // Prefer the unit in the run's schema, because unit detection is unreliable in a file with few rows. A value with a
    // different unit is not read as a number.
    private readonly string? _unit = column.Unit ?? reading.Unit;
    private Dictionary<string, int>? _levels;

    public int Place => place;

    /// <summary>
    /// Whether an empty cell means "no". If the run fills missing values with "yes", an empty cell is treated as missing
    /// instead.
    /// </summary>
    public bool IsTicked { get; } = reading.AreTicks && (column.FillCategory is not { } usual || Wording.YesOrNo(usual) == false)
        && (column.Kind != ColumnKind.Category || column.Categories.Any(level => Wording.Key(level) == "no"));

    public SchemaColumn Column => column;

    /// <summary>The column's profile in this file; null if the scan dropped the column.</summary>
    public ColumnProfile? Profile
    {
        get;
        init => (field, Serials) = (value, DateSerials.Of(column, value));
    }

    /// <summary>The conversion between dates and Excel serial numbers; null if none is needed.</summary>
    public DateSerials? Serials { get; private init; }

    /// <summary>Whether the schema has a fill value for missing cells.</summary>
    public bool CanFill => column.FillNumber is not null || column.FillCategory is not null;

    /// <summary>The number of features that encode the column.</summary>
    public int Width { get; } = column.Width;

    /// <summary>The index of the level that replaces a missing value; -1 for none.</summary>
    public int FillRank { get; } = column.FillCategory is { } fill ? column.Categories.Index().First(category => category.Item == fill).Index : -1;

    /// <summary>The index of the level for values that the schema does not list; -1 for none.</summary>
    public int OtherRank { get; } = column.OtherCategory is { } other ? column.Categories.ToList().IndexOf(other) : -1;

    /// <summary>Reads a cell of any kind: <see cref="Rank"/> for categories, <see cref="Read"/> for numbers and dates.</summary>
    public int Decode(ReadOnlySpan<char> cell, out double number)
    {
        number = 0;
        return column.HasCategories ? Rank(cell) : Read(cell, out number);
    }

    /// <summary>Reads the column's cell of a row, without parsing it if the row holds a number.</summary>
    public int Decode(CellRows row, out double number)
    {
        if (column.Kind != ColumnKind.Number || !(row.TryGetNumber(place, out number) || TryReadPlain(row, out number)))
        {
            return Decode(row[place], out number);
        }

        return double.IsFinite(number) && !cells.IsMissing(number, _openDecimal) ? 0 : Missing;
    }

    /// <summary>Parses a number or date without scaling it.</summary>
    /// <param name="number">Receives the parsed number or, for a date, the days since 1970.</param>
    /// <returns>0, <see cref="Missing"/> or <see cref="Unknown"/>.</returns>
    public int Read(ReadOnlySpan<char> cell, out double number)
    {
        if (reading.Periods is { } unit && PeriodText.Read(cell.ToString(), unit) is { } start && !cells.IsMissing(cell))
        {
            number = (start - DateTime.UnixEpoch).TotalDays;
            return 0;
        }

        NumberSigns signs = NumberSigns.None;
        DateSigns dates = DateSigns.None;
        cell = column.IsLocalTime ? DateText.RemoveOffset(cell) : cell;
        bool isRead = column.Kind == ColumnKind.Date
            ? DateText.TryRead(cell, reading.OpenDates, out number, ref dates)
            : NumberText.TryRead(UnitText.Without(cell, _unit), _openDecimal, out number, ref signs);
        if (!isRead && column.Kind == ColumnKind.Number && options.SpelledNumber(cell, column.Name) is { } meant)
        {
            return Read(meant, out number);
        }

        if (!isRead && TryReadDuration(cell, out number))
        {
            return 0;
        }

        if (!isRead && Serials is { } serials && (column.Kind == ColumnKind.Date
            ? NumberText.TryRead(cell, _openDecimal, out number, ref signs) : DateText.TryRead(cell, reading.OpenDates, out number, ref dates)))
        {
            // An Excel formula that refers to an empty cell gives the serial number 0, so treat that date as missing.
            bool isNone = column.Kind == ColumnKind.Date && (cells.IsMissing(number, _openDecimal) || (number == 0 && serials.Offset != 0));
            number += serials.Offset;
            return isNone ? Missing : 0;
        }

        bool isDate = column.Kind == ColumnKind.Date;
        if (isRead)
        {
            return (isDate ? cells.IsMissing(cell) : cells.IsMissing(number, _openDecimal)) ? Missing : 0;
        }

        return (isDate ? cells.IsMissingDate(cell) : cells.IsMissingNumber(cell)) ? Missing : Unknown;
    }

    /// <summary>
    /// Scales a number for the model. The number is first rounded to float32, as it is when the run's statistics are computed.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public float Scale(double number) => (float)Math.Clamp(((float)number - _mean) / _deviation, -_limit, _limit);

    /// <summary>Returns the index of a cell's level, <see cref="Missing"/> or <see cref="Unknown"/>.</summary>
    public int Rank(ReadOnlySpan<char> cell)
    {
        cell = IsTicked ? Ticks.Word(cell) : cell;
        Dictionary<string, int>.AlternateLookup<ReadOnlySpan<char>> ranks = _ranks.GetAlternateLookup<ReadOnlySpan<char>>();
        if (!ranks.TryGetValue(cell, out int rank))
        {
            rank = Find(cell.ToString());
            if (_ranks.Count < 2 * ColumnScan.CountedMax)
            {
                ranks[cell] = rank;
            }
        }

        return rank;
    }

    /// <summary>Reads a number that needs none of the rules in <see cref="Read"/>, which is several times faster.</summary>
    private bool TryReadPlain(CellRows row, out double number)
    {
        number = double.NaN;
        NumberSigns signs = NumberSigns.None;
        if (_unit is null && reading.Periods is null)
        {
            row.ReadPlain([place], new Span<double>(ref number), new Span<NumberSigns>(ref signs));
        }

        return !double.IsNaN(number) && signs != (_openDecimal == '.' ? NumberSigns.CommaIsOpen : NumberSigns.PointIsOpen);
    }

    /// <summary>
    /// Parses a duration. pandas writes "3 days" if all durations are whole days, which parses as a number with a unit, and "3
    /// days 00:00:00" otherwise.
    /// </summary>
    private bool TryReadDuration(ReadOnlySpan<char> cell, out double days)
    {
        DateSigns signs = DateSigns.None;
        bool isWhole = DateText.TryReadDays(cell, out int whole);
        days = whole;
        NumberSigns marks = NumberSigns.None;

        // The schemas of earlier releases describe a database's intervals as dates.
        return column.Kind == ColumnKind.Date
            ? isWhole || (reading.Unit == "days" && NumberText.TryRead(cell, _openDecimal, out days, ref marks))
            : column.Unit == "days"
                && (cell.Contains(" day", StringComparison.Ordinal) || (cell.Contains(':') && !cell.ContainsAny(" T")))
                && DateText.TryRead(cell, reading.OpenDates, out days, ref signs);
    }

    private int Find(string cell)
    {
        NumberSigns signs = NumberSigns.None;
        if ((cells.IsMissing(cell) && (cells.IsStated(cell) || !column.Categories.Contains(cell)))
            || (cells.HaveNumbers && NumberText.TryRead(cell, _openDecimal, out double number, ref signs)
                && cells.IsMissing(number, _openDecimal)))
        {
            return Missing;
        }

        string key = CategoryKey.Of(options.SpelledValue(cell, column.Name));
        _levels ??= column.Categories.Select(CategoryKey.Of).Index().DistinctBy(level => level.Item)
            .ToDictionary(level => level.Item, level => level.Index, StringComparer.Ordinal);
        if (_levels.TryGetValue(key, out int listed))
        {
            return listed;
        }

        bool? meant = column.Kind == ColumnKind.YesNo ? Wording.YesOrNo(key) : null;
        for (int i = 0; meant is not null && i < column.Categories.Count; i++)
        {
            if (Wording.YesOrNo(column.Categories[i]) == meant)
            {
                return i;
            }
        }

        return cells.IsMissingNumber(cell) ? Missing : Unknown;
    }
}
