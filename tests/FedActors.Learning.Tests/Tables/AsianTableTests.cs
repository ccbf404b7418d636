using FedActors.Data.Names;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Tables;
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
    [InlineData("无", true)]
    [InlineData("データなし")]
    [InlineData("－－")]
    public void A_word_for_missing_is_missing_among_numbers_and_a_level_among_words(string word, bool mayMeanZero = false)
    {
        ColumnProfile area = Profile(word, "88.5", "120.25", "64", word);
        ColumnProfile heating = Profile(word, "集中", "自采暖", "集中", word);

        Assert.Equal((ColumnKind.Number, mayMeanZero, 3, 2), (area.Kind, area.Doubt is not null, area.Present, area.Missing));
        Assert.Equal(2, heating.Categories.Single(level => level.Value == CategoryKey.Plain(word)).Count);
    }

    [Fact]
    public void The_check_letter_of_an_identity_number_is_no_unit()
    {
        ColumnProfile column =
            Profile([.. Enumerable.Range(0, 200).Select(row => $"110101198001{37 * row:00000}{"0123456789X"[row % 11]}")]);

        Assert.Equal((ColumnKind.Category, null, null), (column.Kind, column.Unit, column.Doubt));
        Assert.NotNull(column.PassedOver);
    }

    [Fact]
    public void Zero_is_missing_among_compact_dates()
    {
        ColumnProfile column = Profile("20170915", "0", "19970303", "20240229");

        Assert.Equal((ColumnKind.Date, null, 3, 1), (column.Kind, column.Doubt, column.Present, column.Missing));
    }

    [Fact]
    public void None_stays_the_lowest_level_of_a_short_scale() =>
        Assert.Equal(["1", "2", "无"], Profile("无", "1", "2", "1", "2", "无").Categories.Select(level => level.Value));

    [Theory]
    [InlineData("年", 160, "70年", "40年", "50年")]
    [InlineData("年", 160, "７０年", "４０年", "５０年")]
    [InlineData("元/平米", 7.5, "3.2元/平米", "2.8元/平米", "1.5元/平米", "暂无数据")]
    [InlineData("万", 25.5, "5万", "8万", "12.5万", "0")]
    [InlineData("万", 46_034, "9800万", "3.5亿", "1,234万")]
    [InlineData("元", 29_500, "9500元", "1.2万元", "8千元")]
    [InlineData("ones", 20_663, "8563", "1.2万", "100")]
    [InlineData("克", 3_250, "500克", "2千克", "750克")]
    [InlineData(null, 60, "￥10", "￥20", "￥30")]
    public void Numerals_are_converted_to_the_smallest_unit_of_a_column(string? unit, double sum, params string[] cells)
    {
        ColumnProfile column = Profile(cells);

        Assert.Equal((ColumnKind.Number, null, unit), (column.Kind, column.Doubt, column.Unit));
        Assert.Equal(sum, column.Mean * column.Present, 1e-6);
    }

    [Theory]
    [InlineData("万", "2亿", 20_000)]
    [InlineData("万元", "9500元", 0.95)]
    [InlineData("万元", "480", 480)]
    [InlineData("ones", "3万", 30_000)]
    public void A_later_cell_is_read_in_the_unit_of_the_model(string unit, string cell, double expected) =>
        Assert.Equal(expected, double.Parse(UnitText.Without(cell, unit)));

    private ColumnProfile Profile(params string[] cells)
    {
        string text = "x,y\n" + string.Concat(cells.Select((cell, row) => $"\"{cell}\",{row % 2}\n"));
        return Table.Open(_directory.Write("a.csv", text), new TableOptions { Label = "y" }).Profile.Find("x")!;
    }
}
