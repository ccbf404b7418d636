using System.Globalization;
using FedActors.Configuration;
using FedActors.Configuration.Tabular;
using FedActors.Data.Requests;
using FedActors.Data.Values;
using FedActors.Learning.Predictions;

namespace FedActors.Federation.Tests.Contests;

public sealed class JoinedTimeTests
{
    private const int Future = 12;

    [Theory]
    [InlineData("12mo", "{0:yyyy},{0:%M}", null)]
    [InlineData("12mo", "{0:MMM},{0:yyyy}", null)]
    [InlineData("12mo", "{0:yyyy}年,{0:%M}月", null)]
    [InlineData("12mo", "{0:yyyy}.{0:%M}", "%Y.%m")]
    [InlineData("12q", "{0:yyyy},{1}", null)]
    [InlineData("12q", "{0:yyyy},Q{1}", null)]
    [InlineData("12w", "{2},{3}", null)]
    [InlineData("12w", "{2},W{3:00}", "%G W%V")]
    [InlineData("12h", "{0:dd/MM/yyyy},{0:%H}", null)]
    [InlineData("12h", "{0:H:mm},{0:d-MMM-yy}", null)]
    [InlineData("12h", "{4:yyyyMMdd},{5}", null)]
    [InlineData("12h", "{0:yyyy},{0:%M},{0:%d},{0:%H}", null)]
    [InlineData("12mo", "{0:yy/MM/dd}", "%y/%m/%d")]
    [InlineData("12mo", "{0:yyyy}年{0:%M}月", "%Y.%m")]
    [InlineData("12h", "{0:dd-MM-yyyy H.mm}", "%d-%m-%Y %H.%M")]
    [InlineData("12h", "{0:ddd M/d/yy},{0:h tt}", "%a %m/%d/%y %I %p")]
    public void Parts_get_the_forecast_of_their_dates_and_are_continued(string horizon, string spelling, string? format)
    {
        (string[] times, string[] dates) = (Spell(horizon, spelling), Spell(horizon, "{0:s}"));

        Prediction[] answers = Forecast(horizon, times[..^Future], format);

        Assert.Equal(times, answers.Select(row => string.Join(',', row.Kept)));
        Assert.Null(answers[^1].Problem);
        Assert.Equal(Forecast(horizon, dates[..^Future]).Select(row => row.Scores), answers.Select(row => row.Scores));
    }

    [Theory]
    [InlineData(",", null)]
    [InlineData("", "%Y%E")]
    public void American_weeks_have_their_own_week_53(string gap, string? format)
    {
        // The CDC's calendar has a week 53 in 2014 and 2020, and ISO 8601 in 2015 and 2020.
        string[] times = [.. Enumerable.Range(2014, 8)
            .SelectMany(year => Enumerable.Range(1, year is 2014 or 2020 ? 53 : 52).Select(week => $"{year}{gap}{week:00}"))];

        Prediction[] answers = Forecast("12w", times[..^(46 + Future)], format);

        Assert.Equal(times[..^46], answers.Select(row => string.Join(',', row.Kept)));
    }

    [Theory]
    [InlineData("12mo", "{0:yyyy},{0:%M}", "2023,13", null, "line 74: \"2023 13\" in \"a\", \"b\" is no valid time")]
    [InlineData("12mo", "{0:yyyy}.{0:%M}", "2023/1", "%Y.%m", "line 74: \"2023/1\" in \"a\" does not fit")]
    [InlineData("12mo", "01/{0:MM/yyyy},0", "01/01/2023,0", null, "data.csv.dates")]
    [InlineData("12mo", "{0:yy/MM/dd}", "22/01/01", null, "may begin with the year or with the day")]
    [InlineData("12mo", "{0:yyyy}年度,{0:%M}月", "2022年度,1月", null, "may have a financial year")]
    [InlineData("12h", "{0:dd-MM-yyyy H.mm}", "31-12-2023 0.00", null, "Set data.time-format=\"%d-%m-%Y %H.%M\".")]
    [InlineData("12h", "{0:dd-MM-yyyy H.mm}", "31-12-2023 0.00", null, "line 2: \"13-01-2016 0.00\" is no known spelling")]
    public void A_bad_time_is_quoted_only_at_its_site(string horizon, string spelling, string last, string? format, string says)
    {
        string[] times = [.. Spell(horizon, spelling)[..^Future], last];

        var refusal = Assert.Throws<DataRequestException>(() => Forecast(horizon, times, format));

        Assert.Contains(says, refusal.Message);
        Assert.DoesNotContain("20", refusal.ForOperator);
    }

    [Fact]
    public void A_clock_that_is_stored_as_a_number_has_no_digits_for_the_first_hour()
    {
        DateTime[] hours = [.. Enumerable.Range(0, 24 * 8).Select(hour => new DateTime(2024, 3, 1).AddHours(hour))];
        string[] times = Array.ConvertAll(hours, time => $"{time:yyyyMMdd},{100 * time.Hour}");
        var format = TimeFormat.Parse("%Y%m%d %H%M");

        Prediction[] answers = Forecast("12h", times[..^(6 + Future)], "%Y%m%d %H%M");

        Assert.Equal(hours[..^6].Cast<DateTime?>(), answers.Select(row => format.Read(string.Join(' ', row.Kept))));
        Assert.Equal(new DateTime(2024, 3, 1, 0, 5, 0), format.Read("20240301 5"));
    }

