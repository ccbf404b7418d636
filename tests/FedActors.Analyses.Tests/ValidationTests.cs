using System.Text.Json;
using FedActors.Data.Partitions;

namespace FedActors.Analyses.Tests;

/// <summary>The expected values are those of R: glm, lm, pROC and survival.</summary>
public sealed class ValidationTests
{
    private const string Heart = "disease ~ age + sex + cp + trestbps + chol + fbs + restecg + thalach + exang + oldpeak";

    private static ValidationCase Logistic => new(ValidationCase.MadeUp(), "y ~ x + z");

    [Fact]
    public void Auc_and_calibration_have_the_intervals_of_R()
    {
        HeldOutScores all = Logistic.Validation().All;

        AssertClose([0.7581125226860, 0.6965451603001, 0.8196798850719], all.Auc);
        AssertClose([0.8840813436405, 0.5963141821966, 1.1718485050843], all.CalibrationSlope);
        AssertClose([0.008728587962204, -0.282855366388597, 0.300312542313005], all.CalibrationIntercept);
        Assert.Equal(0.1961504476164, all.Brier!.Estimate, 1e-9);
    }

    [Fact]
    public void A_linear_model_gets_its_error_and_calibration()
    {
        ValidationResult result = (Logistic with { Formula = "v ~ x", Family = "gaussian" }).Validation();

        Assert.Equal(2.9289338252846, result.All.Rmse!.Estimate, 1e-9);
        Assert.Equal(0.5777997125655, result.All.R2!.Estimate, 1e-9);
        AssertClose([0.9876950224090, 0.8804509746829, 1.0949390701352], result.All.CalibrationSlope);
        Assert.Equal(240, result.Calibration!.Sum(group => group.Rows));
        Assert.All(result.Calibration!, group => Assert.Equal(group.Predicted, group.Observed.Estimate, 2.0));
    }

    [Fact]
    public void A_cox_model_gets_the_concordance_within_sites_and_folds()
    {
        ValidationCase cox = Logistic with { Kind = "cox", Formula = "Surv(t, e) ~ x + z" };

        AssertClose([0.6317530319735, 0.5831212852289, 0.6803847787181], cox.Validation().All.Concordance);
        Assert.Contains("concordanceDifferenceLower", cox.Kept[0].Statistics!.Keys);
    }

    [Theory]
    [InlineData(0, 0.904, 0.89933333333333, -0.01233838633763)]
    [InlineData(2, 0.55533854166667, 0.53190104166667, -0.09856706527194)]
    public void A_site_gets_the_paired_test_of_DeLong_against_its_own_model(int site, double federated, double own, double lower)
    {
        ValidationCase logistic = Logistic;
        ValidationResult result = logistic.Validation();

        IReadOnlyDictionary<string, double> figures = logistic.Kept[site].Statistics!;
        Assert.Equal(federated, result.Sites![site].Auc!.Estimate, 1e-9);
        Assert.Equal(own, figures["aucOwn"], 1e-9);
        Assert.Equal(lower, figures["aucDifferenceLower"], 1e-9);
    }

    [Fact]
    public void A_site_with_another_effect_is_told_that_its_own_model_is_better()
    {
        var table = ValidationCase.MadeUp();
        table.FindAll(row => row["site"] == "2").ForEach(row => row["y"] = (row["x"][0] == '-') ^ (row["e"] == "0") ? "1" : "0");
        ValidationCase logistic = Logistic with { Table = table };

        logistic.Run();

        Assert.StartsWith("This site's own model predicts its rows better", logistic.Kept[2].Method);
    }

    [Fact]
    public void A_site_whose_own_model_cannot_be_fitted_is_told_why_and_the_run_goes_on()
    {
        var table = ValidationCase.MadeUp();
        table.ForEach(row => row["ward"] = row["site"] == "1" ? "a" : row["e"] == "0" ? "b" : "a");
        ValidationCase logistic = Logistic with { Table = table, Formula = "y ~ x + ward" };

        ValidationResult result = logistic.Validation();

        Assert.Contains("cannot be fitted to this site's rows alone", logistic.Kept[1].Method);
        Assert.Equal((240, null), (result.All.Rows, result.Notes));
    }

    [Fact]
    public void A_fold_that_cannot_be_fitted_is_named_and_its_rows_are_not_scored()
    {
        var table = ValidationCase.MadeUp();
        table.ForEach(row => row["ward"] = row["fold"] == "3" && row["e"] == "0" ? "b" : "a");

        ValidationResult result = (Logistic with { Table = table, Formula = "y ~ x + ward" }).Validation();

        Assert.Equal(180, result.All.Rows);
        Assert.Matches("^Not scored.*ward.*: fold 3.$", Assert.Single(result.Notes!));
    }

