using FedActors.Data.Tables;
using FedActors.Data.Tables.Columns;
using FedActors.Data.Tables.Options;
using FedActors.Data.Values;
using FedActors.Learning.Tables;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Tests cells that contradict the rest of their column, the table of columns or a setting.</summary>
public sealed class ContradictionTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("line 3: \"former\" is not yes or no", "no", "former", "yes")]
    [InlineData("the value -1 is not yes or no", "0", "-1", "1")]
    [InlineData(null, "no", "unknown", "Y")]
    public void Only_two_answers_fit_their_kind(string? says, params string[] cells)
    {
        string? doubt = Open(Store(ColumnType.YesNo), cells).Profile.Columns[0].Doubt;

        Assert.Equal(says, doubt?.Split(',')[0]);
    }

    [Fact]
    public void A_column_without_any_cell_of_its_kind_is_not_taken_for_empty()
    {
        Table table = Open(Store(ColumnType.Date), "44927", "45300", "45001");

        Assert.Contains("is not a date", Assert.ThrowsAny<Exception>(() => SchemaFit.Of(table.Profile, table.Options)).Message);
    }

    [Theory]
    [InlineData(true, "01/02/2024", "03/25/2024")]
    [InlineData(false, "01/02/2024", "25/03/2024")]
    [InlineData(false, "01/22/2024", "03/25/2024")]
    public void A_stated_order_is_doubted_if_it_would_flip_only_some_dates(bool isDoubted, params string[] cells) =>
        Assert.Equal(isDoubted, Open(new() { Dates = DateOrder.DayFirst }, cells).Profile.Columns[0].Doubt is not null);

    [Theory]
    [InlineData("10.5 L", "19.5 H")]
    [InlineData("10.5↓", "19.5↑")]
    public void A_flag_of_a_laboratory_is_neither_a_unit_nor_a_doubt(string low, string high)
    {
        string[] plain = [.. Enumerable.Range(-10, 21).Select(step => $"{150 + step}e-1")];

        ColumnProfile column = Open(new(), [.. plain, low, high]).Profile.Columns[0];

        Assert.Equal((ColumnKind.Number, null, null, 23), (column.Kind, column.Doubt, column.Unit, column.Present));
        Assert.Equal(15, column.Mean, 1e-9);
        Assert.NotNull(Open(new(), [.. plain, low, "900 mL"]).Profile.Columns[0].Doubt);
    }

    [Theory]
    [InlineData("$", 26_367.0)]
    [InlineData("", null)]
    public void A_comma_after_a_dollar_sign_groups_thousands(string currency, double? mean)
    {
        ColumnProfile column = Open(new(), $"\"{currency}51,884\"", $"{currency}850").Profile.Columns[0];

        Assert.Equal(mean, column.Doubt is null ? column.Mean : null);
    }

    private static TableOptions Store(ColumnType kind) => new() { Columns = new([new ColumnEntry("x") { Kind = kind }]) };

    private Table Open(TableOptions options, params string[] cells) => Table.Open(
        _directory.Write("a.csv", $"x,z,y\n{string.Concat(cells.Select((cell, row) => $"{cell},{row * row},{"ab"[row % 2]}\n"))}"),
        options with { Label = "y", HasHeader = true });
}
