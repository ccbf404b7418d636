using System.Text.Json;
using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;
using FedActors.Core;
using FedActors.Core.Findings;
using FedActors.Core.Queries;

namespace FedActors.Node.Tests;

public sealed class ExclusionTests
{
    private const string Exclusion = "place >= 30 and place < 298", Subgroup = "place >= 60 and place < 203";
    private const string Trees = "model { kind = trees, trees.count = 2 }, data.label = died";
    private const string Table = "analysis { kind = describe, columns = [age, days], by = arm }";

    [Theory]
    [InlineData(MaskedSites.Glm)]
    [InlineData(MaskedSites.Glm + ", validation.folds = 3")]
    [InlineData(Table)]
    [InlineData("""analysis { kind = cox, formula = "Surv(days, died) ~ age + arm" }""")]
    [InlineData("""analysis { kind = kaplan-meier, formula = "Surv(days, died) ~ arm" }""")]
    [InlineData(Trees)]
    public void Few_or_no_rows_at_one_site_are_answered_exactly_and_not_shown(string analysis)
    {
        using var sites = new MaskedSites();
        StudyResult all = sites.Ask(null, analysis);

        foreach ((string where, int rows) in new[] { (Exclusion, 268), (Subgroup, 143), ("place < 201", 201) })
        {
            StudyResult result = sites.Ask(where, analysis);
            Assert.Equal((rows, false), Counts(result));
            Assert.Equal(all.Study.Columns.Select(column => column.Name), result.Study.Columns.Select(column => column.Name));
            Assert.All(result.Participants.Sites, site => Assert.Null(site.Analysed));
        }

        Assert.Equal([100, 80, 0], sites.Ask("place < 180", analysis).Participants.Sites.Select(site => site.Analysed));
        Assert.Equivalent(all.Participants, sites.Ask(null, analysis).Participants);
    }

