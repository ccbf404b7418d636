using System.Text;
using FedActors.Core;
using FedActors.Data.Streams;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

public sealed class LegacyEncodingTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("GB18030", "年龄,性别,血压,结局", "女 男 死亡 存活")]
    [InlineData("GB18030", "年龄,性别,血压,结局", "f m yes no")]
    [InlineData("GB18030", "age,sex,pressure,died", "女 男 yes no")]
    [InlineData("GB18030", "BMI指数,性别,血压mmHg,结局", "女 男 死亡 存活")]
    [InlineData("Shift_JIS", "年齢,性別,血圧,結果", "女 男 死亡 生存")]
    [InlineData("Shift_JIS", "年齢,性別,スコア,結果", "女性 男性 はい いいえ")]
    [InlineData("Big5", "年齡,性別,血壓,結局", "女 男 死亡 存活")]
    [InlineData("EUC-KR", "나이,성별,혈압,결과", "여 남 사망 생존")]
    [InlineData("Windows-1251", "Возраст,Пол,Давление,Исход", "ж м умер выжил")]
    [InlineData("Windows-1251", "age,sex,pressure,died", "Ж М да нет")]
    public void A_table_is_read_as_in_UTF8_and_the_encoding_is_named(string encoding, string header, string values)
    {
        string[] words = values.Split(' ');
        string text = $"{header}\n" + string.Concat(Enumerable.Range(0, 120)
            .Select(row => $"{20 + (row % 60)},{words[row % 2]},{90 + (row % 47)},{words[2 + (row % 3 % 2)]}\n"));

        Table legacy = Open(TextEncoding.Named(encoding, "").GetBytes(text)), plain = Open(Encoding.UTF8.GetBytes(text));

        Assert.Equal(Describe(plain), Describe(legacy));
        Assert.Contains($"is read as {encoding}; set data.csv.encoding", legacy.Profile.EncodingHint);
    }

    [Theory]
    [InlineData("cp936", "GB18030", "年龄,性别,血压,吸烟\n61,女,130,否\n")]
    [InlineData("cp950", "Big5", "年齡,性別,血壓,吸菸\n61,女,130,否\n")]
    public void A_single_row_to_predict_is_enough(string written, string encoding, string text) =>
        Assert.Contains($"is read as {encoding};", Open(TextEncoding.Named(written, "").GetBytes(text)).Profile.EncodingNote);

    [Fact]
    public void Any_choice_of_Western_words_and_symbols_stays_Windows_1252()
    {
        string[] words = ("Größe männlich überlebt Maße süß Öl âge décès été à où créé situação não óbito São coração año niño "
            + "¿sí? ålder kön Å Ö ø æ þrýstingur það hyvää jää päätös öö città però µg/l µmol °C °F m² m³ ± ½ × § € £ ‰ "
            + "“yes” it’s – — … •••").Split(' ');
        var random = new Random(72);
        for (int table = 0; table < 3000; table++)
        {
            string[] chosen = random.GetItems(words, random.Next(1, 6));
            string text = string.Join(',', random.GetItems(chosen, random.Next(1, 60)));
            text = table % 2 == 0 ? text : text.Replace('µ', 'u').ToUpperInvariant();

            Encoding? found = LegacyEncoding.Detect(new MemoryStream(TextEncoding.Named("windows-1252", "").GetBytes(text)));

            Assert.True(found is null, $"{string.Join(' ', chosen)} passes for {found?.WebName}");
        }
    }

    [Fact]
    public void A_name_that_an_unknown_encoding_has_garbled_gets_a_message_with_the_setting()
    {
        Table table = Open(TextEncoding.Named("windows-1250", "").GetBytes("wiek,płeć\n1,k\n2,m\n3,k\n"));

        var error = Assert.Throws<MalformedInputException>(() => SchemaFit.Require(table.Profile, "płeć"));

        Assert.Contains("is read as Windows-1252; set data.csv.encoding", error.Message);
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

    private Table Open(byte[] bytes) => Table.Open(_directory.Write($"{Guid.NewGuid()}.csv", bytes), new TableOptions());
}
