namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

/// <summary>One group's numbers of events and censored rows in each non-empty interval of the time grid.</summary>
internal sealed record LifeTable(int[] Intervals, long[] Events, long[] Censored)
{
    [JsonIgnore]
    public long Rows => Events.Sum() + Censored.Sum();

    /// <summary>The rows that begin to be at risk after each interval; null if all are at risk from time 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long[]? Entered { get; init; }

    /// <summary>The events of each cause; null unless events compete.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long[][]? ByCause { get; init; }

    /// <summary>The number of rows at risk in the first interval.</summary>
    [JsonIgnore]
    public long First => Entered is null ? Rows : 0;

    /// <summary>Returns the fall in the number at risk after an interval.</summary>
    public long Leaving(int at) => Events[at] + Censored[at] - (Entered?[at] ?? 0);

    /// <param name="causes">For each cause, one count for each interval of the grid.</param>
    public static LifeTable Of(long[][] causes, long[] censored, long[]? entered)
    {
        long[] events = [.. censored.Select((_, at) => causes.Sum(cause => cause[at]))];
        int[] occupied = [.. Enumerable.Range(0, events.Length).Where(at => events[at] + censored[at] + (entered?[at] ?? 0) > 0)];
        long[] Taken(long[] counts) => Array.ConvertAll(occupied, at => counts[at]);
        return new LifeTable(occupied, Taken(events), Taken(censored))
        {
            Entered = entered is null ? null : Taken(entered), ByCause = causes.Length > 1 ? [.. causes.Select(Taken)] : null,
        };
    }

    public static LifeTable Of(IEnumerable<(int Interval, bool IsEvent)> rows)
    {
        var cells = rows.GroupBy(row => row.Interval, row => row.IsEvent).OrderBy(cell => cell.Key).ToList();
        return new LifeTable([.. cells.Select(cell => cell.Key)],
            [.. cells.Select(cell => cell.LongCount(isEvent => isEvent))],
            [.. cells.Select(cell => cell.LongCount(isEvent => !isEvent))]);
    }
}
