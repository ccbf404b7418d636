namespace FedActors.Analyses.Tests;

public sealed class ValidationDisclosureTests
{
    private const SitePermissions Scores = SitePermissions.TestScores | SitePermissions.FiguresBySite;

    private static ValidationCase Masked => new(ValidationCase.MadeUp(), "y ~ x + z") { CellMin = 5, IsMasked = true };

    [Theory]
    [InlineData(true, 1e-4)]
    [InlineData(false, 0.02)]
    public void No_step_of_a_curve_rests_on_few_cases_or_non_cases(bool isMasked, double aucError)
    {
        ValidationResult result = (Masked with { IsMasked = isMasked }).Validation();

        (double cases, double others) = (result.All.Events!.Value, (result.All.Rows - result.All.Events)!.Value);
        IEnumerable<double> steps = result.Roc!.Zip(result.Roc!.Skip(1)).SelectMany(pair => (double[])
        [
            (pair.Second.TruePositiveRate - pair.First.TruePositiveRate) * cases,
            (pair.Second.FalsePositiveRate - pair.First.FalsePositiveRate) * others,
        ]).Concat(result.Calibration!.SelectMany(group =>
            (double[])[group.Rows * group.Observed.Estimate, group.Rows * (1 - group.Observed.Estimate)]));
        Assert.DoesNotContain(steps, count => count is > 0.5 and < 4.5);
        Assert.Equal(new RocPoint(1, 1), result.Roc![^1]);
        Assert.Equal(0.7581125226860, result.All.Auc!.Estimate, aucError);
        Assert.Equal(isMasked, result.Notes is null);
    }

    [Fact]
    public void Without_masks_a_fold_with_few_rows_of_a_category_stops_the_validation_but_not_the_fit()
    {
        var table = ValidationCase.MadeUp();
        table.Index().ToList().ForEach(row => row.Item["ward"] = row.Index < 24 ? "b" : "a");

        AnalysisResult result = (Masked with { Table = table, Formula = "y ~ x + ward", IsMasked = false }).Run();

        Assert.Equal((3, null), (result.Terms!.Count, result.Validation));
        Assert.Contains(result.Warnings!, warning => warning.Contains("would reveal those rows", StringComparison.Ordinal));
    }

    [Fact]
    public void Under_masks_a_site_with_a_single_case_and_a_single_row_of_a_level_is_validated()
    {
        var table = ValidationCase.MadeUp();
        table.ForEach(row => row["ward"] = row["site"] != "1" && row["e"] == "0" ? "b" : "a");
        table.FindAll(row => row["site"] == "1").ForEach(row => row["y"] = "0");
        (table[1]["ward"], table[4]["y"]) = ("b", "1");

        Assert.Equal(240, (Masked with { Table = table, Formula = "y ~ x + ward" }).Validation().All.Rows);
    }

    [Fact]
    public void Given_folds_that_are_the_sites_do_not_get_around_the_permission()
    {
        var table = ValidationCase.MadeUp();
        table.ForEach(row => row["fold"] = row["site"]);

        AnalysisResult result = (Masked with { Table = table }).Run();

        Assert.Null(result.Validation);
        Assert.Contains(result.Warnings!, warning => warning.Contains("despite secure aggregation", StringComparison.Ordinal));
    }

    [Fact]
    public void Leaving_out_a_site_needs_its_permission()
    {
        ValidationCase bySite = Masked with { Plan = new() { LeaveOneSiteOut = true } };

        Assert.Throws<DisclosureException>(bySite.Run);
        Assert.Equal(240, (bySite with { Permissions = _ => Scores | SitePermissions.LeaveOneSiteOut }).Validation().All.Rows);
    }

    [Fact]
    public void A_site_that_withholds_its_scores_cannot_be_computed_from_the_total_and_the_others()
    {
        ValidationResult result =
            (Masked with { Permissions = site => site == 1 ? SitePermissions.TestScores : Scores }).Validation();

        Assert.Equal(240, result.All.Rows);
        Assert.Single(result.Sites!, site => site.Brier is not null);
    }

    [Fact]
    public void The_fit_less_the_scored_rows_does_not_show_the_single_case_of_a_site_that_is_not_scored()
    {
        var table = ValidationCase.MadeUp();
        table.Index().Where(row => row.Item["site"] == "1").ToList().ForEach(row => row.Item["y"] = row.Index == 1 ? "1" : "0");

        ValidationResult result =
            (Masked with { Table = table, Permissions = site => site == 1 ? SitePermissions.None : Scores }).Validation();

        Assert.NotNull(result.All.Auc);
        Assert.All(result.Sites!.Append(result.All), scores => Assert.Null(scores.Events));
        Assert.Equal((null, null), (result.Roc, result.Calibration));
    }

    [Fact]
    public void A_site_without_test_scores_counts_in_no_score_and_still_gets_its_comparison()
    {
        ValidationCase logistic = Masked with { Permissions = site => site == 1 ? SitePermissions.None : Scores };

        ValidationResult result = logistic.Validation();

        Assert.Equal(160, result.All.Rows);
        Assert.Contains(result.Notes!, note => note.Contains("1 of 3 sites are not scored", StringComparison.Ordinal));

        // Masks do not hide the two remaining sites from each other, so they send coarsened predictions.
        Assert.Null(result.AucErrorMax);
        Assert.Equal(80, logistic.Kept[1].Statistics!["rows"]);
    }
}
