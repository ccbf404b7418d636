using FedActors.Analyses.Catalogue;
using FedActors.Configuration.Options;

namespace FedActors.Promises.Tests;

/// <summary>The product's kinds, the checks, the known gaps and the manual agree.</summary>
public sealed class CapabilityTests
{
    private const string Start = "<!-- Generated from the checks and tests/gaps.txt; see CONTRIBUTING.md. -->\n\n";
    private const string End = "\n<!-- End of the generated part. -->";

    // AutomaticWorldTests and SiteStatisticsTests run these draws.
    private static readonly (string Check, string Subject)[] RunElsewhere = [("chaos", "automatic"), ("freezing", "loop")];

    [Fact]
    public void Every_value_of_model_kind_belongs_to_a_checked_kind() =>
        Assert.Equal(Enum.GetValues<ModelKind>().Except([ModelKind.None]), Kind.All.SelectMany(kind => kind.Models).Order());

    [Fact]
    public void Every_method_that_gives_a_model_belongs_to_a_checked_kind() => Assert.Equal(
        ["compare-models", "count-people", "describe", "kaplan-meier", "score"],
        MethodCatalogue.BuiltIn.Methods.Select(method => method.Kind).Except(Kind.All.Select(kind => kind.Method)).Order());

    [Fact]
    public void Every_gap_is_run_exactly_once()
    {
        KnownGap[] unused = [.. KnownGaps.All.Except(Cell.Applicable.SelectMany(cell => cell.Gaps))];

        Assert.All(unused, gap => Assert.Contains((gap.Check, gap.Subject), RunElsewhere));
        Assert.Distinct(KnownGaps.All.Select(gap => (gap.Check, gap.Subject, gap.Seed)));
    }

    [Fact]
    public void Every_gap_is_among_the_draws_that_stay_after_its_fix() => Assert.All(KnownGaps.All, gap => Assert.True(
        FailedDraws.ListSeeds(gap.Check, gap.Subject).Contains(gap.Seed),
        $"Add \"{gap.Check} | {gap.Subject} | {gap.Seed}\" to {FailedDraws.FileName}."));

    // A renamed check or a new exemption would otherwise drop a draw in silence.
    [Fact]
    public void Every_draw_that_has_ever_failed_is_run()
    {
        IEnumerable<FailedDraw> run =
            from draw in CommonCheckTests.UsualDraws select new FailedDraw(draw.Cell.Check.Name, draw.Cell.Kind.Name, draw.Seed);

        Assert.All(FailedDraws.All.Except(run), draw => Assert.Contains((draw.Check, draw.Subject), RunElsewhere));
    }

    [Fact]
    public void Every_variant_of_every_check_is_run() => Assert.All(
        CommonCheckTests.UsualDraws.GroupBy(draw => draw.Cell.Check),
        draws => Assert.Empty(draws.SelectMany(draw => draws.Key.Variants.List(draw.Cell.Kind))
            .Except(draws.Select(draw => draws.Key.Variants.Choose(draw.Cell.Kind, draw.Seed)))));

    [Fact]
    public void The_manual_has_the_generated_table()
    {
        string path = Repository.Locate("docs/reference/capabilities.md");
        string[] parts = File.ReadAllText(path).Split([Start, End], StringSplitOptions.None);
        string expected = parts[0] + Start + CapabilityTable.Write() + End + parts[2];
        if (Environment.GetEnvironmentVariable("FEDACTORS_WRITE_CAPABILITIES") == "1")
        {
            File.WriteAllText(path, expected);
        }

        Assert.True(
            expected == File.ReadAllText(path), "Update the table: FEDACTORS_WRITE_CAPABILITIES=1 ./fedactors test Capability");
    }
}
