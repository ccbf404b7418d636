using System.Globalization;
using FedActors.Analyses.Features;
using FedActors.Analyses.Smoothing;

namespace FedActors.Federation.Tests.Contests;

public sealed class LeapYearTests
{
    [Theory]
    [InlineData(51, false, "2026-W51 2027-W51")]
    [InlineData(52, false, "2026-W52 2027-W52")]
    [InlineData(1, false, "2027-W01 2028-W01")]
    [InlineData(51, true, "2026-W51 2027-W50")]
    public void A_peak_keeps_its_week_after_week_53_except_in_a_study_of_release_0_7(int peak, bool isOld, string expected)
    {
        var random = new Random(1);
        string table = ContestTrial.Table("time,y", Enumerable.Range(0, 300)
            .Select(at => new DateTime(2021, 1, 4).AddDays(7 * at))
            .Select(day => (Year: ISOWeek.GetYear(day), Week: ISOWeek.GetWeekOfYear(day)))
            .Select(time => $"{time.Year}-W{time.Week:00},{(time.Week == peak ? 200 : 100) + random.Next(6)}"));
        const string Settings = "data { regression = true, time-column = time }, model { horizon = 70w, candidates = [linear] }";

        var model = new ContestTrial(Settings, table) { IsMasked = false, CellMin = 1, LacksLocalCalendar = isOld }.Run();

        Assert.Equal(
            expected.Split(' '), model.Predict(table)[300..].Where(row => row.Scores[0] > 130).Select(row => row.Kept[0]));
        Assert.Equal(!isOld, model.Model.Plan.DependsOnLeapYears);
    }

    [Fact]
    public void A_year_of_weeks_agrees_with_iso_8601()
    {
        var (random, year) = (new Random(1), new Cycle(52, WeeksPerStep: 1));
        static double ToSteps(DateTime day) => SeriesPlan.ToCell(day) / 7;
        for (int trial = 0; trial < 2000; trial++)
        {
            (int first, int other, var weekday) = (random.Next(1700, 2600), random.Next(1700, 2600), (DayOfWeek)random.Next(6));
            int week = random.Next(ISOWeek.GetWeeksInYear(first)) + 1;
            double time = ToSteps(ISOWeek.ToDateTime(first, week, weekday)), ahead = random.Next(1, 200);

            Assert.Equal(((week - 1) % 52, week == 53), (year.FindPhase(time), year.IsLeapWeek(time)));
            Assert.Equal(ToSteps(ISOWeek.ToDateTime(other, 1, weekday)) + week - 1, year.Shift(time, other - first), 1e-6);
            Assert.InRange(time - year.StepBack(time, time - ahead), ahead - 1e-6, ahead + 53);
        }
    }

    [Theory]
    [InlineData(true, 360)]
    [InlineData(false, 359)]
    public void Christmas_is_the_same_day_of_every_year_except_in_a_released_model(bool isNew, double inCommonYear)
    {
        var series = new SeriesPlan("time", SeriesClock.Seconds, SeriesPlan.SecondsPerDay, 7) { HasLocalCalendar = isNew };
        double[] cells = [SeriesPlan.ToCell(new(2023, 12, 25)), SeriesPlan.ToCell(new(2024, 12, 25))];

        Assert.Equal(
            [inCommonYear, 360], CalendarParts.Compute(new PlannedFeature(FeatureKind.DayOfYear, "time"), cells, series));
    }
}
