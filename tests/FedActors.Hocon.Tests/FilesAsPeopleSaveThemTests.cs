using System.Text;
using FedActors.Hocon.Syntax;
using FedActors.Hocon.Values;

namespace FedActors.Hocon.Tests;

/// <summary>Tests files from Windows, from old editors, and from users who are used to another notation.</summary>
public sealed class FilesAsPeopleSaveThemTests
{
    private const string Clean = "# my run\nname = mine\nrun {\n  rounds = 1\n}\nnote = \"São Paulo\"\n";

    public static TheoryData<string, byte[]> Encoded() => new()
    {
        { "UTF-8 with a mark", [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(Clean)] },
        { "UTF-16", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Clean)] },
        { "UTF-16, big end first", [.. Encoding.BigEndianUnicode.Preamble, .. Encoding.BigEndianUnicode.GetBytes(Clean)] },
        { "UTF-32", [.. Encoding.UTF32.Preamble, .. Encoding.UTF32.GetBytes(Clean)] },
        { "Windows' line ends", Encoding.UTF8.GetBytes(Clean.Replace("\n", "\r\n")) },
        { "old Macs' line ends", Encoding.UTF8.GetBytes(Clean.Replace('\n', '\r')) },
        { "two kinds of line ends", Encoding.UTF8.GetBytes(Clean.Replace("# my run\n", "# my run\r")) },
    };

    [Theory]
    [MemberData(nameof(Encoded))]
    public void File_reads_the_same_however_it_was_saved(string how, byte[] bytes)
    {
        var root = HoconDocument.ParseFile("run.conf", new HoconParseOptions { ReadFile = _ => bytes });
        Assert.True(HoconDocument.ParseText(Clean).ToCanonicalJson() == root.ToCanonicalJson(), how);
        Assert.Equal(3, root.Fields["run"].KeyOrigin.Line);
    }

    [Fact]
    public void UTF16_without_a_mark_is_refused()
    {
        var options = new HoconParseOptions { ReadFile = _ => Encoding.Unicode.GetBytes(Clean) };
        var error = Assert.Throws<HoconException>(() => HoconDocument.ParseFile("run.conf", options));
        Assert.StartsWith("run.conf:1:1: found zero bytes", error.Message);
    }

    [Fact]
    public void Legacy_letter_is_named_with_its_place()
    {
        var bytes = Encoding.Latin1.GetBytes("a = 1\nname = \"Köln\"");
        var error = Assert.Throws<HoconException>(() => HoconDocument.ParseFile("run.conf", new HoconParseOptions { ReadFile = _ => bytes }));
        Assert.Equal("run.conf:2:10: found the byte F6, which is not UTF-8 (in Windows-1252 it is 'ö'); save the file as UTF-8.", error.Message);
    }

    [Theory]
    [InlineData("rate = 0,05\nb = 1", "t:1:8: rate: found 0,05, which has a decimal comma; write 0.05.")]
    [InlineData("run { rate = -1,5 }", "t:1:14: run.rate: found -1,5, which has a decimal comma; write -1.5.")]
    [InlineData("wait = 1,5 s, b = 1", "t:1:8: wait: found 1,5, which has a decimal comma; write 1.5.")]
    [InlineData("rate = 0,125", "write 0.125.")]
    [InlineData("rounds = 1,000", "t:1:10: rounds: found 1,000, which has a comma; write 1000, or 1.000 if you mean a decimal number.")]
    [InlineData("rounds = 1,000,000", "found 1,000,000, which has thousands separators")]
    [InlineData("rates = [0,05, 0,1]", "t:1:10: rates: found 0,05, which has a decimal comma; write 0.05.")]
    public void Decimal_comma_is_named(string text, string message) => AssertRefused(text, message);

    [Fact]
    public void Numbers_that_only_look_like_a_decimal_comma_are_read() =>
        Assert.Equal(
            """{"a":1,"b":[0,5,10],"c":["75","01","02"],"05":2}""".Length,
            HoconDocument.ParseText("a=1,05=2\nb=[0,5,10]\nc=[\"75\",01,02]").ToCanonicalJson().Length);

    [Theory]
    [InlineData("a = 1\nname =\nmodel.kind = x", "t:2:1: name: found no value after the setting's name; add a value")]
    [InlineData("name = # later\nrun { rounds = 1 }", "t:1:1: name: found no value")]
    [InlineData("name =\ninclude \"x\"", "t:1:1: name: found no value")]
    [InlineData("name =\nsteps += 1", "t:1:1: name: found no value")]
    [InlineData("name =", "t:1:1: name: found no value")]
    [InlineData("data:\n  source: csv", "t:1:1: data: found no value")]
    [InlineData("rounds 10\nb = 2", "t:1:1: rounds 10: found a name without a value; write rounds = 10.")]
    public void Setting_without_a_value_is_named_where_it_stands(string text, string message) => AssertRefused(text, message);

    [Theory]
    [InlineData("a := 1", "found '=' where a value is expected; remove the extra '=' or ':'.")]
    [InlineData("a == 1", "remove the extra '=' or ':'.")]
    [InlineData("[data]\nsource = csv", "write a section as name { ... }, not [name].")]
    [InlineData("a = “my run”", "t:1:5: a: found “my run” in typographic quotes, which would be part of the text; use straight double quotes: \"my run\".")]
    [InlineData("a = „one, two“", "in typographic quotes")]
    [InlineData("a = 'x.csv'", "t:1:5: a: found 'x.csv' in single quotes, which would be part of the text; use straight double quotes: \"x.csv\".")]
    [InlineData("a = 1 }\nb = 2", "t:1:7: found '}' after a value; no '{' is open here")]
    [InlineData("a = 1\n}", "t:2:1: found '}' where a setting's name is expected; no '{' is open here")]
    [InlineData("data {\n  csv {\n    file = x\n}\nrun { rounds = 1 }", "opens at t:1:6; close it with '}', perhaps before line 4, whose '}' closes the object that opens at t:2:7.")]
    public void Other_notation_is_refused_with_ours(string text, string message) => AssertRefused(text, message);

    [Theory]
    [InlineData("a = 'tis the season")]
    [InlineData("a = l’hôpital")]
    [InlineData("a = “one” or “two”")]
    [InlineData("a = \"'x'\"")]
    public void Quotes_that_are_a_part_of_a_text_stay_in_it(string text) =>
        Assert.Equal(text[4..].Trim('"'), ((HoconScalar)HoconDocument.ParseText(text).Fields["a"].Value).Text);

    [Theory]
    [InlineData("""f = "C:\data\patients.csv" """, """t:1:8: f: found an unknown escape sequence;""")]
    [InlineData("""f = "C:\data\patients.csv" """, """Write a path as "C:/data/patients.csv" or "C:\\data\\patients.csv".""")]
    [InlineData("""f = "C:\new\table.csv" """, """it would be C:\new\table.csv, with control characters. Write a path as "C:/new/table.csv" or "C:\\new\\table.csv".""")]
    [InlineData("""f = "C:\\data\new.csv" """, """Write a path as "C:/data/new.csv" or "C:\\data\\new.csv".""")]
    [InlineData("""f = "C:\new\" """, "is an escaped quote")]
    [InlineData("""f = data\patients.csv""", "found a backslash outside quotes. Write a path as")]
    public void Path_of_Windows_is_refused_with_the_way_to_write_it(string text, string message) => AssertRefused(text, message);

    [Fact]
    public void Path_of_Windows_in_a_properties_file_is_refused_too()
    {
        var bytes = Encoding.UTF8.GetBytes("a=1\rfile=C:\\data\\x.csv\r");
        var error = Assert.Throws<HoconException>(() => HoconDocument.ParseFile("run.properties", new HoconParseOptions { ReadFile = _ => bytes }));
        Assert.Equal("run.properties:2:1: found a path whose backslashes are read as escape sequences. Write it as C:/data/x.csv.", error.Message);
    }

    [Theory]
    [InlineData("10", "10")]
    [InlineData("[1, 2]", "[1,2]")]
    [InlineData("trimmed-mean", "\"trimmed-mean\"")]
    [InlineData("first, second", "\"first, second\"")]
    [InlineData("C# and \"F#\"", "\"C# and \\\"F#\\\"\"")]
    [InlineData("\"a:b\"", "\"a:b\"")]
    [InlineData("C:\\data", "\"C:\\\\data\"")]
    [InlineData("", "\"\"")]
    public void Text_out_of_a_list_becomes_an_override_of_one_value(string text, string json)
    {
        var options = new HoconParseOptions { Overrides = [HoconDocument.Assignment("a.b", text)] };
        Assert.Equal($$$"""{"a":{"b":{{{json}}}}}""", HoconDocument.ParseText("", "t", options).ToCanonicalJson());
    }

    [Fact]
    public void Choices_and_booleans_are_read_in_any_case()
    {
        var section = new ConfigSection(HoconDocument.ParseText("kind = \"Array \", on = True, off = NO"));
        Assert.Equal(HoconKind.Array, section.Choice("kind", HoconKind.Null));
        Assert.True(section.Bool("on", false));
        Assert.False(section.Bool("off", true));
    }

    [Fact]
    public void Long_text_is_not_cut_within_an_emoji()
    {
        var root = HoconDocument.ParseText($"a = \"{new string('x', 59)}🚀 and more\"");
        var error = Assert.Throws<HoconException>(() => new ConfigSection(root).Int("a", 1));
        Assert.Contains("xxx...\"", error.Message);
        Assert.DoesNotContain(error.Message, char.IsSurrogate);
    }

    private static void AssertRefused(string text, string message) =>
        Assert.Contains(message, Assert.Throws<HoconException>(() => HoconDocument.ParseText(text, "t")).Message);
}
