using System.Text.RegularExpressions;
using FedActors.Bench.Harness;

namespace Tidy.Tests;

/// <summary>
/// Every table of the manual's benchmarks comes from a record, and every benchmark has its method.
/// FEDACTORS_WRITE_BENCHMARKS=1 generates the tables again, without measuring.
/// </summary>
public sealed class BenchPageTests
{
    private static readonly BenchRecorder Recorder = new(Path.Combine(SourceTree.Root, BenchRecorder.PagePath));
    private static readonly Dictionary<string, BenchResult> Records = Recorder.ReadRecords();
    private static readonly string Page = Recorder.RenderPage();
    private static readonly string CatalogueSource = SourceTree.Read("bench/FedActors.Bench/Harness/Catalogue.cs");

    [Fact]
    public void The_page_shows_what_is_recorded()
    {
        if (Environment.GetEnvironmentVariable("FEDACTORS_WRITE_BENCHMARKS") == "1")
        {
            Recorder.WritePage();
        }

        Assert.True(Page == Recorder.ReadPage(), "Generate the tables: FEDACTORS_WRITE_BENCHMARKS=1 ./fedactors test BenchPage");
    }

    [Fact]
    public void The_page_shows_every_missed_mark_once() =>
        Assert.Equal(Records.Values.Sum(record => record.Missed), Regex.Count(Page, @"\(missed mark: "));

    [Fact]
    public void Every_figure_of_a_layout_is_in_its_record() => Assert.All(
        Page.Split('\n'), line => Assert.DoesNotContain(BenchTable.Absent, line, StringComparison.Ordinal));

    [Fact]
    public void Every_record_names_a_benchmark_and_a_commit() => Assert.All(Records, record =>
    {
        Assert.Contains($"new(\"{record.Key}\",", CatalogueSource, StringComparison.Ordinal);
        Assert.Null(Recorder.FindObstacle(record.Value.Machine, [record.Key]));
    });

    [Fact]
    public void Every_layout_has_one_closed_block_and_no_table_is_written_by_hand()
    {
        Assert.Equal(Recorder.ReadLayouts().Keys.Order(), BenchPage.ListBlocks(Page).Order());
        Assert.Equal(Regex.Count(Page, "<!-- bench "), Regex.Count(Page, @"^\|---", RegexOptions.Multiline));
    }

    [Fact]
    public void The_page_can_be_read_in_ten_minutes() =>
        Assert.InRange(Page.Split([' ', '\n']).Count(word => word.Any(char.IsLetter)), 1, 2500);

    [Fact]
    public void The_gain_that_init_states_for_auto_is_the_recorded_one()
    {
        double? ratio = Records["published-aside"].Rows.Single(row => row.What == "auto over the default, median").Value;

        Assert.Contains(
            $"the median loss was {100 * (1 - ratio):0} % lower", SourceTree.Read("src/FedActors.Cli/Local/InitSummary.cs"),
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_page_of_methods_names_every_benchmark() => Assert.All(
        Regex.Matches(CatalogueSource, @"new\(""([\w-]+)"",").Select(entry => entry.Groups[1].Value),
        name => Assert.Contains($"`{name}`", SourceTree.Read("bench/README.md"), StringComparison.Ordinal));
}
