using FedActors.Configuration.Options;
using FedActors.Core.Lifecycle;
using FedActors.Seed.Membership;

namespace FedActors.Seed.Tests.Tables;

public sealed class SiteCodesTests
{
    [Theory]
    [InlineData("Python", false, "a=1, b=1", null)]
    [InlineData("Python", false, "a=, b=", "The code of a, b was not compared with the other sites'")]
    [InlineData("Cnn", false, "a=, b=", null)]
    [InlineData("Module", false, "a=1, b=1 Net", null)]
    [InlineData("Python", false, "a=1, b=2, c=1", "different code: 1 at a, c; 2 at b")]
    [InlineData("Python", true, "a=1, a=2", "different code: 1 at a; 2 at a")]
    [InlineData("Module", false, "a=1 Deep, b=1 Net", "different code: 1 Deep at a; 1 Net at b")]
    [InlineData("Cnn", false, "a=, b=1", "a script or assembly of their own: 1 at b")]
    [InlineData("Python", true, "a=, b=", "The code of a, b was not compared with the run's")]
    [InlineData("Python", false, "a=1, b=", "The code of b was not compared with the other sites'")]
    public void The_operator_hears_unless_all_sites_train_as_the_run_says(string kind, bool isNamed, string sites, string? finding)
    {
        var codes = new SiteCodes([]);
        Assert.All(sites.Split(", ").Select(site => site.Split('=')), site => Assert.True(codes.Add(site[0], site[1])));

        string? found =
            codes.WarningFor(new() { Kind = Enum.Parse<ModelKind>(kind), Code = isNamed ? new("train.py") : null })?.Finding;
        Assert.True(finding is null ? found is null : found?.Contains(finding, StringComparison.Ordinal), found);
    }

    [Fact]
    public void The_run_records_the_versions_that_sites_have_used_instead_of_the_stated_ones()
    {
        var codes = new SiteCodes([]);
        Assert.False(codes.AddVersions("a", null));
        Assert.DoesNotContain("ersions", codes.ToJson(), StringComparison.Ordinal);

        codes.AddVersions("b", "torch 2.9");
        codes.AddVersions("c", "torch 2.7");
        codes.AddVersions("d", "torch 2.9");

        string finding = codes.WarningFor(new() { Kind = ModelKind.Flower })!.Finding;
        Assert.EndsWith("torch 2.7 at c; torch 2.9 at b, d", finding, StringComparison.Ordinal);
    }

    [Fact]
    public void A_warning_of_different_code_does_not_hide_other_versions()
    {
        var codes = new SiteCodes([]);
        codes.Add("a", "one");
        codes.Add("b", "two");
        codes.AddVersions("b", "torch 2.9");

        string warning = $"{codes.WarningFor(new() { Kind = ModelKind.Flower })}";
        Assert.Matches("different code: one at a; two at b.*torch 2.9 at b.*the same files.*the stated versions", warning);
    }

    [Fact]
    public void A_site_that_declined_for_its_code_is_named_until_it_joins()
    {
        var run = new ModelOptions { Kind = ModelKind.Python, Code = new("train.py") };
        var codes = new SiteCodes([]) { Declined = ["b"] };
        Assert.StartsWith("The code of b differs from the run's train.py", codes.WarningFor(run)!.Finding, StringComparison.Ordinal);

        codes.Add("b", "1");
        Assert.Null(codes.WarningFor(run));
    }

    [Fact]
    public void A_refusal_of_the_code_is_stored_with_a_cause_that_earlier_releases_know()
    {
        List<SiteVerdict> stored = [];
        var decisions = new SiteDecisions(TimeProvider.System) { Changed = stored.Add };
        decisions.Hear(new("b", Acceptance.Declined, DeclineCause.Code, "its code differs"));
        Assert.Equal(DeclineCause.Misfit, Assert.Single(stored).Cause);
        Assert.Equal(["b"], decisions.WithOtherCode);

        decisions.Join("b");
        Assert.Empty(decisions.WithOtherCode);
    }

    [Fact]
    public void What_nodes_claim_stays_one_short_line()
    {
        var codes = new SiteCodes([]);
        Array.ForEach([.. Enumerable.Range(0, 1000)], site => codes.Add($"site-{site}", $"\n`{site}`"));

        string finding = codes.WarningFor(new() { Kind = ModelKind.Python })!.Finding;
        Assert.InRange(finding.Length, 1, 300);
        Assert.Equal(-1, finding.IndexOfAny(['\n', '`']));
    }
}
