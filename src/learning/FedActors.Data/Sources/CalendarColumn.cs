namespace FedActors.Data.Sources;

/// <summary>
/// A forecast's time column as a calendar. The table's own reading remains, because a run with older nodes needs it.
/// </summary>
/// <param name="Days">Each row's time in days since 1970; null if the table reads the column so anyway.</param>
internal sealed record CalendarColumn(TimeKind Kind, double[]? Days)
{
    /// <summary>Null unless a Parquet file states the zone.</summary>
    public StatedZone? Zone { get; private init; }

    /// <summary>Returns null if the column is no calendar, such as a count of cycles.</summary>
    /// <param name="stated">The unit of the horizon.</param>
    /// <exception cref="DataRequestException">The times could mean two things, or one of them is invalid.</exception>
    public static CalendarColumn? Read(Table table, ColumnProfile column, TimeKind stated)
    {
        if (StatedZone.Find(table, column.Name) is { } zone)
        {
            return new(TimeKind.Offset, Days: null) { Zone = zone };
        }

        string[] cells = FreeText.ReadCells(table, column.Name);
        TimeKind? unit = new PeriodFinder(table.Profile.Source, column.Name, stated).Find(cells);
        if (unit is null && column.Kind == ColumnKind.Date)
        {
            return new(FindZone(cells), Days: null);
        }

        // A table takes an ISO time for text if its offset is like +0100.
        bool hasOffsets = cells.All(cell => cell is "" or [_, _, _, _, '-', ..]) && cells.Any(DateText.HasOffset);
        if ((unit is null && !hasOffsets) || column.DateDoubt is not null)
        {
            return null;
        }

        int place = table.PlaceOf(column.Name)!.Value;
        var encoder = new ColumnEncoder(place, new SchemaColumn(column.Name, ColumnKind.Date) { IsLocalTime = true },
            table.Readings[place] with { Periods = unit }, new Cells(table.Options.MissingWords), table.Options);
        double[] days = Array.ConvertAll(cells, cell => encoder.Read(cell, out double day) == 0 ? day : double.NaN);
        int invalid = Enumerable.Range(0, cells.Length)
            .FirstOrDefault(row => double.IsNaN(days[row]) && encoder.Read(cells[row], out _) == ColumnEncoder.Unknown, -1);

        // Without a unit, 2005 could count anything, and years have no season to gain.
        bool mayCount = invalid >= 0 || cells.All(cell => cell.Length <= 4);
        if (stated == TimeKind.Number && column.Kind == ColumnKind.Number && mayCount)
        {
            return null;
        }

        if (invalid < 0)
        {
            return new(unit ?? TimeKind.Offset, days);
        }

        string flaw = $"is no valid {DescribeUnit(unit)}. Correct it, or state how the times are written in data.time-format.";
        string[] answers = [.. FormatSuggestions.List([.. cells.Where(cell => cell is not "")]).Select(TimeAdvice.WriteFormat)];
        string problem = $"{new FoundCell(table.Lines[invalid], cells[invalid])} in \"{column.Name}\" {flaw}";
        throw new DataRequestException(
            table.Profile.Source, $"{problem} {TimeAdvice.Offer(answers)}".TrimEnd(), $"a time in \"{column.Name}\" {flaw}")
        {
            Answers = answers,
        };
    }

    /// <summary>Returns how dates and times state their zone.</summary>
    public static TimeKind FindZone(string[] cells)
    {
        if (cells.Any(DateText.HasOffset))
        {
            return TimeKind.Offset;
        }

        return cells.Any(cell => cell is [.., 'Z'] or [.., 'U', 'T', 'C'] or [.., 'G', 'M', 'T']) ? TimeKind.Utc : TimeKind.Clock;
    }

    private static string DescribeUnit(TimeKind? unit) => unit switch
    {
        null => "time",
        TimeKind.Week => "week of ISO 8601",
        _ => PeriodFinder.Name(unit.Value),
    };
}
