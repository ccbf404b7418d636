using Contracts;
using FedActors.Configuration.Options;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

public sealed class RefusalTests
{
    [Theory]
    [InlineData("Policy", "policy: runs", "node.policy.runs=[other]")]
    [InlineData("Policy", "too few rows", "threads=1", null, "age > 200")]
    [InlineData("Policy", "too few rows", "node.policy.cell-min=5", null, "age < 22")]
    [InlineData("Unavailable", "cannot be read", "data.csv.file=absent.csv")]
    [InlineData("NoColumn", "Did you mean \"outcome\"?", "threads=1", "outcme")]
    [InlineData("NoColumn", "no such column", "threads=1", null, "weight > 1")]
    [InlineData("NoDataSet", "no data set named lungs", "threads=1", null, null, "lungs")]
    public void A_refusal_has_a_cause_and_a_text(
        string cause, string text, string setting, string? label = null, string? where = null, string? set = null)
    {
        SiteDecision decision = Review(new DataRequest { Label = label, Where = where, Set = set }, setting);

        Assert.Contains(text, decision.Flaw, StringComparison.Ordinal);
        Assert.Equal(cause, $"{decision.Cause}");
    }

    [Fact]
    public void A_site_that_withholds_column_names_reports_neither_the_gap_nor_a_suggestion()
    {
        SiteDecision decision = Review(new DataRequest { Label = "outcme" }, "node.policy.runs=[heart]");

        Assert.Equal(DeclineCause.Misfit, decision.Cause);
        Assert.DoesNotContain("outc", decision.Flaw, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("aggregation.encryption=secagg", true)]
    [InlineData("run.sites=[a, b]", true)]
    [InlineData("aggregation.encryption=none", false)]
    [InlineData("training.epochs=3", false)]
    public void A_node_declines_while_its_file_has_a_protection_without_effect(string setting, bool declines)
    {
        SiteDecision decision = Review(DataRequest.None, setting);

        Assert.Equal(declines, decision.Decision == Acceptance.Declined);
        Assert.Equal(declines, decision.Flaw?.Contains(setting.Split('=')[0], StringComparison.Ordinal) == true);
    }

    [Theory]
    [InlineData("pressure", false)]
    [InlineData("hiv", true)]
    public void A_site_that_withholds_column_names_checks_the_ignored_ones_itself(string name, bool declines) =>
        Assert.Equal(declines, Review(new DataRequest { Ignored = [name] }, "node.policy.runs=[heart]").Flaw is not null);

    [Fact]
    public void An_excluded_column_is_never_suggested() => Assert.DoesNotContain(
        "pressure", Review(new DataRequest { Label = "presure" }, "data.csv.ignored=[pressure]").Flaw!, StringComparison.Ordinal);

    [Fact]
    public void A_full_node_is_busy_unless_its_policy_forbids_the_run_anyway()
    {
        SiteDecision busy = Review(DataRequest.None, "threads=1", hasPlace: false);

        Assert.Equal(DeclineCause.Busy, busy.Cause);
        Assert.Equal(DeclineCause.Policy, Review(DataRequest.None, "node.policy.runs=[other]", hasPlace: false).Cause);
    }

    private static SiteDecision Review(DataRequest request, string setting, bool hasPlace = true)
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllLines(
            directory["rows.csv"],
                ["age,pressure,outcome", .. Enumerable.Range(20, 60).Select(age => $"{age},{age % 7},{age % 2}")]);
        File.WriteAllText(directory["node.conf"], """
            node { seeds = ["https://localhost:1"], state = state }
            data { source = csv, csv { file = rows.csv, label = outcome } }
            """);
        NodeOptions options = NodeProgram.Read(directory["node.conf"], [setting]);
        using var record = new SiteLog(Stream.Null);
        var site = new SiteContext(options, "hospitals", record, new SiteLedgers(NullLogger.Instance), HasTrainer: false);
        RunDescription run = MaskedSites.DescribeTraining(site) with { Run = "heart", Data = request, AgreesOnColumns = true };
        using SiteRun part = new RunReview(site, "", NullLogger.Instance).Examine(run.Run, run, hasPlace);
        return part.Decision();
    }
}
