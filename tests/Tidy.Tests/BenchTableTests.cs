using FedActors.Bench.Harness;

namespace Tidy.Tests;

/// <summary>Tests how a layout selects figures, and that no layout can hide a missed mark.</summary>
public sealed class BenchTableTests
{
    private static readonly Machine Machine = new() { Cpu = "Z80", Cores = 2, Runtime = ".NET", Commit = "0123abcd", Load = 0 };

    private readonly List<BenchRow> _rows = [];

    public BenchTableTests()
    {
        Report.Ours("small: time", 9, "s", atMost: 10, note: "7.5 MB sent; loss 0.52");
        Report.Peer("pooled", 2, "s");
        Report.Ours("large: time", 1200, "s", atMost: 1000, note: "60 MB sent; loss 0.41");
        Report.Peer("pooled", 30, "s");
    }

    private BenchReport Report => new("cost", isQuick: false, _rows.Add);

    [Theory]
    [InlineData("| {small: time} s |", "| 9 s |")]
    [InlineData("| {large: time} s | {> pooled} s |", "| **1,200** s (missed mark: at most 1,000) | 30 s |")]
    [InlineData("| {small: time ~ loss #} | {~ # MB} |", "| 0.52 | 7.5 |")]
    [InlineData("| {*: time} | {*: time ~ # MB} |", "| 9 to 1,200 | 7.5 to 60 |")]
    [InlineData("| {small: time ~ #} | {~ # * loss} |", "| 0.52 to 7.5 | 7.5 |")]
    [InlineData("| {renamed} | {small: time ~ # rounds} |", "| not recorded | not recorded |")]
    public void A_line_is_filled_from_the_record(string line, string filled) => Assert.Equal(filled, Render(line)[0]);

    [Theory]
    [InlineData("| {small: time} |")]
    [InlineData("| {*: time} |")]
    [InlineData("| {large: time ~ loss #} |")]
    [InlineData("")]
    public void A_missed_mark_that_no_cell_shows_is_listed_below_the_table(string line) =>
        Assert.Contains("* `cost`, large: time: **1,200** s (missed mark: at most 1,000)", Render(line));

    [Fact]
    public void A_failed_measurement_is_listed_under_its_readable_name()
    {
        Report.Ours("acc", null, "%", atLeast: 70);

        Assert.Contains("* Accuracy: **-** % (missed mark: at least 70)", Render("= acc = Accuracy"));
    }

    [Fact]
    public void Each_of_two_equal_misses_is_shown()
    {
        Report.Ours("large: time", 1200, "s", atMost: 1000, note: "60 MB sent; loss 0.41");

        Assert.Equal(2, Render("| {small: time} | {> large: time} |").Count(line => line.Contains("missed mark")));
    }

    [Fact]
    public void A_record_without_a_block_on_the_page_is_refused()
    {
        var refusal = Assert.Throws<InvalidDataException>(() => BenchPage.Render("", ParseLayout(""), CreateRecords()));

        Assert.Contains("No table shows the record cost", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_line_of_an_unknown_form_is_refused() => Assert.Throws<InvalidDataException>(() => ParseLayout("Time: {time}"));

    private static Dictionary<string, BenchLayout> ParseLayout(string line) => BenchLayout.Parse($"[costs]\n@ cost\n{line}");

    private Dictionary<string, BenchResult> CreateRecords() => new() { ["cost"] = new(Machine, Quick: false, _rows, Broken: []) };

    private string[] Render(string line) => BenchTable.Render(ParseLayout(line)["costs"], CreateRecords()).Split('\n');
}