    [Fact]
    public void Table_1_is_complete_although_a_site_has_three_rows_in_one_group()
    {
        using var sites = new MaskedSites();
        string table = JsonSerializer.Serialize(sites.Ask(Subgroup, Table).Analyses[0], ResultJson.Default.AnalysisResult);

        Assert.Contains("73", table, StringComparison.Ordinal);
        Assert.DoesNotContain("withheld", table, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("all-sites", null, "albumin", 295)]
    [InlineData("site", null, "albumin", 295)]
    [InlineData("all-sites", null, "weight", 291)]
    [InlineData("all-sites", "place != 150", "arm", 295)]
    [InlineData("all-sites", "place >= 2 and place < 298", "arm", 294)]
    public void A_difference_of_few_rows_in_all_is_enlarged_at_once_despite_restarts(
        string scope, string? where, string term, int rows)
    {
        using var sites = new MaskedSites(scope) { Restarts = true };
        sites.Ask();

        StudyResult first = sites.Ask(where, With(term));

        Assert.Equal((rows, true), Counts(first));
        Assert.Equal(first.Analyses[0].Terms, sites.Ask(where, With(term)).Analyses[0].Terms);
        Assert.Equal((300, false), Counts(sites.Ask()));
    }

    [Theory]
    [InlineData(Exclusion)]
    [InlineData(Subgroup)]
    [InlineData("place < 180")]
    public void A_site_that_counts_its_own_rows_declines(string where)
    {
        using var sites = new MaskedSites("site");
        sites.Ask();

        Assert.Throws<QueryRefusedException>(() => sites.Ask(where));
    }

    [Theory]
    [InlineData(MaskedSites.Glm)]
    [InlineData(Table)]
    [InlineData(Trees)]
    public void No_rows_and_few_rows_in_all_get_the_same_error(string analysis)
    {
        using var sites = new MaskedSites();
        string Error(string where) => Assert.ThrowsAny<MalformedInputException>(() => sites.Ask(where, analysis)).Message;

        Assert.Equal(Error("place > 500"), Error("place >= 98 and place < 102"));
        Assert.Contains("data.where", Error("place > 500"), StringComparison.Ordinal);
    }

    [Fact]
    public void Two_subgroups_may_add_up_to_the_whole_but_not_to_one_row_less()
    {
        using var sites = new MaskedSites();
        sites.Ask();
        sites.Ask("place < 203");

        Assert.Equal((92, true), Counts(sites.Ask("place > 203")));
        Assert.Equal((97, false), Counts(sites.Ask("place >= 203")));
    }

    [Fact]
    public void A_site_with_too_few_rows_to_hide_a_difference_refuses_every_time()
    {
        using var sites = new MaskedSites();
        sites.Ask("place < 203");

        Assert.All([202, 202, 200], end => Assert.Throws<QueryRefusedException>(() => sites.Ask($"place < {end}")));
    }

    [Fact]
    public void Rows_that_only_a_total_hides_are_not_cleared_for_training_or_sums_by_site()
    {
        using var sites = new MaskedSites();
        sites.Ask();
        sites.Ask(Exclusion);

        Assert.Equal((false, true), (sites.Trains(Exclusion), sites.Trains(null)));
        Assert.True(sites.Ask(Exclusion, With("site")).Participants.HoldsBack);
        Assert.Equal((140, true), Counts(sites.Ask(Subgroup, With("site"))));
    }

    [Theory]
    [InlineData("place != 150", 4)]
    [InlineData("place < 297", 4)]
    [InlineData("place >= 2 and place < 298", 8)]
    public void A_result_bounds_the_rows_that_are_held_back_without_giving_the_selected_ones(string where, long bound)
    {
        using var sites = new MaskedSites();
        Assert.Null(sites.Ask().Participants.HeldBackMax);

        Assert.Equal(bound, sites.Ask(where).Participants.HeldBackMax);
    }

    [Theory]
    [InlineData("all-sites", "place < 299", null)]
    [InlineData("site", "place < 299", null)]
    [InlineData("all-sites", null, "place < 298")]
    public void A_model_after_a_close_table_holds_rows_back_and_says_so(string scope, string? ofTable, string? ofModel)
    {
        using var sites = new MaskedSites(scope);
        sites.Ask(ofTable, Table);

        using SiteRun model = sites.ReviewTraining(ofModel);

        Assert.True(model.IsAccepted, model.Refusal?.ForSite);
        HashSet<long> differing = [.. Enumerable.Range(2, ofTable is null ? 100 : 99).Select(line => (long)line)];
        differing.SymmetricExceptWith(model.Data!.Lines);
        Assert.InRange(differing.Count, 5, 10);
        var finding = (Finding.RowsHeldBack)Assert.Single(RowMemory.Check([("c", TableRelease.Describe(model)!)]));
        Assert.InRange((ofModel is null ? 100 : 98) - model.Data.Lines.Length, finding.RowsMax - 4, finding.RowsMax);
    }

    [Fact]
    public void Other_sites_rows_hide_nothing_if_their_sums_are_known()
    {
        using var sites = new MaskedSites();
        sites.Ask(null, With("site"));

        Assert.Equal((95, true), Counts(sites.Ask("place > 200")));
    }

    [Fact]
    public void No_two_or_three_answered_studies_isolate_a_few_rows()
    {
        var random = new Random(7);
        int Edge() => Math.Clamp((15 * random.Next(5)) + random.Next(-3, 4), 0, 60);
        for (int trial = 0; trial < 200; trial++)
        {
            List<RowSet[]> answered = [];
            for (int run = 0; run < 8; run++)
            {
                (int from, int to) = (Edge(), Edge());
                ulong[] rows = [.. Enumerable.Range(Math.Min(from, to), Math.Abs(to - from)).Select(row => (ulong)row)];
                answered.AddRange(Settled([.. Enumerable.Range(0, 4).Select(
                    site => RowSet.Of(rows.Where(row => (int)row / 15 == site)))], answered) is { } kept ? [kept] : []);
            }

            int[][] runs = [new int[60], new int[60], .. answered.Select(
                sites => Enumerable.Range(0, 60).Select(row => sites.Count(site => site.Contains((ulong)row))).ToArray())];
            Assert.DoesNotContain(
                from whole in runs from part in runs from rest in runs
                where part != rest
                select Enumerable.Range(0, 60).Count(row => whole[row] != part[row] + rest[row]),
                left => left is > 0 and < 5);
        }
    }

    private static RowSet[]? Settled(RowSet[] sites, List<RowSet[]> earlier)
    {
        static SummedRows At(int site, RowSet[] run) => new(run[site], run.Sum(each => each.Count) - run[site].Count, false);
        RowSet[] kept = [.. sites.Select((_, site) => new Differences(
            [.. earlier.Select(run => At(site, run) with { HasOtherSelection = true })], 5, countsOverAllSites: true)
            .HoldBack(At(site, sites))).OfType<RowSet>()];
        return kept.Length < sites.Length ? null : kept.SequenceEqual(sites) ? kept : Settled(kept, earlier);
    }

    private static string With(string term) => MaskedSites.Glm.Replace("arm", term, StringComparison.Ordinal);

    private static (long, bool) Counts(StudyResult result) =>
        (result.Participants.Analysed!.Value, result.Participants.HoldsBack);
}
