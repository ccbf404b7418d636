using FedActors.Analyses.Features;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Core.Findings;
using FedActors.Learning.Predictions;
using static FedActors.Federation.Tests.Contests.MadeUpSeries;
using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

public sealed class ForecastOriginTests
{
    private const string Linear = "data { regression = true, time-column = time }, model.candidates = [linear]";

    private static readonly ContestTrial Stocks = new($"{Linear}, model.horizon = 12d", AtSites(site => ToDays(Walk(site, 200))));
    private static readonly ContestTrial Shops = new($"{Linear}, model.horizon = 12mo", AtSites(site => ToMonths(Sell(site, 48))));
    private static readonly Lazy<ContestTrial.Trained> OfStocks = new(Stocks.Run), OfShops = new(Shops.Run);

    [Fact]
    public void The_first_step_follows_the_latest_row()
    {
        double[] stock = Walk(site: 9, 100);
        double Tomorrow(double rise) => OfStocks.Value.Predict(ToDays([.. stock, stock[^1] + rise]))[^12].Scores[0];

        Assert.InRange(Tomorrow(10) - Tomorrow(-10), 15, 25);
    }

    [Fact]
    public void Each_step_is_scored_beside_a_baseline_with_the_same_origin()
    {
        IReadOnlyList<StepError> steps = OfStocks.Value.Result.Training!.Steps!;

        Assert.Equal(Enumerable.Range(1, 12), steps.Select(step => step.First));
        foreach (StepError step in steps)
        {
            IEnumerable<double> Read(int back) =>
                Stocks.Tables.SelectMany(table => ReadLabels(table)[..^back].TakeLast((int)step.Rows / 3));
            Assert.Equal(Rmse(Read(0), Read(step.First)), step.LastValue, tolerance: 1e-6);
            Assert.InRange(step.Model / step.LastValue, 0.8, 1.2);
        }
    }

    [Fact]
    public void The_last_value_wins_on_long_random_walks_and_the_run_says_so()
    {
        ContestTrial.Trained trained =
            new ContestTrial($"{Linear}, model.horizon = 60d", AtSites(site => ToDays(Walk(site, 4000)))).Run();
        double[] stock = Walk(site: 9, 100);

        Assert.Equal(CandidateKind.LastValue, trained.Contest.Winner.Kind);
        Assert.All(trained.Predict(ToDays(stock))[^12..], row => Assert.Equal(stock[^1], row.Scores[0]));
        Assert.Contains(trained.Summary.Findings!, finding => finding is Finding.BaselineUnbeaten);
    }

    [Fact]
    public void A_shop_with_half_a_year_borrows_the_others_season()
    {
        double[] sales = Sell(site: 5, 18);

        Prediction[] forecast = OfShops.Value.Predict(ToMonths(sales[..6]))[^12..];

        Assert.InRange(Rmse(forecast.Select(row => row.Scores[0]), sales[6..]) / sales.Average(), 0, 0.1);
    }

    [Fact]
    public void A_shop_with_another_season_keeps_its_own()
    {
        double[] sales = Sell(site: 5, 65)[5..];

        Prediction[] forecast = OfShops.Value.Predict(ToMonths(sales[..48]))[^12..];

        Assert.InRange(Rmse(forecast.Select(row => row.Scores[0]), sales[48..]) / sales.Average(), 0, 0.1);
    }

    [Fact]
    public void No_season_is_stored_from_one_series_or_from_small_unmasked_cells()
    {
        ContestTrial unmasked = Shops with { IsMasked = false };
        ContestTrial alone = unmasked with { Tables = [ToMonths(Sell(site: 1, 120))], CellMin = 1 };

        Assert.NotNull(OfShops.Value.Model.Plan.Smoothing!.SharedSeason);
        Assert.Null(unmasked.Run().Model.Plan.Smoothing!.SharedSeason);
        Assert.Null(alone.Run().Model.Plan.Smoothing!.SharedSeason);
    }

