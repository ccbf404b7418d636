using FedActors.Computations.Statistics;
using FedActors.Data.Schemas;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Scanning;
using FedActors.Learning.Tables;

namespace FedActors.Federation.Tests.Agreement;

/// <summary>Tests that the sites' column sums give the same statistics as the pooled rows.</summary>
public sealed class ColumnSumsTests
{
    [Fact]
    public void Means_and_deviations_are_those_of_all_rows()
    {
        var random = new Random(5);
        double[] Draw(int count, double mean, double deviation) => [.. Enumerable.Range(0, count).Select(_ => mean + (deviation * (random.NextDouble() + random.NextDouble() - 1)))];

        // Large values with a small spread, such as years, lose precision first in float32 sums.
        double[][] years = [Draw(700, 2021, 3), Draw(40, 1999, 1), Draw(1, 2010, 0)], incomes = [Draw(700, 4e5, 1e5), Draw(40, 1e6, 1e5), Draw(1, 0, 0)];
        TableProfile[] sites = [.. years.Zip(incomes, (year, income) => Profile(year, income))];
        FederationStatistics found = AddUp(sites, out Schema draft);

        Assert.Equal(741, found.Rows);
        foreach ((int column, double[][] values) in new[] { (0, years), (1, incomes) })
        {
            double[] all = [.. values.SelectMany(each => each)];
            double mean = all.Average(), deviation = Math.Sqrt(all.Average(value => (value - mean) * (value - mean)));
            Assert.Equal(mean, found.Columns[column].Mean!.Value, deviation * 1e-5);
            Assert.Equal(deviation, found.Columns[column].Deviation!.Value, deviation * 1e-4);
            Array.Sort(all);
            Assert.Equal(all[all.Length / 2], found.Columns[column].Quantiles![2], deviation * 0.15);
        }

        Assert.Equal([371, 370], found.Columns[^1].Categories!.Select(category => category.Count));
        Schema schema = found.Complete(draft);
        Assert.Equal(found.Columns[0].Mean, schema.Columns[0].Mean);
        Assert.Equal(found.Columns[0].Mean, schema.Columns[0].FillNumber);
    }

    [Fact]
    public void A_column_that_never_changes_is_not_blown_up()
    {
        Schema schema = AddUp([Profile([7, 7, 7], [1, 2, 3]), Profile([7, 7], [4, 5])], out Schema draft).Complete(draft);
        Assert.Equal((7.0, 1.0), (schema.Columns[0].Mean, schema.Columns[0].Deviation));
    }

    [Fact]
    public void A_site_that_writes_grams_where_others_write_kilograms_is_noticed_by_these()
    {
        TableProfile[] sites = [Profile([1, 2, 3, 4], [70, 80, 75, 64]), Profile([2, 3, 1, 4], [66, 91, 72, 59]), Profile([4, 1, 2, 3], [71_000, 84_000, 62_000, 90_000])];
        Schema schema = AddUp(sites, out Schema draft).Complete(draft);
        Assert.Contains("\"income\"", UnitDoubt.Of(schema, sites[0]), StringComparison.Ordinal);
        Assert.Null(UnitDoubt.Of(AddUp(sites[..2], out draft).Complete(draft), sites[0]));
    }

    [Fact]
    public void A_latitude_that_differs_between_sites_has_no_other_unit()
    {
        TableProfile[] sites = [Profile([1, 2, 3, 4], [40.1, 40.2, 40.3, 40]), Profile([2, 3, 1, 4], [31.1, 31.2, 31.3, 31])];
        Schema schema = AddUp(sites, out Schema draft).Complete(draft);
        Assert.All(sites, site => Assert.Null(UnitDoubt.Of(schema, site)));
    }

    private static FederationStatistics AddUp(TableProfile[] sites, out Schema draft)
    {
        var agreed = new AgreedColumns(sites, cellMin: 1, isMasked: false);
        draft = agreed.Draft.Schema;
        return agreed.Statistics;
    }

    private static TableProfile Profile(double[] years, double[] incomes)
    {
        int yes = years.Length / 2;
        return new TableProfile
        {
            Source = "test.csv",
            Rows = years.Length,
            Columns =
            [
                Number("year", years), Number("income", incomes),
                new ColumnProfile("y", ColumnKind.Category) { Present = years.Length, Missing = 0, Categories = [new CategoryCount("a", years.Length - yes), new CategoryCount("b", yes)] },
            ],
        };
    }

    private static ColumnProfile Number(string name, double[] values)
    {
        double mean = values.Average();
        double[] sorted = [.. values.Order()];
        return new ColumnProfile(name, ColumnKind.Number)
        {
            Present = values.Length, Missing = 0, Mean = mean, Squares = values.Sum(value => (value - mean) * (value - mean)),
            Quantiles = [.. Enumerable.Range(0, 101).Select(i => sorted[(int)Math.Round(i / 100.0 * (sorted.Length - 1))])],
        };
    }
}
