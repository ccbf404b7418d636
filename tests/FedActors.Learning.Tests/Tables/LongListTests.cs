using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

public sealed class LongListTests : IDisposable
{
    private static readonly TableOptions Declared = new() { Label = "y", Categorical = ["x"] };

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(1500)]
    [InlineData(3 * ColumnScan.CountedMax)]
    public void Frequent_levels_stay_even_if_they_come_after_all_rare_ones(int rare)
    {
        Table table = Open([.. Enumerable.Range(0, rare).Select(code => $"r{code}"), .. Repeat("f", levels: 3, rows: _ => 20)]);

        Schema schema = SchemaFit.Of(table.Profile, Declared);

        Assert.Equal(["f0", "f1", "f2", "other"], schema.Columns[0].Categories);
        Assert.Equal(rare, table.Read(schema).Examples.Features.ToArray().Chunk(4).Sum(row => row[3]));
    }

    [Fact]
    public void A_site_names_no_level_below_its_threshold()
    {
        ColumnProfile column =
            Open([.. Repeat("c", levels: 1200, rows: level => level < 30 ? 40 - level : 1)]).Profile.Columns[0];

        Assert.Equal(Enumerable.Range(0, 21).Select(level => $"c{level}").Order(), FrequentLevels.Choose(column, 20).Order());
    }

    [Fact]
    public void Sites_with_lists_of_their_own_each_keep_their_most_frequent_levels()
    {
        string[][] sites = [.. "abc".Select(site => FrequentLevels.Choose(
            Open([.. Repeat($"{site}", levels: 600, rows: level => level % 2 == 0 ? 1 : 3)]).Profile.Columns[0], cellMin: 1))];
        string[] all = [.. sites.SelectMany(levels => levels)];

        (string[] levels, string other) = FrequentLevels.Merge(all, sites);

        Assert.Equal((FrequentLevels.CountMax, "other"), (levels.Length, other));
        Assert.Empty(all.Where(level => level[^1] % 2 == 1).Except(levels));
        Assert.Equal(levels, FrequentLevels.Merge([.. all.Reverse()], sites.Reverse()).Levels);
    }

    private static IEnumerable<string> Repeat(string prefix, int levels, Func<int, int> rows) =>
        Enumerable.Range(0, levels).SelectMany(level => Enumerable.Repeat($"{prefix}{level}", rows(level)));

    private Table Open(string[] cells) => Table.Open(
        _directory.Write("a.csv", $"x;y\n{string.Concat(cells.Select((cell, row) => $"{cell};{"ab"[row % 2]}\n"))}"), Declared);
}
