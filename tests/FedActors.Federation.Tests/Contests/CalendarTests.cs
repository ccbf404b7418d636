using System.Collections.Concurrent;
using System.Globalization;
using FedActors.Analyses.Studies;
using FedActors.Data.Requests;
using FedActors.Learning.Predictions;

namespace FedActors.Federation.Tests.Contests;

public sealed class CalendarTests
{
    private static readonly DateTime Start = new(2016, 1, 1), Monday = new(2024, 9, 9);
    private static readonly ConcurrentDictionary<string, ContestTrial.Trained> Models = [];

    [Theory]
    [InlineData("12mo", "{0:yyyyMM}")]
    [InlineData("12mo", "{0:yyyy-MM}")]
    [InlineData("12mo", "{0:yyyy/MM}")]
    [InlineData("12mo", "{0:yyyy.MM}")]
    [InlineData("12mo", "{0:yyyy}M{0:%M}")]
    [InlineData("12mo", "{0:MMM yyyy}")]
    [InlineData("12mo", "{0:yyyy MMM}")]
    [InlineData("12mo", "{0:MMMM yyyy}")]
    [InlineData("12mo", "{0:MMM-yy}")]
    [InlineData("12mo", "{0:M/yyyy}")]
    [InlineData("12mo", "{0:dd.MM.yyyy}")]
    [InlineData("12mo", "{0:yyyy}年{0:%M}月")]
    [InlineData("12mo", "{0:yyyy}년 {0:MM}월")]
    [InlineData("12q", "{0:yyyy}年第{1}季度")]
    [InlineData("12y", "{0:yyyy}年")]
    [InlineData("12w", "{3}年第{4}周")]
    [InlineData("12w", "{0:yyyy}年{0:%M}月{0:%d}日")]
    [InlineData("12mo", "{2:0.###}")]
    [InlineData("12mo", "{2:0.000}")]
    [InlineData("12mo", "{5:yyyyMMdd}")]
    [InlineData("12mo", "{5:M/d/yyyy}")]
    [InlineData("12mo", "{6:yyyy-MM-dd}")]
    [InlineData("12q", "{0:yyyy}Q{1}")]
    [InlineData("12q", "{0:yyyy} Q{1}")]
    [InlineData("12q", "{0:yyyy}-Q{1}")]
    [InlineData("12q", "Q{1} {0:yyyy}")]
    [InlineData("12q", "{0:yyyy}0{1}")]
    [InlineData("12q", "{2}")]
    [InlineData("12y", "{0:yyyy}")]
    [InlineData("12y", "{0:yyyy}-{7:yy}")]
    [InlineData("12w", "{3}-W{4:00}")]
    [InlineData("12w", "{3}W{4}")]
    [InlineData("12w", "{3} W{4:00}")]
    [InlineData("12w", "{3}{4:00}")]
    [InlineData("12w", "{3}-{4:00}")]
    public void Every_spelling_gets_the_forecast_of_its_dates_and_is_continued(string horizon, string spelling)
    {
        ContestTrial.Trained model = Models.GetOrAdd(horizon, _ => Train(horizon, Spell(horizon)[..^12]));
        string[] times = Spell(horizon, spelling);

        Prediction[] answers = model.Predict(ToTable(times[..^12]));

        Assert.Equal(times, answers.Select(row => row.Kept[0]));
        Assert.Null(answers[^1].Problem);
        Assert.Equal(model.Predict(ToTable(Spell(horizon)[..^12])).Select(row => row.Scores), answers.Select(row => row.Scores));
    }

    [Theory]
    [InlineData("12mo", "12", 12, "{0:yyyyMM}", "{0:yyyy MMM}")]
    [InlineData("12mo", "1y", 12, "{2:0.000}", "{6:yyyy-MM-dd}")]
    [InlineData("12q", "3", 4, "{2}", "{2:0.00}")]
    [InlineData("12q", "12", 4, "{0:yyyy} Q{1}", "Q{1} {0:yyyy}")]
    [InlineData("12y", "12y", 0, "{0:yyyy}", "{0:yyyy}-12-31")]
    [InlineData("12y", "12", 0, "{0:yyyy}", "{0:yyyy}")]
    [InlineData("12w", "12", 52, "{3}-W{4:00}", "{3}{4:00}")]
    public void Sites_may_spell_differently(string unit, string horizon, int season, string first, string second)
    {
        var plan = Train(horizon, Spell(unit, first), Spell(unit, second)).Model.Plan.Series!;

        Assert.Equal((12, season), (plan.Horizon, plan.Season));
    }

    [Theory]
    [InlineData("3", "2022{0:00}", "weeks or months. State model.horizon")]
    [InlineData("3", "20{1:00}-{0:00}", "months or years. State model.horizon")]
    [InlineData("3d", "Dec-{0:00}", "days or months. State model.horizon")]
    [InlineData("3mo", "01/{0:00}/2022", "data.csv.dates")]
    [InlineData("3w", "2022-W{1:00}", "line 2: \"2022-W00\" in \"time\" is no valid week")]
    public void An_unclear_time_is_asked_about_by_name(string horizon, string spelling, string question)
    {
        string[] times =
            [.. Enumerable.Range(1, 12).Select(at => string.Format(CultureInfo.InvariantCulture, spelling, at, at - 1))];

        Assert.Contains(question, Assert.Throws<DataRequestException>(() => Train(horizon, times)).Message);
    }

