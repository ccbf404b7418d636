using FedActors.Analyses.Smoothing;

namespace FedActors.Analyses.Tests;

public sealed class OutlierSearchTests
{
    private static readonly double[] Year = [0.7, 0.8, 1, 1.1, 0.9, 1.3, 1.2, 0.8, 0.8, 1, 1.1, 4];
    private static readonly double[] Months = [.. Enumerable.Range(0, 48).Select(month => (double)month)];

    [Theory]
    [InlineData(true, 0)]
    [InlineData(true, 10)]
    [InlineData(false, 1000)]
    public void One_wrong_value_anywhere_is_found_and_hardly_moves_the_forecast(bool isAmount, double factor)
    {
        for (int wrong = 0; wrong < 47; wrong++)
        {
            double[] clean = Sell(wrong), typed = [.. clean];
            typed[wrong] *= factor;
            (SmoothedSeries ofClean, SmoothedSeries ofTyped) = (Smooth(clean, isAmount), Smooth(typed, isAmount));

            Assert.Equal(wrong, Assert.Single(ofTyped.FindOutliers()).Time);
            Assert.All(Enumerable.Range(48, 12), month =>
                Assert.InRange(ofTyped.Forecast(48, month).Value / ofClean.Forecast(48, month).Value, 0.9, 1.1));
        }
    }

    [Fact]
    public void Seasonal_peaks_new_levels_and_frequent_spikes_are_no_outliers()
    {
        for (int seed = 2; seed < 46; seed++)
        {
            double[] sales = Sell(seed);

            Assert.Empty(Smooth(sales).FindOutliers());
            Assert.Empty(Smooth([.. sales.Select((value, month) => month < seed ? value : 1.5 * value)]).FindOutliers());
            Assert.Empty(Smooth([.. sales.Select((value, month) => (month + seed) % 7 == 0 ? value + 900 : value)]).FindOutliers());
        }
    }

    [Fact]
    public void A_peak_that_moves_by_a_step_is_no_outlier() => Assert.Empty(
        Smooth([.. Sell(seed: 1).Select((value, month) => month is 3 or 15 or 26 or 39 ? 3 * value : value)]).FindOutliers());

    [Fact]
    public void A_doubtful_last_value_is_reported_but_kept()
    {
        double[] sales = [.. Sell(seed: 1)[..^1], 110];

        Outlier[] found = OutlierSearch.Replace(Months, sales, new(true, [12]) { ReplacesOutliers = true });

        Assert.Equal((true, 110), (Assert.Single(found).IsLast, sales[^1]));
    }

    private static double[] Sell(int seed)
    {
        var random = new Random(seed);
        return Array.ConvertAll(Months, month => Year[(int)month % 12] * random.Next(96, 105));
    }

    private static SmoothedSeries Smooth(double[] values, bool isAmount = true) =>
        new(Months, values, new(isAmount, [12]) { ReplacesOutliers = true }, horizon: 12);
}
