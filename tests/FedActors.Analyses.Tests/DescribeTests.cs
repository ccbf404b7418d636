using System.Text.Json;
using FedActors.Analyses.StatisticalMethods.Describe;

namespace FedActors.Analyses.Tests;

public sealed class DescribeTests
{
    [Theory]
    [InlineData("disease", "by_group", false)]
    [InlineData("site", "by_site", false)]
    [InlineData("site", "by_site", true)]
    public void The_heart_table_equals_that_of_R(string by, string groups, bool isRedivided)
    {
        JsonElement expected = Cohort.ReferenceResults.GetProperty("tables").GetProperty("heart");
        string[] columns =
            [.. expected.GetProperty("recipe").GetProperty("columns").EnumerateArray().Select(column => $"{column}")];
        AnalysisSettings settings = Settings(by, columns);
        Cohort cohort = Cohort.Of(
            Cohort.Read("heart.csv"), new DescribeMethod().Needs(settings), isRedivided ? (_, row) => $"{row % 7}" : null);

        AnalysisResult result = cohort.Permitting(SitePermissions.FiguresBySite).Run(new DescribeMethod(), settings);

        Assert.Equal(columns.Length * (1 + expected.GetProperty(groups).GetPropertyCount()), result.Summaries!.Count);
        foreach (ColumnSummary found in result.Summaries)
        {
            JsonElement group = found.Group is null ? expected.GetProperty("all")
                : expected.GetProperty(groups).GetProperty(found.Group);
            JsonElement column = group.GetProperty(found.Column);
            Assert.Equal([group.GetProperty("n").GetInt64(), column.GetProperty("missing").GetInt64()],
                (long?[])[found.Rows, found.Missing]);
            if (column.TryGetProperty("counts", out JsonElement counts))
            {
                Assert.Equal(counts.Deserialize<Dictionary<string, long?>>(), found.Counts);
                continue;
            }

            JsonElement[] figures =
                [column.GetProperty("mean"), column.GetProperty("sd"), .. column.GetProperty("quartiles").EnumerateArray()];
            Assert.All(figures.Zip(FiguresOf(found)), pair => Assert.Equal(pair.First.GetDouble(), pair.Second!.Value, 1e-9));
        }
    }

    [Theory]
    [InlineData(0, 1, 17)]
    [InlineData(0, 1, 0)]
    [InlineData(1e9, 1e-3, 17)]
    [InlineData(-3e-9, 1e-12, 17)]
    [InlineData(5e20, 1e19, 2)]
    [InlineData(0.1, 0, 1)]
    public void Quartiles_from_counts_are_those_of_the_sorted_values_at_any_scale(double centre, double spread, int decimals)
    {
        var random = new Random(7);
        double[] values = [.. Enumerable.Range(0, 120).Select(_ => Math.Tan(3 * (random.NextDouble() - 0.5)))
            .Select(value => centre + (spread * (decimals > 15 ? value : Math.Round(value, decimals))))];

        ColumnSummary found = Assert.Single(Run(SmallTrial.Rows(("x", i => values[i])), null, 1, false, "x").Summaries!);

        Array.Sort(values);
        double Between(int rank, double share) =>
            values[rank] == values[rank + 1] ? values[rank] : ((1 - share) * values[rank]) + (share * values[rank + 1]);
        Assert.Equal([Between(29, 0.75), Between(59, 0.5), Between(89, 0.25)], FiguresOf(found)[2..]);
        double mean = values.Average(value => value - centre), squares = values.Sum(value => Math.Pow(value - centre - mean, 2));
        Assert.Equal(Math.Sqrt(squares / 119), found.StandardDeviation!.Value, (1e-6 * spread) + (1e-15 * Math.Abs(centre)));
    }

    [Fact]
    public void The_table_has_a_column_for_each_group_and_for_rows_without_one()
    {
        var rows = SmallTrial.Rows(("arm", i => i < 20 ? "" : i % 2 == 0 ? "new" : "old"), ("x", i => i < 20 ? "" : i));

        ResultTable table = Run(rows, "arm", 1, false, "x", "event", "site").Tables![0];

        Assert.Equal(["", "All", "arm: new", "arm: old", "arm: (missing)"], table.Header);
        Assert.Equal(
            [
                "Rows|120|50|50|20",
                "x, mean (SD)|69.5 (29.0)|69.0 (29.2)|70.0 (29.2)|-",
                "  median [Q1, Q3]|69.5 [44.8, 94.2]|69.0 [44.5, 93.5]|70.0 [45.5, 94.5]|-",
                "  missing|20 (16.7%)|0 (0.0%)|0 (0.0%)|20 (100.0%)",
                "event = 1, n (%)|64 (53.3%)|27 (54.0%)|26 (52.0%)|11 (55.0%)",
                "site, n (%)||||",
            ],
            table.Rows.Take(6).Select(row => string.Join('|', row)));
    }

