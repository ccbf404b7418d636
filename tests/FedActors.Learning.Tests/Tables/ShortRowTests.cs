using FedActors.Core;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

public sealed class ShortRowTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(12)]
    [InlineData(36)]
    public void Rows_that_omit_an_empty_last_field_read_as_if_they_had_it(int omitted)
    {
        string[] Read(string end) => Open(row => row < omitted ? end : $",{row % 5}.5", table =>
            (string[])[.. table.EachRow().Select(row => string.Join('|', row.Texts())), $"{table.Profile.Columns[2].Mean}"]);

        Assert.Equal(Read(","), Read(""));
    }

    [Theory]
    [InlineData(2, ",1")]
    [InlineData(5, ",")]
    [InlineData(40, "")]
    public void Short_rows_are_refused_if_they_are_rare_or_the_file_writes_empty_fields(int omitted, string next)
    {
        string End(int row) => (row - omitted) switch { < 0 => "", 0 => next, _ => ",1" };

        Assert.Contains("has 2 fields", Assert.ThrowsAny<MalformedInputException>(() => Open(End, table => table)).Message);
    }

    [Theory]
    [InlineData("")]
    [InlineData(",,")]
    public void Chinese_remarks_below_a_table_are_no_rows(string padding)
    {
        string remarks = $"\n注：每五年轮换一次基期。{padding}\n数据来源：国家统计局{padding}";

        Assert.Equal(40, Open(row => row < 39 ? ",1" : $",2{remarks}", table => table.Profile.Rows));
    }

    private static T Open<T>(Func<int, string> end, Func<Table, T> read)
    {
        using var directory = new TemporaryDirectory();
        IEnumerable<string> rows = Enumerable.Range(0, 40).Select(row => $"{2000 + row},{100 + (row * 7 % 11)}{end(row)}");
        string path = Path.Combine(directory.Path, "prices.csv");
        File.WriteAllLines(path, rows.Prepend("year,price,growth"));
        return read(Table.Open(path, new TableOptions()));
    }
}
