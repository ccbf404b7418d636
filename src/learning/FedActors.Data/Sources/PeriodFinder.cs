namespace FedActors.Data.Sources;

/// <summary>Decides whether a forecast's time column names weeks, months or other periods.</summary>
/// <param name="stated">The unit of the horizon, or of a model's steps. It decides between readings that fit equally.</param>
internal sealed class PeriodFinder(string source, string column, TimeKind stated)
{
    private const int NameLengthMax = 15;

    public static string Name(TimeKind unit) => unit.ToString().ToLowerInvariant();

    /// <summary>Returns the unit that spaces the most cells evenly, or null if most cells name no period.</summary>
    /// <exception cref="DataRequestException">The cells could mean two things.</exception>
    public TimeKind? Find(IEnumerable<string> cells)
    {
        string[] all = [.. cells.Where(cell => cell is not "").Distinct()];
        string[] names = Array.FindAll(all, cell => cell.Length <= NameLengthMax);
        TimeKind[] units = [.. PeriodText.Units
            .Select(unit => (Unit: unit, Days: names.Select(name => PeriodText.Read(name, unit)).OfType<DateTime>().ToArray()))
            .Where(each => each.Days is not [] && 2 * each.Days.Length >= all.Length)
            .GroupBy(each => (CountEvenSteps(each.Days, each.Unit), each.Days.Length), each => each.Unit)
            .MaxBy(same => same.Key) ?? Enumerable.Empty<TimeKind>()];
        if (units.Contains(stated))
        {
            return stated;
        }

        if (units.Contains(TimeKind.Month) && stated is TimeKind.Quarter or TimeKind.Year)
        {
            return TimeKind.Month;
        }

        return units switch
        {
            [] => null,
            [TimeKind.Month] when names.Any(PeriodText.HasShortYear) => throw Ask(names[0], [TimeKind.Day, TimeKind.Month]),
            [var only] => only,
            _ => throw Ask(names[0], units),
        };
    }

    private static int CountEvenSteps(DateTime[] days, TimeKind unit)
    {
        long Place(DateTime day) => unit is TimeKind.Day or TimeKind.Week ? day.Ticks : (12 * day.Year) + day.Month;
        long[] places = [.. days.Select(Place).Distinct().Order()];
        return places.Zip(places.Skip(1)).CountBy(pair => pair.Second - pair.First).Max(same => (int?)same.Value) ?? 0;
    }

    private DataRequestException Ask(string example, TimeKind[] units)
    {
        string question = $"could be {string.Join(" or ", units.Select(unit => $"{Name(unit)}s"))}. State model.horizon in their "
            + "unit, as in 4w, 3mo, 2q or 1y, or write them as dates.";
        return new(source, $"the times in \"{column}\", such as {example}, {question}", $"the times in \"{column}\" {question}");
    }
}