    [Theory]
    [InlineData("arm", true)]
    [InlineData("arm", false)]
    [InlineData("site", true)]
    [InlineData("site", false)]
    public void No_small_count_is_published_or_follows_from_a_total(string by, bool isMasked)
    {
        for (int seed = 0; seed < 20; seed++)
        {
            var random = new Random(seed);
            var rows = SmallTrial.Rows(
                ("kind", _ => (int)(5 * Math.Pow(random.NextDouble(), 3)) is var level && level == 4 ? "" : $"k{level}"));

            long?[][] table = CountsOf(Run(rows, by, 5, isMasked, "kind")), truth = CountsOf(Run(rows, by, 1, isMasked, "kind"));

            Assert.All(table.Zip(truth).SelectMany(line => line.First.Zip(line.Second)), cell => Assert.True(
                cell.First is null || (cell.First == cell.Second && cell.First is 0 or >= 5)));
            foreach (long?[] line in table.Concat(table[0].Select((_, at) => table.Select(group => group[at]).ToArray())))
            {
                Assert.NotEqual(1, line.Count(count => count is null));
                Assert.False(line[0] - line[1..].Sum() is > 0 and < 5);
            }
        }
    }

    [Theory]
    [InlineData("arm")]
    [InlineData("site")]
    public void A_mean_that_one_value_dominates_is_withheld_with_those_that_would_restore_it(string by)
    {
        AnalysisResult result = Run(SmallTrial.Rows(("x", i => i == 0 ? 1e6 : i)), by, 5, true, "x");

        Assert.Equal([null, null], result.Summaries!.Take(2).Select(summary => summary.Mean));
        Assert.All(result.Summaries!, summary => Assert.NotNull(summary.Median));
    }

    [Fact]
    public void A_site_with_few_values_withholds_its_figures_and_another_site_covers_them()
    {
        AnalysisResult result = Run(SmallTrial.Rows(("x", i => i % 3 == 0 && i > 6 ? "" : i)), "site", 5, true, "x");

        Assert.Equal([true, false, false, true], result.Summaries!.Select(summary => summary.Mean is not null));
        Assert.Equal([true, false, true, true], result.Summaries!.Select(summary => summary.Median is not null));
    }

    [Fact]
    public void Quartiles_need_enough_rows_beyond_them_and_masks()
    {
        var rows = SmallTrial.Rows(("x", i => i < 16 ? i : ""));

        Assert.Equal([null, 7.5, null], FiguresOf(Run(rows, null, 5, true, "x").Summaries![0])[2..]);
        Assert.Equal([7.5, null], FiguresOf(Run(rows, null, 5, false, "x").Summaries![0]).Where((_, at) => at is 0 or 3));
    }

    [Fact]
    public void Sites_that_allow_no_figures_of_their_own_count_only_in_the_total()
    {
        AnalysisSettings settings = Settings("site", ["age"]);

        AnalysisResult result = Cohort.Of(SmallTrial.Rows(), new DescribeMethod().Needs(settings), null, 5, true)
            .Run(new DescribeMethod(), settings);

        Assert.Equal(["Rows", "120", "*", "*", "*"], result.Tables![0].Rows[0]);
        Assert.Equal([5, 0, 0, 0], result.Summaries!.Select(summary => FiguresOf(summary).Count(figure => figure is not null)));
    }

    [Fact]
    public void A_measurement_forms_no_groups()
    {
        var age = new StudyColumn("age", [.. Enumerable.Range(40, 21).Select(years => $"{years}")]) { HoldsNumbers = true };

        var error =
            Assert.Throws<AnalysisException>(() => new DescribeMethod().Create(Settings("age", []), new Study([age], [])));

        Assert.Equal("by", error.Setting);
    }

    private static double?[] FiguresOf(ColumnSummary own) =>
        [own.Mean, own.StandardDeviation, own.LowerQuartile, own.Median, own.UpperQuartile];

    private static long?[][] CountsOf(AnalysisResult result) =>
        [.. result.Summaries!.Select(long?[] (summary) => [summary.Rows, summary.Missing, .. summary.Counts!.Values])];

    private static AnalysisSettings Settings(string? by, string[] columns) =>
        Cohort.Settings([.. columns.Select(column => ("columns", column)), .. by is null ? [] : new[] { ("by", by) }]);

    private static AnalysisResult Run(
        List<Dictionary<string, string>> rows, string? by, int cellMin, bool isMasked, params string[] columns) =>
        Cohort.Of(rows, new DescribeMethod().Needs(Settings(by, columns)), null, cellMin, isMasked)
            .Permitting(SitePermissions.FiguresBySite).Run(new DescribeMethod(), Settings(by, columns));
}
