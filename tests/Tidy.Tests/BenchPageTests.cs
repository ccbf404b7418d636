using System.Text.Json;
using System.Text.RegularExpressions;
using FedActors.Bench.Harness;

namespace Tidy.Tests;

/// <summary>Every table of the manual's benchmarks comes from a record, and every benchmark has its method.</summary>
public sealed class BenchPageTests
{
    private static readonly BenchRecorder Recorder = new(Path.Combine(SourceTree.Root, BenchRecorder.PagePath));
    private static readonly string Page = Recorder.ReadPage();
    private static readonly string CatalogueSource = SourceTree.Read("bench/FedActors.Bench/Harness/Catalogue.cs");

    private static IEnumerable<string> RecordedNames =>
        Directory.EnumerateFiles(Recorder.Folder, "*.json").Select(file => Path.GetFileNameWithoutExtension(file));

    [Fact]
    public void The_page_shows_what_is_recorded() => Assert.All(RecordedNames, name =>
    {
        string json = File.ReadAllText(Path.Combine(Recorder.Folder, $"{name}.json"));
        BenchResult result = JsonSerializer.Deserialize<BenchResult>(json, BenchJson.Pretty)!;

        Assert.Null(Recorder.FindObstacle(result.Machine, [name]));
        Assert.Equal(BenchPage.ReplaceBlock(Page, name, result), Page);
    });

    [Fact]
    public void Only_tables_with_a_record_claim_one() => Assert.Equal(RecordedNames.Count(), Regex.Count(Page, @"\[recorded\]"));

    [Fact]
    public void Every_table_follows_a_caption_with_its_commit() => Assert.All(
        Regex.Matches(Page, @"^([^|\n].*)\n+\|", RegexOptions.Multiline).Select(table => table.Groups[1].Value),
        caption => Assert.Matches(@"\[recorded\]\S+ at commit [0-9a-f]{7}", caption));

    [Fact]
    public void Every_block_is_closed_and_names_a_benchmark_of_its_own()
    {
        string[] names = [.. BenchPage.ListBlocks(Page)];

        Assert.Equal(Regex.Count(Page, "<!-- bench "), names.Distinct().Count());
        Assert.All(names, name => Assert.Contains($"new(\"{name}\",", CatalogueSource, StringComparison.Ordinal));
    }

    [Fact]
    public void Every_block_has_a_record() => Assert.Empty(BenchPage.ListBlocks(Page).Except(RecordedNames));

    [Fact]
    public void The_page_of_methods_names_every_benchmark() => Assert.All(
        Regex.Matches(CatalogueSource, @"new\(""([\w-]+)"",").Select(entry => entry.Groups[1].Value),
        name => Assert.Contains($"`{name}`", SourceTree.Read("bench/README.md"), StringComparison.Ordinal));
}
