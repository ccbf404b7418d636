using Contracts;
using FedActors.Computations.Agreement;

namespace FedActors.Node.Tests;

/// <summary>Plays monthly masked runs against the sites' real ledgers and the seed node's plan, without any process.</summary>
public sealed class SiteChangeTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(500)]
    public void An_absence_needs_the_absent_sites_consent_however_much_the_tables_have_grown(int added)
    {
        var sites = new MonthlySites(_directory.Path);
        sites.Run("abcd");
        sites.Grow("abc", added);

        Assert.Equal(["d"], Assert.IsType<CohortPlan.Wait>(sites.Run("abc")).Absent);
        sites.Approve("abc", "d");
        Assert.IsType<CohortPlan.Wait>(sites.Run("abc"));
        sites.Decide("d", consents: true);
        Assert.IsType<CohortPlan.Begin>(sites.Run("abc"));
        Assert.Empty(Assert.IsType<CohortPlan.Begin>(sites.Run("abcd")).LeftOut);
        sites.Decide("d", consents: false);
        Assert.IsType<CohortPlan.Begin>(sites.Run("abcd"));
        Assert.IsType<CohortPlan.Wait>(sites.Run("abc"));
    }

    [Fact]
    public void A_removal_needs_every_remaining_steward_unless_the_site_had_consented()
    {
        var sites = new MonthlySites(_directory.Path);
        sites.Run("abcde");
        sites.Decide("e", consents: true);
        sites.Revoke("e");
        Assert.IsType<CohortPlan.Begin>(sites.Run("abcd"));

        sites.Revoke("d");
        sites.Approve("ab", "d");
        Assert.Equal([new("c", "d")], Assert.IsType<CohortPlan.Refuse>(sites.Run("abc")).Objections);
        sites.Approve("c", "d");
        Assert.IsType<CohortPlan.Begin>(sites.Run("abc"));
    }

    [Fact]
    public void A_newcomer_is_left_out_until_it_consents()
    {
        var sites = new MonthlySites(_directory.Path);
        sites.Run("abc");

        Assert.Equal(["d"], Assert.IsType<CohortPlan.Begin>(sites.Run("abcd")).LeftOut);
        sites.Decide("d", consents: true);
        Assert.Empty(Assert.IsType<CohortPlan.Begin>(sites.Run("abcd")).LeftOut);
    }

    [Fact]
    public void The_permission_of_the_others_does_not_override_a_no()
    {
        var sites = new MonthlySites(_directory.Path) { AllowRepeats = true };
        sites.Run("abcde");

        Assert.IsType<CohortPlan.Begin>(sites.Run("abcd"));
        sites.Decide("d", consents: false);
        Assert.IsType<CohortPlan.Wait>(sites.Run("abc"));
    }

    [Fact]
    public void Runs_without_a_common_row_need_no_decision_but_a_run_on_the_rows_of_both_does()
    {
        var sites = new MonthlySites(_directory.Path);
        sites.Run("abcd", selects: row => row % 2 == 0);

        Assert.IsType<CohortPlan.Begin>(sites.Run("abc", selects: row => row % 2 == 1));
        sites.Revoke("d");
        Assert.IsType<CohortPlan.Refuse>(sites.Run("abc"));
    }

    [Fact]
    public void A_change_that_an_earlier_release_let_through_stops_no_later_run()
    {
        var sites = new MonthlySites(_directory.Path);
        sites.RunOnEarlierRelease("abcde");
        sites.Grow("abcde", 10);
        sites.RunOnEarlierRelease("abcd");

        Assert.IsType<CohortPlan.Wait>(sites.Run("abc"));
        Assert.IsType<CohortPlan.Begin>(sites.Run("abcd"));
        Assert.Empty(Assert.IsType<CohortPlan.Begin>(sites.Run("abcde")).LeftOut);
    }

    [Fact]
    public void Each_month_reads_one_earlier_set_of_rows()
    {
        var sites = new MonthlySites(_directory.Path);
        for (int month = 0; month < 30; month++)
        {
            sites.Grow("abc", 10);
            sites.Run("abc");
        }

        Assert.Equal(29, sites.CountSetsRead("a"));
    }

    [Fact]
    public void No_drawn_year_isolates_a_site_for_which_nobody_agreed_and_unchanged_months_need_nobody()
    {
        int changes = 0, stops = 0;
        for (int seed = 0; seed < 20; seed++)
        {
            (int changed, int stopped) = PlayYears(new Random(seed), new(_directory[$"{seed}"]) { HasCore = seed % 2 == 0 });
            (changes, stops) = (changes + changed, stops + stopped);
        }

        Assert.InRange(changes, 40, 400);
        Assert.InRange(stops, 40, 400);
    }

    private static (int Changes, int Stops) PlayYears(Random random, MonthlySites sites)
    {
        const string All = "abcdefghi";
        (string joined, string last, int changes, int stops) = ("abcde", "", 0, 0);
        HashSet<char> agreed = [], revoked = [];
        for (int month = 0; month < 24; month++)
        {
            char site = joined[random.Next(joined.Length)];
            switch (random.Next(8))
            {
                case 0 when joined.Length < All.Length:
                    joined = All[..(joined.Length + 1)];
                    break;
                case 1 or 2 or 3 when !revoked.Contains(site):
                    agreed.Add(site);
                    sites.Decide($"{site}", consents: true);
                    break;
                case 4 when !revoked.Contains(site):
                    sites.Decide($"{site}", consents: false);
                    break;
                case 5 when joined.Length - revoked.Count > 4:
                    revoked.Add(site);
                    sites.Revoke($"{site}");
                    break;
                case 6 or 7:
                    agreed.UnionWith(revoked);
                    revoked.ToList().ForEach(removed => sites.Approve(All, $"{removed}"));
                    break;
            }

            string online = string.Concat(joined.Where(each => !revoked.Contains(each) && random.Next(12) > 0));
            sites.Grow(joined, random.GetItems([0, 5, 500], 1)[0]);
            if (online.Length < 3)
            {
                continue;
            }

            bool hasRun = sites.Run(online) is CohortPlan.Begin;
            Assert.True(hasRun || online != last, $"{online} needs a person after {string.Join(' ', sites.Sums)}");
            changes += hasRun && sites.Sums is [.., var before, var now] && before != now ? 1 : 0;
            (stops, last) = hasRun ? (stops, sites.Sums[^1]) : (stops + 1, last);
            Assert.All(All.Except(agreed), each => Assert.False(Isolates(sites.Sums, each, All), string.Join(' ', sites.Sums)));
        }

        return (changes, stops);
    }

    /// <summary>Whether some combination of the sums has this site, and at most one other.</summary>
    private static bool Isolates(List<string> sums, char site, string all) => all.Where(other => other != site).Any(other =>
        Rank(sums, [.. all.Except([site, other])]) < Rank(sums, [.. all.Except([other])]));

    private static int Rank(List<string> sums, char[] sites)
    {
        List<long[]> rows = [.. sums.Distinct().Select(sum => Array.ConvertAll(sites, site => sum.Contains(site) ? 1L : 0))];
        int rank = 0;
        long divisor = 1;
        for (int column = 0; column < sites.Length; column++)
        {
            if (rows.Find(row => row[column] != 0) is { } pivot)
            {
                // Bareiss elimination keeps every entry a whole number.
                rows.Remove(pivot);
                rows = rows.ConvertAll(
                    row => row.Select((value, i) => ((value * pivot[column]) - (pivot[i] * row[column])) / divisor).ToArray());
                (rank, divisor) = (rank + 1, pivot[column]);
            }
        }

        return rank;
    }
}
