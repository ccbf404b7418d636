using FedActors.Analyses.Features;
using FedActors.Analyses.Smoothing;

namespace FedActors.Analyses.Tests;

public sealed class SmoothingTests
{
    private static readonly double[] Days = [.. Enumerable.Range(0, 140).Select(day => (double)day)];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Any_series_has_a_finite_forecast_that_follows_its_unit(bool isAmount)
    {
        var random = new Random(1);
        for (int trial = 0; trial < 200; trial++)
        {
            (double zeros, double time) = (1.2 * random.NextDouble(), -50);
            double[] times = [.. Enumerable.Range(0, random.Next(1, 80)).Select(_ => time += random.Next(30) == 0 ? 400 : 1)];
            double[] values = Array.ConvertAll(times, _ => random.NextDouble() < zeros ? 0 : random.NextDouble());
            int known = random.Next(times.Length) + 1;
            double Forecast(double unit) => new SmoothedSeries(times, [.. values.Select(each => unit * each)], new(isAmount, [7]), 9)
                .Forecast(known, times[known - 1] + 9).Value / unit;

            Assert.InRange(Forecast(1), isAmount ? 0 : -10, 10);
            Assert.Equal(Forecast(1), Forecast(1 << 20), tolerance: 1e-6);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_trend_with_a_season_is_continued(bool isAmount)
    {
        double Exact(double day) => isAmount ? (100 + day) * (day % 7) / 3 : day - (10 * (day % 7));
        var series = new SmoothedSeries(Days, Array.ConvertAll(Days, Exact), new(isAmount, [7]), horizon: 14);

        Assert.All(Enumerable.Range(140, 14), day => Assert.Equal(Exact(day), series.Forecast(140, day).Value, tolerance: 8));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(0, 20)]
    [InlineData(1, 1)]
    [InlineData(1, 20)]
    public void Intervals_hold_their_share_of_noise_and_of_random_walks(double persistence, int step)
    {
        var random = new Random(step);
        bool Holds(int trial)
        {
            double value = 0;
            double[] values = Array.ConvertAll(Days, _ => value = (persistence * value) + random.NextDouble() - random.NextDouble());
            (double forecast, double error) = new SmoothedSeries(Days, values, new(false, []), 20).Forecast(120, 119 + step);
            double scale = ForecastInterval.FindScale(new SimpleForecast(forecast, 0, 0, error, error), calibrated: null);
            return Math.Abs(values[119 + step] - forecast) < scale * ForecastInterval.FindQuantile(0.8);
        }

        Assert.InRange(Enumerable.Range(0, 400).Count(Holds) / 400.0, 0.7, 0.88);
    }

    [Fact]
    public void Slow_growth_under_noise_is_continued()
    {
        var random = new Random(1);
        double Forecast(int trial)
        {
            double[] values = Array.ConvertAll(Days[..48], month => (100 + month) * random.Next(90, 111) / 100);
            return new SmoothedSeries(Days[..48], values, new(true, [12]), horizon: 12).Forecast(48, 59).Value;
        }

        Assert.Equal(159, Enumerable.Range(0, 100).Average(Forecast), tolerance: 5);
    }

    [Fact]
    public void The_ranges_of_any_horizon_hold_each_step_once() => Assert.All(Enumerable.Range(1, 500), horizon => Assert.Equal(
        Enumerable.Range(1, horizon),
        StepRange.Divide(horizon).Take(12).SelectMany(range => Enumerable.Range(range.First, range.Last - range.First + 1))));
}
