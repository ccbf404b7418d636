using FedActors.Core.Metrics;

namespace FedActors.Core.Tests.Metrics;

public sealed class RoundedClassesTests
{
    private const int CellMin = 3, Size = 40, ErrorsMax = 16;

    /// <summary>Tries every confusion matrix of three classes with few errors, and groups them by what is published.</summary>
    [Fact]
    public void No_published_counts_show_that_a_margin_or_a_cell_is_small()
    {
        static IEnumerable<int[]> ListCells(int count, int sumMax) => count == 0 ? [[]]
            : Enumerable.Range(0, sumMax + 1)
                .SelectMany(cell => ListCells(count - 1, sumMax - cell), (cell, rest) => (int[])[cell, .. rest]);

        IGrouping<string, long[]>[] published =
        [
            .. from cells in ListCells(6, ErrorsMax)
               let exact = Count(cells)
               let rounded = RoundedClasses.Publish(exact, CellMin)
               where rounded is not null
               group (long[])[.. ListErrors(exact), .. cells] by $"{cells.Sum()} {string.Join(' ', ListErrors(rounded))}",
        ];

        Assert.True(published.Length > 100);
        Assert.Empty(
            from alike in published
            from at in Enumerable.Range(0, 12)
            where alike.All(counts => Threshold.IsFew(counts[at], CellMin))
            select $"{alike.Key}: {at}");
    }

    [Fact]
    public void Nothing_is_published_if_the_accuracy_fixes_the_margins_and_they_fix_a_small_cell() =>
        Assert.Null(RoundedClasses.Publish(Count([1, 7, 0, 0, 7, 6]), cellMin: 5));

    [Fact]
    public void Errors_are_rounded_to_the_nearest_multiple_of_the_threshold()
    {
        ClassMetrics[] rounded = RoundedClasses.Publish(Count([1, 7, 0, 2, 9, 3]), cellMin: 5)!;

        Assert.Equal([10, 0, 10, 10, 5, 10], ListErrors(rounded));
    }

    private static long[] ListErrors(ClassMetrics[] classes) =>
        [.. classes.Select(one => one.Examples - one.Found), .. classes.Select(one => one.Predicted - one.Found)];

    /// <param name="cells">The cells beside the diagonal, row by row.</param>
    private static ClassMetrics[] Count(int[] cells)
    {
        int[] misses = [cells[0] + cells[1], cells[2] + cells[3], cells[4] + cells[5]];
        int[] alarms = [cells[2] + cells[4], cells[0] + cells[5], cells[1] + cells[3]];
        return [.. misses.Select((missed, at) =>
            new ClassMetrics { Class = at, Examples = Size, Found = Size - missed, Predicted = Size - missed + alarms[at] })];
    }
}