    [Fact]
    public void Test_rows_and_restarts_do_not_change_the_model()
    {
        string[] changed = AtSites(site => ToMonths([.. Sell(site, 45), 100 * site, 90 * site, 110 * site]));

        Assert.Equal(OfShops.Value.Model.Digest, (Shops with { Tables = changed, RestartEvery = 1 }).Run().Model.Digest);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(7)]
    public void Series_that_are_too_short_for_a_contest_get_smoothing(int months)
    {
        ContestTrial.Trained trained = (Shops with { Tables = AtSites(site => ToMonths(Sell(site, months))), CellMin = 1 }).Run();

        Assert.Equal(CandidateKind.Smoothing, trained.Contest.Winner.Kind);
        Assert.All(trained.Predict(ToMonths([40]))[^12..], row => Assert.Equal(40, row.Scores[0], tolerance: 1e-3));
    }

    [Fact]
    public void A_growing_series_is_compared_with_the_mean_of_its_past()
    {
        static double[] Grow(int site) => [.. Walk(site, 100).Select((value, day) => value + (20 * day))];

        ModelSummary summary = (Stocks with { Tables = AtSites(site => ToDays(Grow(site))) }).Run().Summary;

        Assert.InRange(summary.Find(SummaryMetric.Rmse)!.Constant!.Value, 900, 1150);
        Assert.Equal(ConstantComparison.Better, summary.AgainstConstant);
    }

    [Fact]
    public void A_correction_with_few_validation_rows_is_applied_in_part()
    {
        static double[] Grow(int site) => [.. Sell(site, 48).Select((value, month) => value * (1 + (month / 100.0)))];

        ContestTrial.Trained trained = (Shops with { Tables = AtSites(site => ToMonths(Grow(site))) }).Run();

        Assert.InRange(trained.Contest.Winner.Share ?? 1, 0.1, 0.3);
        Assert.Contains(trained.Contest.Winner, trained.Contest.Candidates);
        Assert.Contains("% of its correction is applied", trained.Result.Method);
    }

    [Theory]
    [InlineData(15, 101, "is no better than repeating the last known value: it has 1.01 times that error")]
    [InlineData(15, 95, "is not clearly better")]
    [InlineData(15, 80, null)]
    [InlineData(500, 95, null)]
    public void A_lead_over_repeating_counts_only_beyond_chance(int rows, double error, string? warning)
    {
        ModelSummary summary = OfShops.Value.Summary with
        {
            Rows = rows, Scores = [new(SummaryMetric.Rmse, error)], Baselines = [new(null, SummaryMetric.Rmse, 100)],
        };

        Finding[] found = [.. Finding.BaselineUnbeaten.Find(new ModelEvidence { Summary = summary })];

        Assert.Equal(warning is null ? 0 : 1, found.Length);
        Assert.All(found, finding => Assert.Contains(warning!, finding.Describe()));
    }

    [Fact]
    public void Training_reads_the_label_at_each_rows_origin_and_none_after_it()
    {
        (FeaturePlan plan, Random random) = (OfStocks.Value.Model.Plan, new Random(1));
        for (int trial = 0; trial < 30; trial++)
        {
            double[] labels = Walk(trial, 150), days = [.. labels.Select((_, day) => (double)day)];
            int row = random.Next(30, 150);
            (double[] Seen, int Origin) Observe()
            {
                var table = new SiteData(150, new Dictionary<string, double[]> { ["time"] = days, ["y"] = labels });
                var history = new SeriesHistory(plan, new SeriesTable(plan, table), new StepRange(1, 12));
                var rows = PlannedRows.Compute(plan, table, history);
                (double smoothed, double last, double season, double error, _) = rows.Simple![row];
                return ([smoothed, last, season, error, .. rows.Features.Select(each => each[row])], (int)history.OriginOf(row));
            }

            (double[] before, int origin) = Observe();

            labels.AsSpan(origin + 1).Fill(5);
            Assert.Equal(before, Observe().Seen);
            labels[origin] += 10;
            Assert.NotEqual(before[0], Observe().Seen[0]);
        }
    }
}
