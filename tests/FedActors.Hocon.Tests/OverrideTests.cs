using System.Text.Json.Nodes;
using FedActors.Hocon.Syntax;
using FedActors.Hocon.Values;

namespace FedActors.Hocon.Tests;

public sealed class OverrideTests
{
    [Fact]
    public void Override_replaces_one_setting_and_leaves_the_rest()
    {
        var root = With("a { b = 1, c = 2 }", "a.b=[1, x y]");
        Assert.Equal("""{"a":{"b":[1,"x y"],"c":2}}""", root.ToCanonicalJson());
    }

    [Theory]
    [InlineData(@"C:\Python312\python.exe", @"C:\Python312\python.exe")]
    [InlineData(@"C:\Program Files (x86)\tools\new.exe", @"C:\Program Files (x86)\tools\new.exe")]
    [InlineData("C:/Python312/python.exe", "C:/Python312/python.exe")]
    [InlineData(@"""C:\Python312\python.exe""", @"C:\Python312\python.exe")]
    [InlineData(@"\\server\share\a.csv", @"\\server\share\a.csv")]
    [InlineData(@".venv\Scripts\python.exe", @".venv\Scripts\python.exe")]
    [InlineData(@"""C:\\a\\b""", @"C:\a\b")]
    [InlineData(@"x # \y", "x")]
    public void Override_takes_a_Windows_path_literally_unless_it_is_valid_HOCON(string written, string expected) =>
        Assert.Equal(expected, JsonNode.Parse(With("", $"a={written}").ToCanonicalJson())!["a"]!.ToString());

    [Fact]
    public void Override_may_refer_and_append_to_the_configuration()
    {
        var root = With("a = [1], b = 2", "a += ${b}");
        Assert.Equal("""{"a":[1,2],"b":2}""", root.ToCanonicalJson());
    }

    [Fact]
    public void Override_in_the_options_is_followed_by_computed_values()
    {
        var root = HoconDocument.ParseText("lr = 1, warm.lr = ${lr}", "t", new HoconParseOptions { Overrides = ["lr=2", "x.y=3"] });
        Assert.Equal("""{"lr":2,"warm":{"lr":2},"x":{"y":3}}""", root.ToCanonicalJson());
    }

    [Fact]
    public void Wrong_value_of_an_override_is_shown_as_the_override()
    {
        var root = With("rounds = 1", "rounds=many");
        var error = Assert.Throws<HoconException>(() => new ConfigSection(root).Int("rounds", 1));
        Assert.StartsWith("--set rounds=many: rounds: found the text \"many\"", error.Message);
    }

    [Theory]
    [InlineData("rounds")]
    [InlineData("rounds=")]
    [InlineData("=1")]
    [InlineData("[1]")]
    [InlineData("a=${missing}")]
    public void Malformed_override_is_told(string assignment)
    {
        var error = Assert.Throws<HoconException>(() => With("", assignment));
        Assert.StartsWith($"--set {assignment}: ", error.Message);
    }

    [Fact]
    public void Address_without_quotes_is_shown_how_a_shell_keeps_them()
    {
        var error = Assert.Throws<HoconException>(() => With("", "listen=0.0.0.0:80"));
        Assert.EndsWith("must be in double quotes, and the whole argument in single quotes: --set 'name=\"0.0.0.0:7443\"'.", error.Message);
    }

    private static HoconObject With(string text, string assignment) => HoconDocument.ParseText(text, "t", new HoconParseOptions { Overrides = [assignment] });
}
