using FedActors.Configuration.Options;
using FedActors.Configuration.Sources;
using FedActors.Data.Examples;
using FedActors.Data.Requests;
using FedActors.Data.Sources;

namespace FedActors.Federation.Tests.DataSets;

public sealed class TimeSplitTests
{
    private static readonly DateTime First = new(2024, 1, 1);

    [Fact]
    public void The_latest_rows_are_tested_and_the_others_arrive_in_order_despite_gaps_and_spellings()
    {
        string[] formats = ["yyyy-MM-dd", "dd.MM.yyyy", "d MMM yyyy", "yyyy-MM-dd HH:mm"];
        using Wards table = Table(row => row == 99 ? "" : First.AddDays(row * row).ToString(formats[row % 4], provider: null));

        SiteExamples local = table.Load("label = died, time-column = When, ignored = [when, name]");
        using SiteRows rows = SiteRows.Open(table.Source("csv { label = died, standardise = false }"),
            new DataRequest { TimeColumn = "when", Ignored = ["when", "name"] });

        Assert.Equal("when", rows.Data.TimeColumn);
        Assert.All([local,
            ExampleSources.Require(table.Run("label = died") with { Data = rows.Data with { Centres = 1 } })], found =>
        {
            Assert.Equal(Enumerable.Range(189, 10), Wards.AgesOf(found.Test).Order());
            Assert.Equal(Enumerable.Range(100, 89).Prepend(199), Wards.AgesOf(found.Train[0]));
        });
    }

    [Fact]
    public void No_kept_row_is_as_late_as_a_held_out_one()
    {
        var random = new Random(1);
        for (int trial = 0; trial < 200; trial++)
        {
            double[] times = [.. random.GetItems([double.NaN, 1, 2, 3, 5, 8, 13], random.Next(20, 60))];

            (int[] earlier, int[] latest) = new TimeSplit(times, People.OnePerRow(times.Length))
                .Divide(Enumerable.Range(0, times.Length), random.NextDouble());

            Assert.Equal(Enumerable.Range(0, times.Length), earlier.Concat(latest).Order());
            Assert.DoesNotContain(latest, row => double.IsNaN(times[row]));
            Assert.False(earlier.Max(row => times[row]) >= latest.Min(row => times[row]));
        }
    }

    [Theory]
    [InlineData("name", "", "holds text")]
    [InlineData("died", "", "is the column to predict")]
    [InlineData("wen", "", "no such column")]
    [InlineData("when", "csv.ignored = [when]", "excludes that column")]
    public void A_column_that_cannot_order_the_rows_is_refused(string column, string site, string expected)
    {
        using Wards table = Table(row => $"{row}");

        Assert.Contains(expected, Assert.Throws<DataRequestException>(
            () => SiteRows.Open(table.Source($"csv.label = died\n{site}"), new DataRequest { TimeColumn = column })).Message);
    }

    [Theory]
    [InlineData(1, true, "", true)]
    [InlineData(2, false, "", true)]
    [InlineData(2, true, "", false)]
    [InlineData(1, false, "time-column = when", false)]
    [InlineData(1, false, "test-share = 0", false)]
    [InlineData(1, false, "csv.ignored = [when]", false)]
    [InlineData(1, false, "ignored = [when]", true)]
    public void Dates_in_order_or_on_a_grid_get_a_warning(int power, bool isShuffled, string settings, bool warns)
    {
        using Wards table = Table(row => $"{First.AddDays(Math.Pow(row, power)):yyyy-MM-dd}", isShuffled);

        Assert.Equal(warns,
            table.Load($"label = died\n{settings}").Lines.Any(note => note.Contains("data.time-column = \"when\"")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Groups_that_span_the_whole_period_get_a_warning(bool areParallel)
    {
        using var table = new Wards(Enumerable.Range(0, 200)
            .Select(row => $"{(areParallel ? row % 20 : row)},{row % 7},{row % 2},m{row / 20}").Prepend("when,age,died,name"));

        Assert.Equal(areParallel, table.Load("label = died, time-column = when, csv.group = name").Lines
            .Any(note => note.Contains("warning: most test rows are earlier")));
    }

    [Theory]
    [InlineData("Day", true)]
    [InlineData("cycle", false)]
    public void A_column_that_may_be_part_of_a_date_is_recommended_only_with_a_condition(string name, bool hasCondition)
    {
        using var table = new Wards(Enumerable.Range(0, 90)
            .Select(row => $"{1 + (row % 30)},{row % 7},{row % 2},{"abc"[row % 3]}").Prepend($"{name},age,died,name"));

        string warning = Assert.Single(table.Load("label = died").Lines, note => note.Contains("time series"));
        Assert.Equal(hasCondition, warning.Contains("whole dates"));
    }

    private static Wards Table(Func<int, string> timeOf, bool isShuffled = true) => new(Enumerable.Range(0, 100)
        .Select(at => isShuffled ? at * 37 % 100 : at)
        .Select(row => $"{timeOf(row)},{100 + row},{(row % 2 == 0 ? "no" : "yes")},{"abc"[row % 3]}")
            .Prepend("when,age,died,name"));
}
