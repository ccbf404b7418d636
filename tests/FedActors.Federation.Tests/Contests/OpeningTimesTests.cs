using FedActors.Analyses.Features;
using FedActors.Data.Values;

namespace FedActors.Federation.Tests.Contests;

public sealed class OpeningTimesTests
{
    private static readonly DateTime Monday = new(2024, 9, 9);
    private static readonly SeriesPlan Hours = new("time", SeriesClock.Seconds, 3600, Horizon: 168) { Calendar = TimeKind.Clock };

    [Theory]
    [InlineData(3, 0)]
    [InlineData(8, 0.1)]
    [InlineData(20, 0.3)]
    public void Any_weekly_schedule_is_learnt_despite_random_gaps(int weeks, double gaps)
    {
        int wrong = Enumerable.Range(0, 50).Sum(seed =>
        {
            var random = new Random(seed);
            bool[] schedule = [.. Enumerable.Range(0, 168).Select(_ => random.Next(2) == 0)];
            bool IsOpen(DateTime time) => schedule[(24 * (int)time.DayOfWeek) + time.Hour];
            return CountWrong(weeks, time => IsOpen(time) && random.NextDouble() >= gaps, IsOpen);
        });

        Assert.InRange(wrong, 0, gaps == 0 ? 0 : 50 * 168 / 1000);
    }

    [Fact]
    public void Two_holidays_on_the_same_weekday_are_no_closure() =>
        Assert.Equal(0, CountWrong(12, time => IsShopOpen(time) && CountDays(time) is not (72 or 79), IsShopOpen));

    [Fact]
    public void A_long_break_is_no_closure() =>
        Assert.Equal(0, CountWrong(12, time => IsShopOpen(time) && CountDays(time) is < 45 or > 80, IsShopOpen));

    [Fact]
    public void One_open_Sunday_is_no_schedule() =>
        Assert.Equal(0, CountWrong(12, time => IsShopOpen(time) || CountDays(time) == 83, IsShopOpen));

    [Fact]
    public void A_new_schedule_takes_over_after_three_weeks()
    {
        static bool IsOpenNow(DateTime time) => IsShopOpen(time.AddDays(1));

        Assert.Equal(0, CountWrong(20, time => CountDays(time) < 7 * 17 ? IsShopOpen(time) : IsOpenNow(time), IsOpenNow));
    }

    [Fact]
    public void Ten_business_days_show_the_hours_and_the_weekend()
    {
        static bool IsOpen(DateTime time) => IsShopOpen(time) && time.DayOfWeek != DayOfWeek.Saturday;

        Assert.Equal(0, CountWrong(2, IsOpen, IsOpen));
    }

    [Theory]
    [InlineData(1, 2021, true)]
    [InlineData(7, 2021, true)]
    [InlineData(1, 2024, false)]
    public void A_winter_break_is_a_closure_if_it_has_recurred(int daysPerStep, int firstYear, bool isClosed)
    {
        IEnumerable<DateTime> open = Enumerable.Range(0, 1400 / daysPerStep).Select(back => Monday.AddDays(-daysPerStep * back))
            .Where(day => day.Month > 3 || day.Year < firstYear);
        var opening = new OpeningTimes(Hours with { Step = 86_400 * daysPerStep }, [.. open.Select(SeriesPlan.ToCell)]);
        bool IsClosedAfter(int weeks) => opening.IsClosed(SeriesPlan.ToCell(Monday.AddDays(7 * weeks)));

        Assert.All(Enumerable.Range(18, 10), weeks => Assert.Equal(isClosed, IsClosedAfter(weeks)));
        Assert.DoesNotContain(Enumerable.Range(1, 15).Concat(Enumerable.Range(31, 20)), IsClosedAfter);
    }

    private static int CountDays(DateTime time) => (time - Monday).Days;

    private static bool IsShopOpen(DateTime time) => time.DayOfWeek switch
    {
        DayOfWeek.Sunday => false,
        DayOfWeek.Saturday => time.Hour is >= 9 and < 12,
        _ => time.Hour is >= 9 and < 18 and not 12,
    };

    /// <summary>Returns how many hours of the next week are misjudged.</summary>
    private static int CountWrong(int weeks, Func<DateTime, bool> hasRow, Func<DateTime, bool> isOpen)
    {
        DateTime[] hours = [.. Enumerable.Range(0, 168 * (weeks + 1)).Select(hour => Monday.AddHours(hour))];
        var opening = new OpeningTimes(Hours, [.. hours[..^168].Where(hasRow).Select(SeriesPlan.ToCell)]);
        return hours[^168..].Count(time => opening.IsClosed(SeriesPlan.ToCell(time)) == isOpen(time));
    }
}
