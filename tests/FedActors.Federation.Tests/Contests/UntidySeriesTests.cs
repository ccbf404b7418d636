using FedActors.Analyses.Studies;
using FedActors.Learning.Predictions;
using static FedActors.Federation.Tests.Contests.MadeUpSeries;
using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

public sealed class UntidySeriesTests
{
    private static readonly ContestTrial Shops = new(
        "data { regression = true, time-column = time }, model { candidates = [linear], horizon = 12mo }",
        AtSites(site => ToMonths(Sell(site, 48))));

    private static readonly Lazy<ContestTrial.Trained> Clean = new(Shops.Run);
    private static readonly Lazy<ContestTrial.Trained> WithReturn = new(() => TrainWith(Change(Sell(site: 4, 48), 20, -30)));
    private static readonly double[] Sales = Sell(site: 5, 48), NextYear = Sell(site: 5, 60)[48..];

    [Fact]
    public void A_clean_series_has_no_warning() => Assert.Null(Clean.Value.Predict(ToMonths(Sales))[^1].Warning);

    [Theory]
    [InlineData(999_999, "y is 999999 in line 42, where about 4")]
    [InlineData(4500, "y is 4500 in line 42, where about 4")]
    [InlineData(0, "y is 0 in line 42, where about 4")]
    [InlineData(-190, "y is -190 in line 42, but")]
    public void A_wrong_value_is_named_and_spoils_neither_training_nor_the_forecast(double value, string warning)
    {
        double[] typed = Change(Sales, 40, value);

        Assert.StartsWith(warning, Clean.Value.Predict(ToMonths(typed))[^1].Warning);
        Assert.All([Clean.Value, TrainWith(typed)], model =>
            Assert.InRange(Rmse(Forecast(model, typed), NextYear) / NextYear.Average(), 0, 0.08));
    }

    [Fact]
    public void A_huge_value_that_is_not_replaced_is_named_unless_it_recurs_with_the_season()
    {
        static string? Warn(double[] sales) => Clean.Value.Predict(ToMonths(sales))[^1].Warning;

        Assert.StartsWith("y is 5000 in line 6, over 4 times", Warn(Change(Sales[..12], 4, 5000)));
        Assert.StartsWith("y is 5000 in line 6, over 4 times", Warn(Change(Change(Sales, 5, 4990), 4, 5000)));
        Assert.Null(Warn([.. Sales.Select((value, month) => month % 12 == 4 ? 10 * value : value)]));
    }

    [Fact]
    public void A_first_loss_is_named_and_a_second_is_followed()
    {
        Assert.Contains("which counts as zero", WithReturn.Value.Predict(ToMonths([.. Sales, -800]))[^1].Warning);
        Assert.InRange(Forecast(WithReturn.Value, [.. Sales, -800, -900])[0], -1200, -100);
    }

    [Theory]
    [InlineData("2024-01-01,20", "the last y is 20 in line 50, where about 3")]
    [InlineData("2023-12-01,700", "lines 49 and 50 have the same time")]
    [InlineData("2042-01-01,350", "time in line 50 is 217 months after all other rows")]
    public void A_doubtful_last_row_is_named(string row, string warning) =>
        Assert.StartsWith(warning, Clean.Value.Predict($"{ToMonths(Sales)}\n{row}")[^1].Warning);

    [Fact]
    public void One_return_at_another_site_leaves_new_and_discontinued_products_alone()
    {
        Assert.InRange(Rmse(Forecast(WithReturn.Value, Sales[..6]), Sales[6..18]) / Sales.Average(), 0, 0.1);
        Assert.All(Forecast(WithReturn.Value, [.. Sales[..38], -5, .. new double[9]]), value => Assert.InRange(value, 0, 50));
    }

    [Fact]
    public void A_series_that_stays_below_zero_is_forecast_there_among_amounts() => Assert.InRange(
        Rmse(Forecast(WithReturn.Value, [.. Sales.Select(value => value - 600)]), NextYear.Select(value => value - 600)), 0, 50);

    [Fact]
    public void Months_remain_the_step_if_half_of_them_have_no_row()
    {
        var random = new Random(1);
        string[] sparse = AtSites(site =>
            string.Join('\n', ToMonths(Sell(site, 72)).Split('\n').Where((_, line) => line == 0 || random.Next(5) < 2)));

        ContestTrial.Trained trained = (Shops with { Tables = sparse }).Run();

        Assert.Equal(12, trained.Model.Plan.Series!.Horizon);
        Assert.Contains("add those rows with a 0", trained.Predict(sparse[0])[^1].Warning);
    }

    [Fact]
    public void A_title_above_named_months_is_skipped()
    {
        IEnumerable<string> rows = Sales.Select((value, month) => $"{2020 + (month / 12)}M{(month % 12) + 1},{value}");

        Prediction[] answers = Clean.Value.Predict(ContestTrial.Table("Sales report\ntime,y", rows));

        Assert.Equal(Forecast(Clean.Value, Sales), answers[^12..].Select(row => row.Scores[0]));
    }

    private static double[] Change(double[] values, int at, double value) => [.. values[..at], value, .. values[(at + 1)..]];

    private static ContestTrial.Trained TrainWith(double[] further) =>
        (Shops with { Tables = [.. Shops.Tables, ToMonths(further)] }).Run();

    private static double[] Forecast(ContestTrial.Trained model, double[] past) =>
        [.. model.Predict(ToMonths(past))[^12..].Select(row => row.Scores[0])];
}
