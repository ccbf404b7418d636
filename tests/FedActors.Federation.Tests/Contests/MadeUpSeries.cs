using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

/// <summary>Daily random walks, and monthly sales with a season.</summary>
internal static class MadeUpSeries
{
    private static readonly double[] Year = [0.7, 0.8, 1, 1.1, 0.9, 1.3, 1.2, 0.6, 0.8, 1, 1.1, 1.5];

    public static double[] Walk(int site, int days)
    {
        (Random random, double stock) = (new Random(site), 1000);
        return [.. Enumerable.Range(0, days).Select(_ => stock += random.Next(-10, 11))];
    }

    public static double[] Sell(int site, int months)
    {
        var random = new Random(site);
        return [.. Enumerable.Range(0, months).Select(month => Math.Round(site * Year[month % 12] * random.Next(92, 109)))];
    }

    public static string ToDays(double[] values) =>
        ContestTrial.Table("time,y", values.Select((value, day) => $"{Monday.AddDays(day):yyyy-MM-dd},{value}"));

    public static string ToMonths(double[] values) =>
        ContestTrial.Table("time,y", values.Select((value, month) => $"{new DateOnly(2020, 1, 1).AddMonths(month):O},{value}"));
}
