using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Trees;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Tests;

public sealed class AutomaticTreeTests
{
    [Theory]
    [InlineData(0, 0.2)]
    [InlineData(2, 0)]
    [InlineData(3, 0.2)]
    public void The_model_is_the_manual_one_with_the_count_of_the_lowest_validation_loss(int classes, double testShare)
    {
        var table = BoostTable.Untidy(classes, 600, classes);
        TreeOptions options = Automatic(table) with { TestShare = testShare };

        BoostOutcome chosen = table.Train(options, sites: Sites(table, 3));

        double[] losses = chosen.Choice!.Losses!;
        Assert.Equal((TreeStop.Converged, Array.IndexOf(losses, losses[1..].Min())), (chosen.Choice.Stop!.Value, chosen.Kept));
        Assert.Equal(losses, table.Train(options).Choice!.Losses);
        BoostOutcome manual = table.Train(options with { IsAutomatic = false, Count = chosen.Kept });
        Assert.Equal($"{manual.Model.ToJson()}", $"{chosen.Model.ToJson()}");
        Assert.Equal(manual.History, chosen.History);
    }

    [Theory]
    [InlineData(240, 5)]
    [InlineData(1800, 1)]
    public void A_small_table_is_validated_on_all_its_training_rows_in_turn(int rows, int trials)
    {
        var table = BoostTable.Untidy(7, rows, 2);
        var problem = new TreeProblem(Automatic(table), table.Study);

        Assert.Equal(trials, table.Train(problem.Options).Choice!.Trials);
        Assert.Equal(
            TrainingRows.Of(problem, table.All()).Training,
            Enumerable.Range(0, 5).SelectMany(fold => TrainingRows.ForTrial(problem, table.All(), fold).Scored).Order());
    }

