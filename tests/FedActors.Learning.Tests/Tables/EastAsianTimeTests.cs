using FedActors.Data.Values;

namespace FedActors.Learning.Tests.Tables;

public sealed class EastAsianTimeTests
{
    [Theory]
    [InlineData("2021年5月", "2021-05-01")]
    [InlineData("2021年05月份", "2021-05-01")]
    [InlineData("２０２１年５月３日", "2021-05-03")]
    [InlineData("二〇二一年十二月二十一日", "2021-12-21")]
    [InlineData("2021年5月3号 星期一", "2021-05-03")]
    [InlineData("2021年5月3日13时", "2021-05-03 13:00")]
    [InlineData("2021年5月3日 下午1点30分", "2021-05-03 13:30")]
    [InlineData("2021/5/3 上午 12:15:00", "2021-05-03 00:15")]
    [InlineData("2021年5月3日(月) 13時45分10秒", "2021-05-03 13:45:10")]
    [InlineData("令和元年5月3日", "2019-05-03")]
    [InlineData("民國110年5月", "2021-05-01")]
    [InlineData("110年5月3日", "2021-05-03")]
    [InlineData("2021년 5월 3일 월요일", "2021-05-03")]
    [InlineData("2021. 5. 3. 오후 1:30", "2021-05-03 13:30")]
    [InlineData("13时45分", "13:45")]
    public void A_time_is_that_of_its_iso_spelling(string text, string iso) => Assert.Equal(Read(iso)!.Value, Read(text));

    [Theory]
    [InlineData("70年")]
    [InlineData("3年5月")]
    [InlineData("85点")]
    [InlineData("13时")]
    [InlineData("2021年13月")]
    [InlineData("2021年2月30日")]
    [InlineData("2021年1-3月份")]
    public void A_quantity_or_an_impossible_day_is_no_date(string text) => Assert.Null(Read(text));

    [Theory]
    [InlineData("2021年第二季度", "Quarter", "2021-04-01")]
    [InlineData("2021年2季度", "Quarter", "2021-04-01")]
    [InlineData("2021年Q2", "Quarter", "2021-04-01")]
    [InlineData("2021年第2四半期", "Quarter", "2021-04-01")]
    [InlineData("2021년 2/4분기", "Quarter", "2021-04-01")]
    [InlineData("２０２１年第２週", "Week", "2021-01-11")]
    [InlineData("2021년 2주차", "Week", "2021-01-11")]
    [InlineData("2021年2月", "Month", "2021-02-01")]
    [InlineData("2021年度", "Year", "2021-01-01")]
    public void A_period_has_only_its_own_unit(string text, string unit, string start) => Assert.Equal(
        [$"{unit} {start}"],
        PeriodText.Units.Where(each => PeriodText.Read(text, each) is not null)
            .Select(each => $"{each} {PeriodText.Read(text, each):yyyy-MM-dd}"));

    private static double? Read(string text)
    {
        DateSigns signs = DateSigns.None;
        return DateText.TryRead(text, DateOrder.DayFirst, out double days, ref signs) ? days : null;
    }
}
