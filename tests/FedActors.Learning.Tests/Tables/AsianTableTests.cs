using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Options;
using FedActors.Data.Values;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Tests the words and numbers of East Asian tables.</summary>
public sealed class AsianTableTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("暂无数据")]
    [InlineData("不詳")]
    [InlineData("无")]
    [InlineData("データなし")]
    [InlineData("－－")]
    public void A_word_for_missing_is_missing_among_numbers_and_a_level_among_words(string word)
    {
        ColumnProfile area = Profile(word, "88.5", "120.25", "64", word);
        ColumnProfile heating = Profile(word, "集中", "自采暖", "集中", word);

        Assert.Equal((ColumnKind.Number, null, 3, 2), (area.Kind, area.Doubt, area.Present, area.Missing));
        Assert.Equal(2, heating.Categories.Single(level => level.Value == CategoryKey.Plain(word)).Count);
    }

    [Fact]
    public void None_stays_the_lowest_level_of_a_short_scale() =>
        Assert.Equal(["1", "2", "无"], Profile("无", "1", "2", "1", "2", "无").Categories.Select(level => level.Value));

    private ColumnProfile Profile(params string[] cells)
    {
        string text = "x,y\n" + string.Concat(cells.Select((cell, row) => $"\"{cell}\",{row % 2}\n"));
        return Table.Open(_directory.Write("a.csv", text), new TableOptions { Label = "y" }).Profile.Find("x")!;
    }
}
