using FedActors.Analyses.StudyResults;
using FedActors.Core.Queries;

namespace FedActors.Node.Tests;

/// <summary>Tests a site below its threshold in a model's run. A string of letters is a set of sites.</summary>
public sealed class IdleSiteTests
{
    [Theory]
    [InlineData("abcdef", "c", "abc", "")]
    [InlineData("abcdef", "cd", "abcd", "")]
    [InlineData("abcdef", "cde", "abcde", null)]
    [InlineData("abcdef", "bc", "abc", null)]
    [InlineData("ab", "c", "abc", null)]
    [InlineData("c", "c", "abc", null)]
    [InlineData("ad", "a", "abcd", "bcd")]
    public void Small_sites_free_the_run_unless_they_are_the_majority_or_would_have_to_hide_others(
        string consenting, string small, string present, string? core)
    {
        using var sites = new ChangingSites(consenting);
        sites.Shrink(small);

        Assert.Equal(core, sites.ChooseCore(present));
    }

    [Theory]
    [InlineData("", 80)]
    [InlineData(null, 84)]
    public void A_small_site_gives_its_rows_only_to_a_run_with_fixed_sites(string? core, long rows)
    {
        using var sites = new ChangingSites("abcdef");
        sites.Shrink("c");

        StudyResult result = sites.Start("abc", core).Finish();

        Assert.Equal(rows, result.Participants.Analysed);
    }

    [Fact]
    public void A_small_site_that_has_not_consented_refuses_a_core_without_it()
    {
        using var sites = new ChangingSites("ab");
        sites.Shrink("c");
        sites.Start("abc", core: "");

        Assert.Contains("own-sums", Assert.Throws<QueryRefusedException>(() => sites.Answer("c", "abc")).Message);
    }
}
