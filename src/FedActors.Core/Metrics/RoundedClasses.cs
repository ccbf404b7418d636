namespace FedActors.Core.Metrics;

/// <summary>
/// With three or more classes, some cell of the confusion matrix is nearly always small, so the matrix is withheld. Each class's
/// misses and false alarms can still be published as the nearest multiples of the threshold.
/// </summary>
internal static class RoundedClasses
{
    /// <summary>Returns null if the rounded counts and the accuracy together show that a margin or a cell is small.</summary>
    /// <param name="exact">Three or more classes, none of which has a small number of examples.</param>
    public static ClassMetrics[]? Publish(IReadOnlyList<ClassMetrics> exact, int cellMin)
    {
        long Round(long count) => (count + (cellMin / 2)) / cellMin * cellMin;
        Bounds Bound(long count) => new(Math.Max(0, Round(count) - (cellMin / 2)), Round(count) + ((cellMin - 1) / 2));
        long errors = exact.Sum(one => one.Examples - one.Found);
        Bounds[] alarms = [.. exact.Select(one => Bound(one.Predicted - one.Found))];
        Bounds[] misses = [.. exact.Select(one => Bound(one.Examples - one.Found).Below(one.Examples))];

        // No error is both a miss and a false alarm of the same class.
        Bounds[] Narrow(Bounds[] own, Bounds[] others) =>
            AddUpTo(errors, [.. own.Zip(others, (a, b) => a.Below(errors - b.Least))]);
        (misses, alarms) = (Narrow(misses, alarms), Narrow(alarms, misses));
        IEnumerable<Bounds> found =
            exact.Zip(misses, (one, miss) => new Bounds(one.Examples - miss.Most, one.Examples - miss.Least));
        IEnumerable<Bounds> known = misses.Concat(alarms).Concat(found).Concat(ListCells(misses, alarms, errors));
        if (known.Any(count => count.Least > 0 && count.Most < cellMin))
        {
            return null;
        }

        return [.. exact.Select(one =>
        {
            long hits = Math.Max(0, one.Examples - Round(one.Examples - one.Found));
            return one with { Found = hits, Predicted = hits + Round(one.Predicted - one.Found), Auc = null };
        })];
    }

    /// <summary>Bounds each cell beside the diagonal of the confusion matrix by its margins.</summary>
    private static IEnumerable<Bounds> ListCells(Bounds[] misses, Bounds[] alarms, long errors)
    {
        (long mostMisses, long mostAlarms) = (misses.Sum(count => count.Most), alarms.Sum(count => count.Most));

        // A cell lies outside the row and the column of every other class. The three busiest include one such class.
        long CountBusy(int at) => misses[at].Least + alarms[at].Least;
        int[] busiest = [.. Enumerable.Range(0, misses.Length).OrderByDescending(CountBusy).Take(3)];
        return
            from truth in Enumerable.Range(0, misses.Length)
            from guess in Enumerable.Range(0, misses.Length)
            where truth != guess
            let byRow = misses[truth].Least - (mostAlarms - alarms[truth].Most - alarms[guess].Most)
            let byColumn = alarms[guess].Least - (mostMisses - misses[truth].Most - misses[guess].Most)
            let outside = errors - CountBusy(busiest.First(other => other != truth && other != guess))
            select new Bounds(Math.Max(byRow, byColumn), Math.Min(misses[truth].Most, alarms[guess].Most)).Below(outside);
    }

    private static Bounds[] AddUpTo(long total, Bounds[] counts)
    {
        (long least, long most) = (counts.Sum(count => count.Least), counts.Sum(count => count.Most));
        return Array.ConvertAll(counts, count =>
            new Bounds(Math.Max(count.Least, total - (most - count.Most)), Math.Min(count.Most, total - (least - count.Least))));
    }

    private readonly record struct Bounds(long Least, long Most)
    {
        public Bounds Below(long limit) => new(Least, Math.Min(Most, limit));
    }
}
