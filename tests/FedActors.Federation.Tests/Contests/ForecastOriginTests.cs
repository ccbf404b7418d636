using FedActors.Analyses.Features;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Core.Findings;
using FedActors.Learning.Predictions;
using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

public sealed class ForecastOriginTests
{
    private const string Linear = "data { regression = true, time-column = time }, model.candidates = [linear]";

    private static readonly double[] Year = [0.7, 0.8, 1, 1.1, 0.9, 1.3, 1.2, 0.6, 0.8, 1, 1.1, 1.5];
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

    [Theory]
    [InlineData(999_999, "y is 999999 in line 42, over 20 times")]
    [InlineData(-190, "y is -190 in line 42, but")]
    public void A_value_that_spoils_the_forecast_is_named(double value, string warning)
    {
        double[] sales = Sell(site: 5, 48);
        Assert.Null(OfShops.Value.Predict(ToMonths(sales))[^1].Warning);

        sales[40] = value;

        Assert.StartsWith(warning, OfShops.Value.Predict(ToMonths(sales))[^1].Warning);
    }

    [Fact]
    public void With_an_older_node_every_step_is_a_horizon_old()
    {
        ContestTrial.Trained trained = (Stocks with { HasOlderNode = true }).Run();
        double Tomorrow(double today) => trained.Predict(ToDays([.. Walk(site: 9, 100), today]))[^12].Scores[0];

        Assert.True(trained.Model.Plan.HasLevel);
        Assert.Equal(Tomorrow(900), Tomorrow(1100));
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

    private static double[] Walk(int site, int days)
    {
        (Random random, double stock) = (new Random(site), 1000);
        return [.. Enumerable.Range(0, days).Select(_ => stock += random.Next(-10, 11))];
    }

    private static double[] Sell(int site, int months)
    {
        var random = new Random(site);
        return [.. Enumerable.Range(0, months).Select(month => Math.Round(site * Year[month % 12] * random.Next(92, 109)))];
    }

    private static string ToDays(double[] values) =>
        ContestTrial.Table("time,y", values.Select((value, day) => $"{Monday.AddDays(day):yyyy-MM-dd},{value}"));

    private static string ToMonths(double[] values) =>
        ContestTrial.Table("time,y", values.Select((value, month) => $"{new DateOnly(2020, 1, 1).AddMonths(month):O},{value}"));
}
