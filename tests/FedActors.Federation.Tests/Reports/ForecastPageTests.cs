using System.Globalization;
using System.Text.RegularExpressions;
using FedActors.Analyses.Features;
using FedActors.Analyses.SavedModels.Planned;
using FedActors.Learning.Predictions;
using FedActors.Reports.Charts;
using FedActors.Reports.Tabular.Studies;

namespace FedActors.Federation.Tests.Reports;

public sealed partial class ForecastPageTests
{
    [Theory]
    [InlineData("2021-01-01", "2025-12-01", 30 * 24, "2021|2022|2023|2024|2025")]
    [InlineData("2024-10-31", "2025-12-31", 30 * 24, "Jan 2025|Apr 2025|Jul 2025|Oct 2025")]
    [InlineData("2025-05-01", "2025-06-01", 1, "5 May|12 May|19 May|26 May")]
    [InlineData("2025-05-01 05:00", "2025-05-03 01:00", 1, "12:00|2 May|12:00|3 May")]
    public void The_time_axis_has_round_times(DateTime first, DateTime last, int stepHours, string labels) =>
        Assert.Equal(labels.Split('|'), TimeTicks.List(first, last, 3600 * stepHours).Select(tick => tick.Label));

    [Theory]
    [InlineData(1, 1, 0, 0)]
    [InlineData(1, 0, 5, 0)]
    [InlineData(30, 7, -1e9, 1e-7)]
    [InlineData(30, 7, 0, 1e-9)]
    [InlineData(20_000, 3000, 1e6, 1e5)]
    public void Every_point_lies_in_a_small_chart(int known, int horizon, double level, double spread)
    {
        var random = new Random(1);

        string page = Draw(["a"], known, horizon, () => level + (spread * random.NextDouble()));

        string[] numbers = [.. Points().Matches(page).SelectMany(line => line.Groups[1].Value.Split(' ', ','))];
        Assert.InRange(numbers.Length, 2, 10_000);
        Assert.All(numbers, number => Assert.InRange(double.Parse(number, CultureInfo.InvariantCulture), 0, 100));
    }

    [Fact]
    public void The_page_says_what_it_omits()
    {
        string page = Draw(Enumerable.Range(0, 60).Select(shop => $"{shop}"), known: 100, horizon: 7, () => 1);

        Assert.Equal(50, page.AsSpan().Count("<figure>"));
        Assert.Contains("the first 50 of 60 series", page);
        Assert.Contains("the last 48 of 100 values", page);
    }

    [Fact]
    public void Names_remain_text()
    {
        string page = Draw(["<u>Smith & Sons"], known: 5, horizon: 2, () => 1);

        Assert.Contains("&lt;u&gt;Smith &amp; Sons", page);
        Assert.DoesNotContain("<u>", page);
    }

    private static string Draw(IEnumerable<string> names, int known, int horizon, Func<double> draw)
    {
        var plan = new SeriesPlan("<u>day", SeriesClock.Seconds, SeriesPlan.SecondsPerDay, horizon) { Key = "<u>shop" };
        var trace = new ForecastTrace(plan, "<u>sales", [0.8]);
        trace.Points.AddRange(
            from name in names
            from day in Enumerable.Range(0, known + horizon)
            select new SeriesPoint(name, day, $"<u>{day}", draw(), new Prediction(0, []) { Scores = [draw()], Caveat = "<u>" })
            {
                IsHistory = day < known, Bands = day < known ? [] : [(draw(), draw())],
            });
        return new ForecastPage(trace).Draw();
    }

    [GeneratedRegex("points=\"([^\"]*)\"")]
    private static partial Regex Points();
}
