using Contracts;
using FedActors.Analyses.Fitters.Contests.Costs;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Clients;
using FedActors.Core.Findings;
using FedActors.Data.Tables.Layout;
using FedActors.Data.Tables.Options;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

/// <summary>A site whose table is too large for its node, or for the automatic model.</summary>
public sealed class SmallNodeTests : IDisposable
{
    private const int Rows = 20_000;
    private const string Auto = "model.kind = auto", Consent = "node.policy.permissions = [own-sums]";

    private readonly TemporaryDirectory _directory = new();
    private readonly SiteLog _record = new(Stream.Null);

    public SmallNodeTests()
    {
        var random = new Random(1);
        File.WriteAllLines(Table, ["person,day,age,dose,died", .. Enumerable.Range(0, Rows).Select(
            row => $"p{row / 4},{row},{random.Next(90)},{random.NextDouble():F3},{random.Next(2)}")]);
    }

    private string Table => _directory["table.csv"];

    public void Dispose()
    {
        _record.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void With_consent_a_smaller_heap_gives_a_part_of_the_sample_and_the_run_is_told()
    {
        List<(int Stride, long[] Lines)> samples = [];
        for (long spare = 36_000_000; spare > 3_000_000; spare = spare * 2 / 3)
        {
            using SiteRun part = Review(30_000_000 + spare, Auto, Consent);
            int stride = part.Data!.Study!.Stride;
            samples.Add((stride, part.Data.Lines));

            Assert.InRange(part.Data.Lines.Length, 0.85 * Rows / stride, 1.15 * Rows / stride);
            Finding[] expected = stride == 1 ? [] : [new Finding.SampledRows("c", stride)];
            Assert.Equal(expected, SiteTable.ListSamples([("c", TableRelease.Describe(part)!)]));
        }

        Assert.Equal([1, 2, 4, 8], samples.Select(each => each.Stride).Distinct().Take(4));
        Assert.All(samples.Zip(samples.Skip(1)), pair => Assert.Empty(pair.Second.Lines.Except(pair.First.Lines)));
    }

    [Fact]
    public void The_sample_does_not_depend_on_the_number_of_sites()
    {
        using SiteRun few = Review(40_000_000, Auto, Consent);
        using SiteRun many = Review(40_000_000, $"{Auto}, run.sites = [a, b, c, d, e, f, g, h], run.uploads-min = 8", Consent);

        Assert.NotNull(few.Data!.Study!.Shortage);
        Assert.Equal(few.Data.Study.Shortage, many.Data!.Study!.Shortage);
    }

    [Fact]
    public void A_sample_keeps_each_persons_rows_together()
    {
        using SiteRun part = Review(36_000_000, Auto, $"{Consent}\ndata.csv.group = person");

        Assert.InRange(part.Data!.Lines.Length, 1, Rows / 2);
        Assert.Equal(part.Data.Lines.Length, 4 * part.Data.People.All);
    }

    [Theory]
    [InlineData(36_000_000, Auto, "", "With \"own-sums\"")]
    [InlineData(36_000_000, Auto + ", model.horizon = 3, data.time-column = day", Consent, "gaps in the series")]
    [InlineData(1_000_000, Auto, Consent, "Even one in 16 rows")]
    public void A_node_that_cannot_sample_declines_before_the_fit(long heap, string run, string node, string advice)
    {
        using SiteRun part = Review(heap, run, node);

        Assert.Equal(NodeFailure.Memory, part.Refusal!.Failure);
        Assert.Contains("20,000 rows", part.Refusal.ForSite, StringComparison.Ordinal);
        Assert.Contains(advice, part.Refusal.ForSite, StringComparison.Ordinal);
        Assert.DoesNotContain(part.Refusal.ForOperator, char.IsDigit);
    }

    [Fact]
    public void Stated_trees_never_take_a_sample()
    {
        using SiteRun part = Review(36_000_000, "model.kind = trees", Consent);

        Assert.Equal(Rows, part.Data!.Lines.Length);
    }

    [Fact]
    public void A_header_beyond_the_limit_is_refused_before_a_damaged_row_is_read()
    {
        string names = string.Concat(Enumerable.Range(0, ContestLimits.Columns + 1).Select(column => $"m{column},"));
        string row = string.Concat(Enumerable.Repeat("1,", ContestLimits.Columns + 1));
        File.WriteAllLines(Table, [$"{names}died", $"{row}0", $"{row}1", $"{row}0", "1,2"]);

        using SiteRun part = Review(long.MaxValue, Auto, "");

        Assert.Contains("50,001 columns", part.Refusal!.ForOperator, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Rows - 1, true), InlineData(Rows, false)]
    public void A_files_rows_are_counted_without_parsing_them(int limit, bool isBeyond) =>
        Assert.Equal(isBeyond, FileOutline.Read(Table, new TableOptions())!.HasMoreRowsThan(limit));

    private SiteRun Review(long heapBytes, string run, string node)
    {
        File.WriteAllText(_directory["node.conf"], $$"""
            node { seeds = ["https://localhost:1"], state = state-{{heapBytes}} }
            data { source = csv, csv { file = table.csv, label = died } }
            {{node}}
            """);
        NodeOptions options = NodeProgram.Read(_directory["node.conf"], []);
        var site = new SiteContext(options, "", _record, new(NullLogger.Instance), HasTrainer: false) { HeapBytes = heapBytes };
        StudyOptions study =
            ((StudyOptions)TabularSettings.Reader.ReadText($"name = run, run.sites = [a, b, c]\n{run}", "run.conf")).ForStudyOf(3);
        return new RunReview(site, "", NullLogger.Instance).Examine("run", RunDescription.Of(study));
    }
}