    [Fact]
    public void Without_the_test_rows_the_choice_is_the_same()
    {
        var table = BoostTable.Untidy(1, 600, 2);
        TreeOptions options = Automatic(table);
        int[] training = TrainingRows.Of(new TreeProblem(options, table.Study), table.All()).Training;

        Assert.Equal(
            table.Train(options with { TestShare = 0 }, sites: [table.Site(training)]).Choice!.Losses,
            table.Train(options).Choice!.Losses);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_person_has_only_one_kind_of_rows_and_later_rows_are_held_out_first(bool isTimed)
    {
        var table = BoostTable.Untidy(2, 300, 2);
        var columns = table.Columns.Zip(table.Values).ToDictionary(each => each.First.Name, each => each.Second);
        columns[Study.GroupColumn] = [.. Enumerable.Range(0, 300).Select(row => Math.Floor(row / 3.0))];
        var site = new SiteData(300, columns)
        {
            Permissions = SitePermissions.TestScores,
            Times = isTimed ? [.. Enumerable.Range(0, 300).Select(row => -1.0 * row)] : null,
        };
        var problem = new TreeProblem(Automatic(table), table.Study);

        var trial = TrainingRows.ForTrial(problem, site, fold: 0);

        int[][] parts = [TrainingRows.Of(problem, site).HeldOut, trial.Scored, trial.Training];
        Assert.All(parts, Assert.NotEmpty);
        Assert.Equal(100, parts.Sum(rows => rows.DistinctBy(row => row / 3).Count()));
        Assert.Equal(isTimed, parts.SelectMany(rows => rows).SequenceEqual(Enumerable.Range(0, 300)));
    }

    [Theory]
    [InlineData(36, 3, "there are too few")]
    [InlineData(600, 2, "too few sites may score")]
    public void A_run_that_cannot_validate_states_its_fall_back(int rows, int scoring, string cause)
    {
        var table = BoostTable.Untidy(3, rows, 2);

        BoostOutcome outcome = table.Train(Automatic(table), table.Study with { CellMin = 5 }, Sites(table, scoring));

        Assert.Null(outcome.Choice!.Losses);
        Assert.Contains(Warnings(table, Automatic(table), outcome),
            warning => warning.Contains(cause) && warning.Contains($"fell back to {outcome.Model.Trees.Count} trees"));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void An_unmasked_run_warns_if_most_sites_score_no_validation_rows(int scoring, bool warns)
    {
        var table = BoostTable.Untidy(3, 600, 2);
        var problem = new TreeProblem(Automatic(table), table.Study with { Sites = ["a", "b", "c"], IsMasked = false });

        BoostOutcome outcome = table.Train(problem.Options, problem.Study, Sites(table, scoring));

        Assert.Equal(warns, (TreeResult.Of(problem, outcome, test: null).Warnings ?? [])
            .Any(warning => warning.Contains($"only {scoring} of 3 sites")));
    }

    [Theory]
    [InlineData(2, "they all have the same class")]
    [InlineData(3, "A class has no validation row")]
    public void A_class_without_validation_rows_is_reported(int classes, string expected)
    {
        var table = BoostTable.Untidy(4, 4000, classes);
        int[] held = TrainingRows.ForTrial(new TreeProblem(Automatic(table), table.Study), table.All(), fold: 0).Scored;
        ISiteData site = table.Site(Enumerable.Range(0, 4000).Except(held.Where(row => table.Values[^1][row] == 1)));

        Assert.Contains(
            Warnings(table, Automatic(table), table.Train(Automatic(table), sites: [site])),
                warning => warning.Contains(expected));
    }

    [Theory]
    [InlineData(false, 3, true)]
    [InlineData(false, 60, false)]
    [InlineData(true, 3, true)]
    [InlineData(true, 300, false)]
    public void A_run_that_runs_out_of_trees_warns_that_it_was_still_improving(bool isAutomatic, int count, bool warns)
    {
        var table = BoostTable.Untidy(5, 2000, 0);
        TreeOptions options = Automatic(table) with { IsAutomatic = isAutomatic, Count = count };

        Assert.Equal(warns, Warnings(table, options, table.Train(options)).Any(warning => warning.Contains("still improving")));
    }

    [Fact]
    public void Trees_that_never_beat_the_constant_are_not_added()
    {
        var table = BoostTable.Untidy(6, 50, 2);
        var search = new TreeCountSearch(new TreeProblem(Automatic(table), table.Study));

        Assert.Equal(1, search.Update(new(1, 40), [0.60, 0.63, 0.62, 0.61]).Trees);
        Assert.Equal(3, search.Update(new(1, 40), [0.60, 0.63, 0.62, 0.59]).Trees);
    }

    [Fact]
    public void A_site_refuses_a_trial_that_the_plan_does_not_include()
    {
        var table = BoostTable.Untidy(6, 50, 2);
        var manual = new BoostComputation(new TreeProblem(table.Options, table.Study), _ => new AnalysisResult("trees"));
        var query = new BoostQuery(null, null) { Trials = [new(0, new LevelQuery(0, 0, 15, [], [], AsksMetrics: true))] };

        Assert.Throws<DisclosureException>(() => manual.Answer(query, table.All(), new SumWriter(manual.Layout(query))));
    }

    private static TreeOptions Automatic(BoostTable table) =>
        table.Options with { IsAutomatic = true, Count = 300, TestShare = 0.2 };

    private static IReadOnlyList<string> Warnings(BoostTable table, TreeOptions options, BoostOutcome outcome) =>
        TreeResult.Of(new TreeProblem(options, table.Study), outcome, test: null).Warnings ?? [];

    /// <summary>Divides the rows among three sites, of which the first ones permit scores.</summary>
    private static ISiteData[] Sites(BoostTable table, int scoring) => [.. Enumerable.Range(0, 3).Select(site => new SiteData(
        table.Rows / 3,
        table.Columns.Zip(table.Values)
            .ToDictionary(each => each.First.Name, each => each.Second.Chunk(table.Rows / 3).ElementAt(site)))
    {
        IsMasked = true, CellMin = 5, Permissions = site < scoring ? SitePermissions.TestScores : SitePermissions.None,
    })];
}
