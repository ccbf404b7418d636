using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;
using FedActors.Core.Queries;
using FedActors.Sites.Account;

namespace FedActors.Node.Tests;

/// <summary>Tests what nodes allow when the sites of a masked study change, whatever the seed node claims.</summary>
public sealed class ConsentTests
{
    [Theory]
    [InlineData("abcde", "", "")]
    [InlineData("abcd", "", "abe")]
    [InlineData("a", "", "bcde")]
    [InlineData("abcd", "node.policy.permissions = [changed-sites]", "abe")]
    [InlineData("abcde", "node.policy { runs = [\"*\"], analyses = [trees], metrics = [columns, examples], cohort-min = 3 }", "abe")]
    [InlineData("abcde", "node.policy.cell-min = 41", "")]
    public void Sites_without_consent_form_a_core_of_at_least_three(string consenting, string settingOfE, string? core)
    {
        using var sites = new ChangingSites(consenting);
        sites.Set("e", settingOfE);

        Assert.Equal(core, sites.ChooseCore("abcde"));
    }

    [Fact]
    public void Analyses_and_sites_without_terms_keep_fixed_sites()
    {
        using var sites = new ChangingSites("abcd");
        (string, SiteTable) region = ("d", sites.Describe("d")[0].Table with { Consent = null });

        Assert.Null(StudyCore.Choose([.. sites.Describe("abc"), region], isMasked: true));
        Refuses("only with fixed sites", () => sites.Start("abc", core: "", ChangingSites.Analysis).Sum());
    }

    [Fact]
    public void Site_without_consent_answers_only_in_full_and_with_its_whole_core()
    {
        using var sites = new ChangingSites("bcde");

        Refuses("has not consented", () => sites.Start("abcd", core: "bcd").Answer("a", "abcd"));
        Refuses("the same 3 or more sites", () => sites.Start("abcd", core: "ab").Answer("a", "abcd"));
        sites.Start("abcd", core: "abc").Sum();
        Refuses("the sum lacks b", () => sites.Answer("a", "acd"));
        Refuses("the sum lacks a", () => sites.Answer("b", "bcd"));
        Refuses("sites differ", () => sites.Answer("b", "abcd", query => query.Replace("\"core\":[\"a\",", "\"core\":[")));
        Refuses("ask the same", () => sites.Answer("a", "abcd", query => $"{query[..^1]},\"counted\":[\"b\",\"c\"]}}"));
        Refuses("ask the same", () => sites.Regroup("abcd", slow: "b").Answer("a", "abcd"));
        sites.Regroup("abcde", slow: "d").Sum().Regroup("abc").Finish();
    }

    [Fact]
    public void Study_with_fixed_sites_has_no_stride_and_no_other_keys()
    {
        using var sites = new ChangingSites("");
        sites.Start("abcd", core: null);

        Refuses("ask the same", () => sites.Answer("a", "abcd", query => query[..^1] + ""","cohort":[{"site":"a","stride":2}]}"""));
        Refuses("share masks differ", () => sites.Answer("a", "abc"));
    }

    [Fact]
    public void Padding_remembers_the_core_in_later_runs_and_analyses()
    {
        using var sites = new ChangingSites("abcde");
        sites.Start("cdef", core: "cdf").Sum();

        Assert.Equal("cdf", sites.ChooseCore("abcdef"));
        Assert.Equal(["f"], Assert.IsType<CohortPlan.Wait>(sites.Plan("cde")).Absent);
        Refuses("contribution of f", () => sites.Start("cde", core: "").Sum());
        Refuses("contribution of", () => sites.Start("abf", core: "abf").Sum());
        Refuses("changed-sites", () => sites.Start("cde", core: null, ChangingSites.Analysis).Sum());
        sites.Start("cdef", core: null, ChangingSites.Analysis).Sum();
    }

