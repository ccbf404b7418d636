using static FedActors.Data.Values.TimePart;

namespace FedActors.Data.Values;

/// <summary>Recognises the part of a time that each of several columns holds.</summary>
/// <param name="texts">The different rows, as <see cref="TimeFormat"/> reads them.</param>
/// <param name="stated">The unit of the horizon, or of a model's steps. It decides between readings that fit equally.</param>
internal sealed class TimePartFinder(string[] texts, DateOrder order, TimeKind? stated)
{
    /// <summary>The parts that make a time, from the largest to the smallest.</summary>
    public static IReadOnlyList<TimePart[]> Layouts { get; } =
    [
        [Year, Quarter], [Year, Month], [Year, IsoWeek], [Year, AmericanWeek], [Year, Month, Day],
        .. from day in new TimePart[][] { [Date], [Year, Month, Day] }
           from clock in new TimePart[][] { [Clock], [Hour], [Hour, Minute], [Hour, Minute, Second] }
           select (TimePart[])[.. day, .. clock],
    ];

    /// <summary>Returns each way to give every part of a layout a column of its own.</summary>
    public static IEnumerable<int[]> Assign(TimePart[] layout, int columns, Func<int, TimePart, bool> fits) => layout.Aggregate(
        (IEnumerable<int[]>)[[]],
        (ways, part) =>
            from way in ways
            from column in Enumerable.Range(0, columns)
            where !way.Contains(column) && fits(column, part)
            select (int[])[.. way, column]);

    /// <summary>Returns the best reading; none if the columns make no time, and several if they could mean several.</summary>
    public TimeFormat[] Find()
    {
        TimeFormat[] best = [.. ListFormats().GroupBy(Measure).Where(same => 2 * same.Key.Valid >= texts.Length)
            .MaxBy(same => same.Key) ?? Enumerable.Empty<TimeFormat>()];

        // American weeks need evidence, which only a week 53 gives.
        bool mayBeIso = best.Any(each => each.Parts.Contains(IsoWeek));
        best = Array.FindAll(best, each => !(mayBeIso && each.Parts.Contains(AmericanWeek)));
        TimeKind? meant = stated is TimeKind.Quarter or TimeKind.Year && best.All(each => each.Unit != stated)
            ? TimeKind.Month
            : stated;
        return Array.FindAll(best, each => meant is not null && each.Unit == meant) is [var only] ? [only] : best;
    }

    /// <summary>Other orders count only if the columns cannot be from the largest part to the smallest.</summary>
    private IEnumerable<TimeFormat> ListFormats()
    {
        string[][] rows = Array.ConvertAll(texts, text => text.Split(TimeFormat.Separator));
        int count = rows.Min(row => row.Length);
        HashSet<(int, TimePart)> fitting = [..
            from column in Enumerable.Range(0, count)
            let cells = rows.CountBy(row => row[column]).ToArray()
            from part in Layouts.SelectMany(layout => layout).Distinct()
            let read = cells.Where(cell => TimePartText.Read(cell.Key, part, order) is not null)
            where 2 * read.Sum(cell => cell.Value) >= rows.Length
            select (column, part)];
        ILookup<bool, TimePart[]> byOrder = (
            from layout in Layouts.Where(layout => layout.Length == count)
            from columns in Assign(layout, count, (column, part) => fitting.Contains((column, part)))
            select (Layout: layout, Parts: layout.Zip(columns).OrderBy(each => each.Second).Select(each => each.First).ToArray()))
            .ToLookup(each => each.Parts.SequenceEqual(each.Layout), each => each.Parts);
        return byOrder[byOrder.Contains(true)].Select(parts => new TimeFormat(parts, order));
    }

    /// <summary>Months fill their years, but read as weeks they would leave three quarters empty.</summary>
    private (double Filled, int Valid) Measure(TimeFormat format)
    {
        DateTime[] times = [.. texts.Select(format.Read).OfType<DateTime>()];
        double? days = format.Unit switch
        {
            TimeKind.Week => 7,
            TimeKind.Month => 365.25 / 12,
            TimeKind.Quarter => 365.25 / 4,
            _ => null,
        };
        return days is { } length && times is not []
            ? (times.Distinct().Count() / (1 + Math.Round((times.Max() - times.Min()).TotalDays / length)), times.Length)
            : (1, times.Length);
    }
}