    [Theory]
    [InlineData(1900)]
    [InlineData(20_001)]
    [InlineData(200_001)]
    public void A_counter_is_no_calendar(int first) =>
        Assert.Null(Train("3", [.. Enumerable.Range(first, 80).Select(at => $"{at}")]).Model.Plan.Series!.Calendar);

    [Fact]
    public void A_horizon_beyond_the_limit_is_refused() => Assert.Contains(
        "the limit is 20,000. Shorten model.horizon",
        Assert.Throws<AnalysisFailedException>(() => Train("20001w", Spell("12w"))).Message);

    [Theory]
    [InlineData("12345", 1)]
    [InlineData("135", 1)]
    [InlineData("25", 1)]
    [InlineData("60", 1)]
    [InlineData("12345", 24)]
    public void Closed_times_get_no_forecast(string weekdays, int perDay)
    {
        DateTime[] all =
            [.. Enumerable.Range(0, 7 * perDay * (perDay == 1 ? 40 : 9)).Select(at => Monday.AddHours(24 * at / perDay))];
        DateTime[] open = [.. all.Where(time => weekdays.Contains((char)('0' + time.DayOfWeek), StringComparison.Ordinal)
            && (perDay == 1 || time.Hour is >= 9 and < 17 and not 12))];
        string[] times = [.. open.Select(time => $"{time:s}")], past = times[..open.Count(time => time < all[^(7 * perDay)])];
        ContestTrial.Trained model = Train("7d", past);

        Prediction[] future = model.Predict(ToTable(past))[past.Length..];
        Prediction[] asked = model.Predict($"{ToTable(past)}\n{all[^(7 * perDay)..].Except(open).First():s},");

        Assert.Equal(times[past.Length..], future.Select(row => row.Kept[0]));
        Assert.All(future, row => Assert.Null(row.Problem));
        Assert.StartsWith("closed", asked[past.Length].Problem);
    }

    [Fact]
    public void The_rush_hour_follows_the_local_clock_across_summer_time_and_zones()
    {
        static string[] Count(int zone) => [.. Enumerable.Range(0, 24 * 30)
            .Select(hour => new DateTimeOffset(Monday.AddHours(hour), default).ToOffset(new(hour < 650 ? zone + 1 : zone, 0, 0)))
            .Select((time, at) => $"{time:yyyy-MM-ddTHH:mmzzz},{(time.Hour == 8 ? 500 : 100) + (at % 11)}")];
        static string Join(string[] rows) => ContestTrial.Table("time,y", rows);
        ContestTrial.Trained model = CreateTrial("24h", [Join(Count(1)), Join(Count(-5))]).Run();

        Prediction[] future = model.Predict(Join(Count(9)[..^24]))[^24..];

        Assert.Equal(Count(9)[^24..].Select(row => row.Split(',')[0]), future.Select(row => row.Kept[0]));
        Assert.EndsWith("T08:00+09:00", Assert.Single(future, row => row.Scores[0] > 150).Kept[0]);
        Assert.Null(model.Summary.Findings);
    }

    /// <summary>The last twelve weeks include 2020-W53.</summary>
    private static string[] Spell(string horizon, string spelling = "{0:yyyy-MM-dd}")
    {
        IEnumerable<DateTime> starts = Enumerable.Range(0, horizon == "12w" ? 266 : 84).Select(at => horizon switch
        {
            "12w" => Start.AddDays(3 + (7 * at)),
            "12mo" => Start.AddMonths(at),
            "12q" => Start.AddMonths(3 * at),
            _ => Start.AddYears(at - 70),
        });
        static DateTime EndBusiness(DateTime start) => Enumerable.Range(1, 3).Select(back => start.AddMonths(1).AddDays(-back))
            .First(day => day.DayOfWeek is not (DayOfWeek.Saturday or DayOfWeek.Sunday));
        return [.. starts.Select(day => string.Format(
            CultureInfo.InvariantCulture, spelling, day, (day.Month + 2) / 3, day.Year + ((day.Month - 1) / 12.0),
            ISOWeek.GetYear(day), ISOWeek.GetWeekOfYear(day), day.AddMonths(1).AddDays(-1), EndBusiness(day), day.AddYears(1)))];
    }

    private static string ToTable(string[] times)
    {
        var random = new Random(1);
        return ContestTrial.Table("time,y", times.Select((time, at) => $"{time},{100 + (20 * (at % 4)) + random.Next(10)}"));
    }

    private static ContestTrial CreateTrial(string horizon, string[] tables) =>
        new($"data {{ regression = true, time-column = time }}, model {{ horizon = {horizon}, candidates = [linear] }}", tables)
        {
            IsMasked = false, CellMin = 1,
        };

    private static ContestTrial.Trained Train(string horizon, params string[][] sites) =>
        CreateTrial(horizon, Array.ConvertAll(sites, ToTable)).Run();
}
