using FedActors.Core.Metrics;

namespace FedActors.Core.Tests.Metrics;

public sealed class ScoreDisclosureTests
{
    private const int CellMin = 5;

    [Fact]
    public void No_released_count_is_small_nor_is_a_margin_or_a_difference_between_matrix_and_histogram()
    {
        var seen = new HashSet<ScoreDetail?>();
        for (int seed = 0; seed < 400; seed++)
        {
            var random = new Random(seed);
            int cellMin = random.Next(2, 11);
            CentreReport exact = Report(Draw(random, random.Next(2, 5), random.Next(1, 400), 4 * random.NextDouble(), 0.05 + random.NextDouble()));
            CentreReport limited = ScoreDisclosure.Limit(exact, cellMin);

            seen.Add(limited.Scores?.Detail);
            Assert.Null(limited.Validate());
            Assert.Equal(limited.Scores?.Sums, ScoreDisclosure.Limit(limited, cellMin).Scores?.Sums);
            if (limited.Scores?.Open() is { } counts)
            {
                Assert.Equal(exact.Rows, counts.Examples);
                Assert.DoesNotContain(CountsIn(counts), count => count != 0 && Math.Abs(count) < cellMin);
            }
        }

        Assert.Superset(new HashSet<ScoreDetail?> { null, ScoreDetail.Merged, ScoreDetail.Histograms }, seen);
    }

    [Fact]
    public void A_withheld_matrix_is_not_the_only_one_that_fits_the_histograms_and_the_accuracy()
    {
        int withheld = 0;
        for (int seed = 0; seed < 400; seed++)
        {
            var random = new Random(seed);
            CentreReport limited = ScoreDisclosure.Limit(Report(Draw(random, 2, random.Next(10, 120), 5 * random.NextDouble(), 0.5)), CellMin);
            if (limited.Scores is not { Detail: ScoreDetail.Histograms } scores)
            {
                continue;
            }

            withheld++;
            ScoreCounts counts = scores.Open()!;
            long[] ill = counts.HistogramOf(0, isOfClass: true).ToArray(), well = counts.HistogramOf(0, isOfClass: false).ToArray();
            long wrong = (long)Math.Round((1 - limited.Accuracy!.Value) * counts.Examples);
            int matrices = RowsBelowHalf(ill).Sum(missed => RowsBelowHalf(well).Count(cleared => missed + well.Sum() - cleared == wrong));
            Assert.True(matrices > 1, $"seed {seed}");
        }

        Assert.True(withheld > 100);
    }

    [Theory]
    [InlineData(2, 100, 0.4, 0.01)]
    [InlineData(2, 1000, 0.05, 0.002)]
    [InlineData(4, 300, 1, 0.005)]
    public void The_area_under_the_curve_stays_close_and_what_else_is_shown_is_exact(int classes, int rows, double rarity, double tolerance)
    {
        for (int seed = 0; seed < 40; seed++)
        {
            ScoreCounts counts = Draw(new Random(seed), classes, rows, skill: 1.5, rarity);
            ModelMetrics exact = ModelMetrics.Of(counts), shown = ReportPool.MetricsOf(ScoreDisclosure.Limit(Report(counts), CellMin))!;

            Assert.True(shown.IsApproximate);
            Assert.Equal(exact.Auc!.Value, shown.Auc!.Value, tolerance);
            Assert.Equal(exact.Accuracy!.Value, shown.Accuracy!.Value, 1e-12);
            Assert.Equal((exact.F1, exact.RarestClassExamples), (shown.F1 ?? exact.F1, shown.RarestClassExamples));
        }
    }

    [Fact]
    public void Too_few_rows_or_an_unknown_number_leave_nothing_and_a_threshold_of_one_changes_nothing()
    {
        ScoreCounts values = ScoreCounts.ForValues();
        Enumerable.Range(0, 4).ToList().ForEach(row => values.Add([row], [1]));
        CentreReport few = new(3, Loss: 2, PersonalLoss: 1) { Rows = 4, Scores = PackedScores.Of(values) };

        Assert.Equal(new CentreReport(3), ScoreDisclosure.Limit(few, CellMin));
        Assert.Equal(new CentreReport(3), ScoreDisclosure.Limit(new CentreReport(3, 0.5), CellMin));
        Assert.Null(ScoreDisclosure.Limit(values, CellMin));
        Assert.Equal(few, ScoreDisclosure.Limit(few, 4));
        CentreReport one = Report(Matrix(0, 0, 0, 1));
        Assert.Same(one, ScoreDisclosure.Limit(one, 1));
    }

