using System.Text;
using FedActors.Core;
using FedActors.Data.Streams;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

public sealed class TextEncodingTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("GB18030", "年龄,性别,血压,结局", "女 男 死亡 存活")]
    [InlineData("Shift_JIS", "年齢,性別,血圧,結果", "女 男 死亡 生存")]
    [InlineData("cp950", "年齡,性別,血壓,結局", "女 男 死亡 存活")]
    [InlineData("EUC-KR", "나이,성별,혈압,결과", "여 남 사망 생존")]
    [InlineData("Windows-1251", "Возраст,Пол,Давление,Исход", "ж м умер выжил")]
    public void A_table_in_a_stated_encoding_is_read_as_in_UTF8(string encoding, string header, string values)
    {
        string[] words = values.Split(' ');
        string text = $"{header}\n" + string.Concat(Enumerable.Range(0, 120)
            .Select(row => $"{20 + (row % 60)},{words[row % 2]},{90 + (row % 47)},{words[2 + (row % 3 % 2)]}\n"));

        Table stated = Open(TextEncoding.Find(encoding)!.GetBytes(text), encoding);

        Assert.Equal(Describe(Open(Encoding.UTF8.GetBytes(text))), Describe(stated));
    }

    [Theory]
    [InlineData("", "\n", null)]
    [InlineData("", "\r", "utf-8")]
    [InlineData("\uFEFF", "\r\n", null)]
    public void Invalid_bytes_get_a_message_with_the_file_the_line_and_the_setting(string mark, string lineEnd, string? stated)
    {
        string valid = $"{mark}city,size{lineEnd}{string.Concat(Enumerable.Repeat($"Köln,1{lineEnd}", 20_000))}";
        byte[] bytes = [.. Encoding.UTF8.GetBytes(valid), .. Encoding.Latin1.GetBytes("Köln,2")];

        var error = Assert.Throws<MalformedInputException>(() => Open(bytes, stated));

        Assert.Matches(@"\.csv: line 20002 has bytes that are not utf-8\..* data\.csv\.encoding .*windows-1252", error.Message);
    }

    [Fact]
    public void A_name_that_a_wrong_encoding_has_garbled_gets_a_message_with_the_setting()
    {
        Table table = Open(TextEncoding.Find("windows-1250")!.GetBytes("wiek,płeć\n1,k\n2,m\n3,k\n"), "windows-1252");

        var error = Assert.Throws<MalformedInputException>(() => SchemaFit.Require(table.Profile, "płeć"));

        Assert.Contains("data.csv.encoding is windows-1252", error.Message);
    }

    [Theory]
    [InlineData("time", "2025-04-28 0{0}:00")]
    [InlineData("order time", "28.04.2025 0{0}:00:30")]
    [InlineData("time", "04/28/2025 1:0{0} PM")]
    public void The_space_in_a_single_column_of_times_is_no_delimiter(string name, string form)
    {
        string text = $"{name}\n{string.Concat(Enumerable.Range(0, 9).Select(row => $"{string.Format(form, row)}\n"))}";

        Table table = Open(Encoding.UTF8.GetBytes(text));

        Assert.Equal((name, 9), (Assert.Single(table.Profile.Columns).Name, table.Profile.Rows));
    }

    private static IEnumerable<string> Describe(Table table) =>
        table.Profile.Columns.Select(column => $"{column.Name} {column.Kind} {string.Join(' ', column.Categories)}");

    private Table Open(byte[] bytes, string? encoding = null) =>
        Table.Open(_directory.Write($"{Guid.NewGuid()}.csv", bytes), new TableOptions { Encoding = encoding });
}