    [Fact]
    public void A_week_53_under_the_year_of_its_January_is_asked_about()
    {
        string[] weeks = ["2020 52", "2021 53", "2021 1"];

        Assert.Equal(["%Y %V"], FormatSuggestions.List(weeks));
        Assert.Equal(new DateTime(2020, 12, 28), TimeFormat.Parse("%Y %V").Read(weeks[1]));
        Assert.Null(new TimeFormat([TimePart.Year, TimePart.IsoWeek], default).Read($"2021{TimeFormat.Separator}53"));
    }

    [Fact]
    public void One_year_of_small_numbers_is_asked_about_unless_the_horizon_decides()
    {
        string[] times = [.. Enumerable.Range(1, 12).Select(part => $"2022,{part}")];

        Assert.Equal(
            ["data.time-format=\"%Y %m\"", "data.time-format=\"%Y %V\""],
            Assert.Throws<DataRequestException>(() => Forecast("30d", times)).Answers);
        Assert.Equal(["2023", "1"], Forecast("1mo", times)[^1].Kept);
        Assert.Equal(["2022", "13"], Forecast("1w", times)[^1].Kept);
    }

    [Fact]
    public void Series_in_two_columns_get_the_forecast_of_one_key()
    {
        (string Region, string Age)[] series = [("a", "b c"), ("a b", "c"), ("a", "c"), ("a b", "b c")];
        Prediction[] Run(string setting, string header, string gap)
        {
            string table = ContestTrial.Table($"{header},time,y", series.SelectMany((key, at) => Spell("12mo", "{0:yyyy-MM}")
                .Select((time, month) => $"{key.Region}{gap}{key.Age},{time},{((at + 1) * (50 + (month % 12))) + (month % 5)}")));
            return Train($"model {{ horizon = 2mo, series = {setting} }}, data.time-column = time", table).Predict(table);
        }

        Prediction[] answers = Run("[region, age]", "region,age", ",");

        Assert.Equal(Run("key", "key", "/").Select(row => row.Scores), answers.Select(row => row.Scores));
        Assert.Equal(["a b", "b c", "2023-02"], answers[^1].Kept);
    }

    [Theory]
    [InlineData("time-format = \"%Y\"", "which is not set")]
    [InlineData("time-column = t, time-format = yyyy-MM", "expected codes")]
    [InlineData("time-column = t, time-format = \"%Y-%M\"", "has a minute but no hour")]
    [InlineData("time-column = [t, T]", "a column twice")]
    public void A_setting_that_describes_no_time_is_refused(string settings, string says) => Assert.Contains(
        says, Assert.ThrowsAny<Exception>(() =>
            TabularSettings.Reader.ReadText($"data {{ source = declared, {settings} }}", "run.conf")).Message);

    [Fact]
    public void Any_columns_and_format_come_back_from_their_name()
    {
        var random = new Random(1);
        for (int trial = 0; trial < 500; trial++)
        {
            string Draw() => $"{new string(random.GetItems<char>("a,[]`年% s", random.Next(6))).Trim()}a";
            string[] columns = [.. Enumerable.Range(0, random.Next(2, 5)).Select(_ => Draw())];
            string? format = trial % 2 == 0 ? null : Draw();

            JoinedName name = JoinedName.Parse(JoinedName.Join(columns, format))!;

            Assert.Equal(columns, name.Columns);
            Assert.Equal(format, name.Format);
        }
    }

    /// <summary>The last twelve weeks include 2020-W53, and the last twelve hours a midnight.</summary>
    private static string[] Spell(string horizon, string spelling)
    {
        DateTime start = new(2016, 1, 1);
        IEnumerable<DateTime> times = horizon switch
        {
            "12h" => Enumerable.Range(0, 366).Select(at => start.AddDays(12).AddHours(at)),
            "12w" => Enumerable.Range(0, 266).Select(at => start.AddDays(3 + (7 * at))),
            _ => Enumerable.Range(0, 84).Select(at => start.AddMonths(horizon == "12q" ? 3 * at : at)),
        };
        return [.. times.Select(time => string.Format(CultureInfo.InvariantCulture, spelling, time, (time.Month + 2) / 3,
            ISOWeek.GetYear(time), ISOWeek.GetWeekOfYear(time), time.AddHours(-1), time.AddHours(-1).Hour + 1))];
    }

    private static Prediction[] Forecast(string horizon, string[] times, string? format = null)
    {
        var random = new Random(1);
        string columns = string.Join(',', "abcd".Take(times[0].Split(',').Length));
        string table =
            ContestTrial.Table($"{columns},y", times.Select((time, at) => $"{time},{100 + (20 * (at % 4)) + random.Next(10)}"));
        string stated = format is null ? "" : $", data.time-format = \"{format}\"";
        return Train($"model.horizon = {horizon}, data.time-column = [{columns}]{stated}", table).Predict(table);
    }

    private static ContestTrial.Trained Train(string settings, string table) =>
        new ContestTrial($"data.regression = true, model.candidates = [linear], {settings}", table)
        {
            IsMasked = false, CellMin = 1,
        }.Run();
}
