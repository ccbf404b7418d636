using FedActors.Data.Values;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Tests common spellings of numbers, dates and categories.</summary>
public sealed class SpellingTests
{
    [Theory]
    [InlineData("36.5", 36.5)]
    [InlineData("-0.125", -0.125)]
    [InlineData("1,234.56", 1234.56)]
    [InlineData("1.234,56", 1234.56)]
    [InlineData("1 234,56", 1234.56)]
    [InlineData("1\u202F234,56", 1234.56)]
    [InlineData("1'234.56", 1234.56)]
    [InlineData("1,234,567", 1234567)]
    [InlineData("36,5", 36.5)]
    [InlineData("0,125", 0.125)]
    [InlineData("\u22123", -3)]
    [InlineData("+3", 3)]
    [InlineData("2e-3", 0.002)]
    [InlineData("1.5E3", 1500)]
    [InlineData(".5", 0.5)]
    [InlineData("5.", 5)]
    [InlineData("12%", 0.12)]
    [InlineData("12,5 %", 0.125)]
    [InlineData("<0.5", 0.5)]
    [InlineData(">= 100", 100)]
    [InlineData("$1,200.50", 1200.5)]
    [InlineData("35 \u20AC", 35)]
    [InlineData("1.591,35-", -1591.35)]
    [InlineData("250-", -250)]
    [InlineData("2-", -2)]
    [InlineData("-$718.06", -718.06)]
    [InlineData("₹12,34,567.50", 1234567.5)]
    [InlineData("1,23,456", 123456)]
    [InlineData("５２１．６０", 521.6)]
    [InlineData("123456789012345678", 123456789012345678)]
    [InlineData("0.1234567890123456789", 0.1234567890123456789)]
    public void Numbers_of_several_countries_are_read(string text, double expected)
    {
        NumberSigns signs = NumberSigns.None;

        Assert.True(NumberText.TryRead(text, '.', out double number, ref signs));
        Assert.Equal(expected, number);
    }

    [Theory]
    [InlineData("1.234", '.', 1.234)]
    [InlineData("1.234", ',', 1234)]
    [InlineData("1,234", '.', 1234)]
    [InlineData("1,234", ',', 1.234)]
    [InlineData("0.234", ',', 0.234)]
    [InlineData("1234.567", ',', 1234.567)]
    [InlineData("2.011E3", ',', 2011)]
    public void One_mark_before_three_digits_is_what_the_caller_says(string text, char openDecimal, double expected)
    {
        NumberSigns signs = NumberSigns.None;

        Assert.True(NumberText.TryRead(text, openDecimal, out double number, ref signs));
        Assert.Equal(expected, number);
    }

    [Theory]
    [InlineData("")]
    [InlineData("-")]
    [InlineData(".")]
    [InlineData("2x")]
    [InlineData("1,23,45")]
    [InlineData("1,23,456,789")]
    [InlineData("1.23.456")]
    [InlineData("12.34.56")]
    [InlineData("192.168.1.1")]
    [InlineData("2024-01-03")]
    [InlineData("A11")]
    [InlineData("1.2,3,4")]
    [InlineData("Infinity")]
    [InlineData("1 2")]
    [InlineData("2+")]
    [InlineData("-250-")]
    [InlineData("%")]
    public void Other_texts_are_no_numbers(string text)
    {
        NumberSigns signs = NumberSigns.None;

        Assert.False(NumberText.TryRead(text, '.', out _, ref signs));
        Assert.Equal(NumberSigns.None, signs);
    }

    [Theory]
    [InlineData("1970-01-02", 1)]
    [InlineData("1970/1/3", 2)]
    [InlineData("3.1.1970", 2)]
    [InlineData("31/12/1969", -1)]
    [InlineData("12/31/1969", -1)]
    [InlineData("02/01/1970", 1)]
    [InlineData("2 Jan 1970", 1)]
    [InlineData("Jan 2, 1970", 1)]
    [InlineData("02-Jan-70", 1)]
    [InlineData("2. Jänner 1970", 1)]
    [InlineData("1. März 1970", 59)]
    [InlineData("1er f\u00E9vrier 1970", 31)]
    [InlineData("1 fe\u0301vr. 1970", 31)]
    [InlineData("2 de Enero de 1970", 1)]
    [InlineData("3-dic-1969", -29)]
    [InlineData("2 gen 1970", 1)]
    [InlineData("1 de fevereiro de 1970", 31)]
    [InlineData("1 mrt 1970", 59)]
    [InlineData("2 STYCZNIA 1970", 1)]
    [InlineData("2. ledna 1970", 1)]
    [InlineData("1. července 1970", 181)]
    [InlineData("1. marraskuuta 1970", 304)]
    [InlineData("2 января 1970", 1)]
    [InlineData("1970. febr. 1.", 31)]
    [InlineData("January 2nd, 1970", 1)]
    [InlineData("1 Febuary 1970", 31)]
    [InlineData("1970年1月2日", 1)]
    [InlineData("１９７０／０１／０２", 1)]
    [InlineData("1970-02", 31)]
    [InlineData("02/1970", 31)]
    [InlineData("Feb 1970", 31)]
    [InlineData("1970-01-02 12:00", 1.5)]
    [InlineData("1970-01-02T18:00:00.000Z", 1.75)]
    [InlineData("1970-01-02T02:00:00+02:00", 1)]
    [InlineData("1/2/1970 6:00 PM", 31.75)]
    [InlineData("06:00", 0.25)]
    [InlineData("36:00", 1.5)]
    [InlineData("-36:00:00", -1.5)]
    [InlineData("48000:00:00", 2000)]
    [InlineData("02JAN1970", 1)]
    [InlineData("02JAN1970:12:00:00", 1.5)]
    [InlineData("02-JAN-70 06.00.00.000000000 PM", 1.75)]
    [InlineData("02.01.70 06:00:00,000000", 1.25)]
    [InlineData("19700102", 1)]
    [InlineData("1.06:00:00", 1.25)]
    [InlineData("-400.12:00:00.0000000", -400.5)]
    [InlineData("19700102T120000", 1.5)]
    [InlineData("19700102180000", 1.75)]
    [InlineData("Fr, 02.01.1970 12:00 Uhr", 1.5)]
    [InlineData("Fri, 2 Jan 1970 12:00:00 GMT", 1.5)]
    public void Dates_are_days(string text, double expected)
    {
        DateSigns signs = DateSigns.None;

        Assert.True(DateText.TryRead(text, DateOrder.DayFirst, out double days, ref signs));
        Assert.Equal(expected, days, 1e-9);
    }

    [Theory]
    [InlineData("31.2.2024")]
    [InlineData("24-01-03")]
    [InlineData("1970-13-01")]
    [InlineData("13/13/2024")]
    [InlineData("1.2.2024 25:00")]
    [InlineData("20241301")]
    [InlineData("1.25:00:00")]
    [InlineData("5A11")]
    [InlineData("room 3")]
    [InlineData("A/5 21171")]
    [InlineData("1-2")]
    [InlineData("2024-13")]
    [InlineData("2024-1")]
    [InlineData("Mai 24")]
    [InlineData("3 de 4 de 2024 de")]
    [InlineData("1xy January 2024")]
    public void Other_texts_are_no_dates(string text)
    {
        DateSigns signs = DateSigns.None;

        Assert.False(DateText.TryRead(text, DateOrder.DayFirst, out _, ref signs));
    }
}
