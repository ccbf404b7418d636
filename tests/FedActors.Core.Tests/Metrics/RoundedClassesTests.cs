using FedActors.Core.Metrics;

namespace FedActors.Core.Tests.Metrics;

public sealed class RoundedClassesTests
{
    private const int CellMin = 3, Size = 40, CellMax = 7;

    /// <summary>Tries every confusion matrix of three classes with few errors, and groups them by what is published.</summary>
    [Fact]
    public void No_published_counts_show_that_a_class_has_few_misses_or_false_alarms()
    {
        var published =
            from code in Enumerable.Range(0, (int)Math.Pow(CellMax, 6))
            let exact = Count([.. Enumerable.Range(0, 6).Select(cell => code / (int)Math.Pow(CellMax, cell) % CellMax)])
            let errors = exact.Sum(one => one.Examples - one.Found)
            let rounded = RoundedClasses.Publish(exact, CellMin)
            where errors < CellMax && rounded is not null
            group ListErrors(exact) by $"{errors} {string.Join(' ', ListErrors(rounded))}";

        Assert.True(published.Count() > 20);
        Assert.All(published, alike => Assert.DoesNotContain(
            Enumerable.Range(0, 6), at => alike.All(errors => Threshold.IsFew(errors[at], CellMin))));
    }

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
