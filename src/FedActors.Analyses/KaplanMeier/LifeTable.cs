namespace FedActors.Analyses.KaplanMeier;

/// <summary>One group's numbers of events and censored rows in each non-empty interval of the time grid.</summary>
internal sealed record LifeTable(int[] Intervals, long[] Events, long[] Censored)
{
    [JsonIgnore]
    public long Rows => Events.Sum() + Censored.Sum();

    /// <param name="events">One count for each interval of the grid.</param>
    public static LifeTable Of(long[] events, long[] censored)
    {
        int[] occupied = [.. Enumerable.Range(0, events.Length).Where(at => events[at] + censored[at] > 0)];
        return new LifeTable(occupied, [.. occupied.Select(at => events[at])], [.. occupied.Select(at => censored[at])]);
    }

    public static LifeTable Of(IEnumerable<(int Interval, bool IsEvent)> rows)
    {
        var cells = rows.GroupBy(row => row.Interval, row => row.IsEvent).OrderBy(cell => cell.Key).ToList();
        return new LifeTable([.. cells.Select(cell => cell.Key)],
            [.. cells.Select(cell => cell.LongCount(isEvent => isEvent))],
            [.. cells.Select(cell => cell.LongCount(isEvent => !isEvent))]);
    }
}