    [Fact]
    public void Changed_sites_allows_a_repeat_with_fixed_sites_and_nothing_else()
    {
        using var sites = new ChangingSites("abc");
        sites.Set("abc", "node.policy.permissions += changed-sites");
        sites.Start("abcd", core: null, ChangingSites.Analysis).Sum();

        Assert.Null(sites.ChooseCore("abc"));
        Assert.IsType<CohortPlan.Begin>(sites.Plan("abc"));
        Refuses("contribution of d", () => sites.Start("abcd", core: "").Answer("a", keys: "abc"));
        sites.Start("abc", core: null).Sum();
    }

    [Fact]
    public void Answer_to_a_sum_that_is_never_completed_counts_as_disclosed()
    {
        using var sites = new ChangingSites("abc");
        sites.Start("abc", core: "").Sum(2).Answer("a", "abc");

        Assert.Contains("own sums from", string.Concat(AccountText.ListAssumptions(SiteAccount.Read(sites.Open("a").Options))));
        Refuses("contribution of d", () => sites.Start("abd", core: "abd").Sum());
    }

    /// <summary>With eight sums, b and c leave before the first tree.</summary>
    [Theory]
    [InlineData(8, "ade")]
    [InlineData(9, "abcde")]
    public void Consenting_sites_come_and_go_and_each_that_trained_is_counted_once(int sums, string fitted)
    {
        using var sites = new ChangingSites("abcdef");
        sites.Start("abc", core: null, ChangingSites.Analysis).Sum();

        StudyResult result =
            sites.Start("abc", core: "").Sum(sums).Regroup("abf").Sum(2).Regroup("de").Sum().Regroup("ad").Finish();

        Assert.Equal(40 * fitted.Length, result.Participants.Analysed);
        Assert.Equal(fitted.Select(site => $"{site} 40"), result.Participants.Sites.Select(each => $"{each.Site} {each.Analysed}"));
        Assert.Equal("", sites.ChooseCore("abd"));
        sites.Start("abd", core: "").Sum();
    }

    [Fact]
    public void Approval_from_before_the_consent_does_not_cover_it()
    {
        using var sites = new ChangingSites("");
        sites.Set("a", "node.policy.approval = manual");
        using SiteRun before = sites.Review("a");
        sites.Set("a", "node.policy.permissions = [own-sums]");
        using SiteRun after = sites.Review("a");

        Assert.False(SiteConsent.Read(before.Rules).IsGiven);
        Assert.NotEqual(before.Request!.Digest(), after.Request!.Digest());
        Assert.Contains(RequestSummary.Of(after.Request), line => line.Text.Contains("may learn this site's own sums"));
    }

    [Fact]
    public void No_series_of_later_runs_separates_a_site_without_consent_from_two_others()
    {
        var random = new Random(1);
        string[] all = ChangingSites.Split("abcdef");
        int accepted = 0;
        for (int trial = 0; trial < 200; trial++)
        {
            Dictionary<string, CohortHistory> known = all.ToDictionary(site => site, _ => new CohortHistory([], [], []));
            List<string[]> sums = [];
            for (int run = 0; run < 100; run++)
            {
                string[] cohort = [.. all.Where(_ => random.Next(3) > 0)], core = [.. cohort.Where(_ => random.Next(3) > 0)];
                string[] outside = [.. cohort.Except(core)];
                if ((sums is [] && !cohort.Contains("a")) || cohort.Any(site => new SiteConsent(site != "a").ValidateCore(site, core) is not null
                    || known[site].ListExposed(core, outside) is not []))
                {
                    continue;
                }

                accepted += cohort.Contains("a") ? 1 : 0;
                sums.AddRange([core, .. outside.Select(site => new[] { site })]);
                Array.ForEach(cohort, site => known[site] = new([.. known[site].Groups, core], [.. known[site].Revealed, .. outside], core));
            }

            int together = all.Count(site => sums.All(sum => sum.Contains(site) == sum.Contains("a")));
            Assert.True(together >= 3, string.Join(' ', sums.Select(sum => string.Concat(sum))));
        }

        Assert.InRange(accepted, 400, 20_000);
    }

    private static void Refuses(string reason, Action ask) => Assert.Contains(reason, Assert.Throws<QueryRefusedException>(ask).Message);
}