    [Fact]
    public void Drawn_folds_do_not_depend_on_the_order_of_rows_and_columns()
    {
        ValidationCase drawn = Logistic with { Plan = new() { Folds = 5 } };
        var turned = drawn.Table.Reverse().Select(row => row.Reverse().ToDictionary()).ToList();

        Assert.Equal(
            drawn.Validation().All.Brier!.Estimate, (drawn with { Table = turned }).Validation().All.Brier!.Estimate, 1e-12);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Drawn_folds_keep_groups_together_and_spread_equal_rows_and_classes(ulong seed)
    {
        int[] groups = [.. Enumerable.Range(0, 120).Select(row => row / 2)];
        double[] classes = [.. groups.Select(group => group % 6 == 0 ? 1.0 : 0)];
        ulong[] contents = [.. groups.Select(group => (ulong)(group % 6))];

        int[] folds = FoldDraw.Of(contents, groups, classes, 5, seed);

        Assert.Equal(60, groups.Zip(folds).Distinct().Count());
        Assert.Equal(
            [4, 4, 4, 4, 4, 20, 20, 20, 20, 20], folds.Zip(classes).CountBy(cell => cell).Select(cell => cell.Value).Order());
        Assert.NotEqual(folds, FoldDraw.Of(contents, groups, classes, 5, seed + 2));
    }

    [Theory]
    [InlineData("heart-logistic", "heart.csv", "binomial", Heart)]
    [InlineData(
        "penguins-linear", "penguins.csv", "gaussian", "body_mass_g ~ flipper_length_mm + bill_length_mm + species + sex")]
    public void Given_folds_and_left_out_sites_give_the_scores_of_R(string recipe, string file, string family, string formula)
    {
        JsonElement expected = Cohort.ReferenceResults.GetProperty("glm").GetProperty(recipe);

        IReadOnlyList<ValidationResult> schemes = new ValidationCase(Cohort.Read(file), formula)
        {
            Family = family, Plan = new() { FoldColumn = "fold", LeaveOneSiteOut = true },
            Permissions = _ => ~SitePermissions.None,
        }.Run().Validation!;

        AssertScores(expected.GetProperty("left_out_by_fold").GetProperty("all"), schemes[0].All);
        AssertScores(expected.GetProperty("left_out_by_site").GetProperty("all"), schemes[1].All);
        Assert.All(schemes[1].Sites!, site =>
            AssertScores(expected.GetProperty("left_out_by_site").GetProperty("each").GetProperty(site.Site!), site));
    }

    [Fact]
    public void Four_masked_hospitals_get_the_auc_of_R_and_nothing_shows_the_single_swiss_non_case()
    {
        ValidationResult result =
            new ValidationCase(Cohort.Read("heart.csv"), Heart) { CellMin = 5, IsMasked = true }.Validation();

        Assert.InRange(
            Math.Abs(result.All.Auc!.Estimate - 0.8751490152197), 0, Math.Min(1e-4, result.AucErrorMax!.Value + 1e-12));
        Assert.Equal(["switzerland", "va"], result.Sites!.Where(site => site.Events is null).Select(site => site.Site));
        Assert.Null(result.Sites![2].Auc);
    }

    private static void AssertScores(JsonElement expected, HeldOutScores found)
    {
        var scores = new Dictionary<string, double?>
        {
            ["n"] = found.Rows, ["events"] = found.Events, ["auc"] = found.Auc?.Estimate, ["brier"] = found.Brier?.Estimate,
            ["log_loss"] = found.LogLoss?.Estimate, ["accuracy"] = found.Accuracy?.Estimate, ["rmse"] = found.Rmse?.Estimate,
            ["calibration_slope"] = found.CalibrationSlope?.Estimate,
            ["calibration_intercept"] = found.CalibrationIntercept?.Estimate,
        };
        Assert.All(expected.EnumerateObject(), score =>
            Assert.Equal(score.Value.GetDouble(), scores[score.Name] ?? double.NaN, 1e-6));
    }

    private static void AssertClose(double[] expected, Interval? found) =>
        Assert.Equal(expected, [found!.Estimate, found.Lower!.Value, found.Upper!.Value], (left, right) =>
            Math.Abs(left - right) < 1e-6);
}