    [Theory]
    [InlineData(40, 0, 2, 0, false, false)] // constant prediction: the wrong rows are the rare class
    [InlineData(40, 2, 0, 0, false, false)] // one class only: the wrong rows form one cell
    [InlineData(40, 1, 1, 2, true, false)] // a rare class
    [InlineData(40, 2, 1, 17, true, true)]
    [InlineData(40, 0, 9, 0, true, true)]
    public void The_accuracy_stays_unless_it_tells_the_class_of_a_few_rows(int cleared, int alarms, int missed, int found, bool stays, bool hasScores)
    {
        CentreReport exact = Report(Matrix(cleared, alarms, missed, found)), limited = ScoreDisclosure.Limit(exact, CellMin);

        Assert.Equal(stays ? (exact.Accuracy, exact.Loss) : (null, null), (limited.Accuracy, limited.Loss));
        Assert.Equal(hasScores, limited.Scores is not null);
    }

    [Fact]
    public void A_pool_with_one_withheld_matrix_has_the_exact_accuracy_and_no_figures_by_class()
    {
        CentreReport whole = ScoreDisclosure.Limit(Report(Matrix(30, 5, 5, 20)), CellMin);
        CentreReport withheld = ScoreDisclosure.Limit(Report(Matrix(40, 2, 1, 17)), CellMin);
        var pool = new ReportPool();
        pool.Add(whole);
        pool.Add(withheld);

        ModelMetrics both = pool.Metrics()!;
        Assert.Equal(107.0 / 120, both.Accuracy!.Value, 1e-12);
        Assert.Equal((120, null, null, true), (both.Examples, both.F1, both.Confusion, both.IsApproximate));
        pool.Remove(withheld);
        Assert.Equal([[30, 5], [5, 20]], pool.Metrics()!.Confusion);
    }

    private static IEnumerable<long> CountsIn(ScoreCounts counts)
    {
        List<long> found = [.. counts.Sums.ToArray().Where((_, at) => !counts.IsWide(at))];
        found.AddRange(Enumerable.Range(0, ScoreCounts.ConfidenceLevels).Select(at => counts.ConfidenceLevel(at)[0] - counts.ConfidenceLevel(at)[1]));
        for (int truth = 0; counts is { Classes: 2, HasConfusion: true } && truth < 2; truth++)
        {
            long rest = counts.ConfusionRow(truth)[0];
            found.AddRange(counts.HistogramOf(0, isOfClass: truth == 1).ToArray().Select(rows => rest -= rows));
        }

        return found;
    }

    /// <summary>
    /// Returns every possible count, given that groups are ordered and each has a row at or below its bin and a row at or above
    /// it.
    /// </summary>
    private static IEnumerable<long> RowsBelowHalf(long[] histogram)
    {
        long[] below = histogram[..(histogram.Length / 2)], above = histogram[(histogram.Length / 2)..];
        long least = below.Sum() - Math.Max(0, below.LastOrDefault(rows => rows > 0) - 1);
        long most = below.Sum() + Math.Max(0, above.FirstOrDefault(rows => rows > 0) - 1);
        return Enumerable.Range((int)least, (int)(most - least + 1)).Select(rows => (long)rows);
    }

    private static CentreReport Report(ScoreCounts counts) =>
        new(1, ModelMetrics.Of(counts).Accuracy, Loss: 0.5) { Rows = counts.Examples, Scores = PackedScores.Of(counts) };

    private static ScoreCounts Matrix(params int[] cells)
    {
        ScoreCounts counts = ScoreCounts.ForClasses(2);
        for (int cell = 0; cell < cells.Length; cell++)
        {
            for (int row = 0; row < cells[cell]; row++)
            {
                double ill = (cell % 2 * 0.5) + 0.05 + (0.01 * row);
                counts.Add(cell / 2, [1 - ill, ill]);
            }
        }

        return counts;
    }

    /// <param name="rarity">The frequency of each additional class relative to the first.</param>
    private static ScoreCounts Draw(Random random, int classes, int rows, double skill, double rarity)
    {
        ScoreCounts counts = ScoreCounts.ForClasses(classes);
        for (int row = 0; row < rows; row++)
        {
            int truth = random.NextDouble() * (1 + (rarity * (classes - 1))) < 1 ? 0 : random.Next(1, classes);
            double[] odds = [.. Enumerable.Range(0, classes).Select(of =>
                Math.Exp((of == truth ? skill : 0) + (3 * (random.NextDouble() - random.NextDouble()))))];
            counts.Add(truth, [.. odds.Select(each => each / odds.Sum())]);
        }

        return counts;
    }
}
