using System.Globalization;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Quality;

/// <summary>Trains on two years of made-up daily sales, and forecasts every series. One process holds all three sites.</summary>
internal static class ForecastScaleBench
{
    private const int Days = 730, Horizon = 14;

    public static void Run(BenchReport report)
    {
        int series = report.IsQuick ? 3 : 15;
        (double Seconds, double Bytes) usual = Measure(series, Horizon);
        void Compare(string what, (double Seconds, double Bytes) more, double atMost)
        {
            report.Ours($"time for {what}", more.Seconds / usual.Seconds, "times", atMost: atMost,
                note: $"{more.Seconds:0.0} s beside {usual.Seconds:0.0} s");
            report.Ours($"memory for {what}", more.Bytes / usual.Bytes, "times", atMost: atMost,
                note: $"{more.Bytes / 1e6:0} MB beside {usual.Bytes / 1e6:0} MB");
        }

        Compare($"{10 * series} series, over {series}", Measure(10 * series, Horizon), atMost: 11);
        Compare($"a horizon of {10 * Horizon} days, over {Horizon}", Measure(series, 10 * Horizon), atMost: 3);
    }

    private static (double Seconds, double Bytes) Measure(int series, int horizon) => AutoLimitsBench.InFolder(folder =>
    {
        File.WriteAllLines(
            Path.Combine(folder, "sites.csv"), Enumerable.Range(0, series).SelectMany(DrawShop).Prepend("site,unit,time,outcome"));
        var run = MeasuredCommand.Run(folder, "run", ForecastBench.WriteRun(folder, $"{horizon}d"), "--out", "out");
        var forecast = MeasuredCommand.Run(
            folder, "predict", "--model", "out/model.safetensors", "--data", "sites.csv", "--to", "forecast.csv");
        return (run.Seconds + forecast.Seconds, Math.Max(run.Bytes, forecast.Bytes));
    });

    private static IEnumerable<string> DrawShop(int shop)
    {
        var random = new Random(shop);
        double level = random.Next(100, 1000);
        for (int day = 0; day < Days; day++)
        {
            level *= 0.99 + (0.02 * random.NextDouble());
            double sales = level * (1 + (0.3 * Math.Sin((day % 7) + shop)) + (0.2 * random.NextDouble()));
            yield return string.Create(
                CultureInfo.InvariantCulture, $"s{shop % 3},shop {shop},{new DateOnly(2024, 1, 1).AddDays(day):O},{sales:0}");
        }
    }
}
