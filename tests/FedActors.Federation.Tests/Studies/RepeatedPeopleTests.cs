using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;

namespace FedActors.Federation.Tests.Studies;

/// <summary>Tests and intervals on the made-up visits of 160 people. The expected values are R's, for the stated calls.</summary>
public sealed class RepeatedPeopleTests
{
    private const string Curves =
        "analysis { kind = kaplan-meier, formula = \"Surv(time, event) ~ sex\", grid = 1, times = [30] }";
    private const string Logistic = "analysis { kind = glm, family = binomial, formula = \"event ~ age\" }";
    private const string Cox = "analysis { kind = cox, formula = \"Surv(time, event) ~ age\" }";

    private static readonly string[] Lines = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Visits", "visits.csv"));

    // coxph(formula, d, cluster = id, ties = "breslow")$rscore, with strata(site, sex) in the last case.
    // With k degrees of freedom, the p-value is pf(rscore * (159 - k) / 160 / k, k, 159 - k, lower.tail = FALSE).
    [Theory]
    [InlineData("Surv(time, event) ~ ward", 0.3352093826251, 2, 0.848495867465)]
    [InlineData("Surv(start, stop, event) ~ sex", 0.3121214747276, 1, 0.579559704446)]
    [InlineData("Surv(time, event) ~ ward + strata(sex)", 0.3593178215435, 2, 0.838540287905)]
    public void The_log_rank_test_is_the_robust_score_test_of_R(string formula, double expected, int freedom, double p)
    {
        AnalysisResult result = Run(Create($"analysis {{ kind = kaplan-meier, grid = 1, formula = \"{formula}\" }}"));

        Assert.Equal(expected, result.Statistics!["logRankChiSquared"], 1e-10);
        Assert.Equal(freedom, result.Statistics["logRankDegreesOfFreedom"]);
        Assert.Equal(p, result.Statistics["logRankPValue"], 1e-10);
    }

    // summary(survfit(Surv(time, event) ~ sex, d, cluster = id), times = 30)
    [Fact]
    public void Sites_that_permit_event_times_get_the_clustered_intervals_of_R_under_a_threshold() => Assert.Equal(
        ["0.329 (0.249 to 0.435)", "0.0470"],
        Run(Create(Curves, cellMin: 5, permissions: SitePermissions.EventTimes)).Tables![1].Rows[0].TakeLast(2));

    [Theory]
    [InlineData("event", "0.329")]
    [InlineData("cause", "0.317")]
    public void Without_that_permission_no_site_receives_the_counts_and_only_estimates_are_shown(string outcome, string first)
    {
        StudyTrial trial = Create(Curves.Replace("event", outcome, StringComparison.Ordinal), cellMin: 5);
        AnalysisResult result = Run(trial);

        Assert.DoesNotContain(trial.Queries, query => query.GetRawText().Contains("Censored", StringComparison.Ordinal));
        Assert.Equal([first, "*"], result.Tables![^1].Rows[0].TakeLast(2));
        Assert.DoesNotContain(result.Tables.SelectMany(table => table.Rows).SelectMany(row => row), cell => cell.Contains('('));
        Assert.All((result.Curves ?? []).SelectMany(curve => curve.Points), point => Assert.Null(point.Lower));
        Assert.DoesNotContain("logRankPValue", result.Statistics!.Keys);
        Assert.Contains("event-times", Assert.Single(result.Warnings!));
    }

    // With se = sqrt(diag(vcovCL(m, ~id))) and t = coef(m) / se / sqrt(159 / 157), the p-value is 2 * pt(-abs(t), 157).
    [Fact]
    public void A_regression_has_the_errors_of_R_and_tests_them_with_the_degrees_of_freedom_of_its_people()
    {
        TermEstimate age = Run(Create(StudyTrial.Glm("pressure ~ age + sex"))).Terms![1];

        Assert.Equal(0.06274992387093, age.StandardError!.Value, 1e-9);
        Assert.Equal(0.01037521967367, age.PValue!.Value, 1e-9);
        Assert.Equal(0.03909664611406, age.Lower!.Value, 1e-9);
    }

    [Fact]
    public void No_more_clusters_than_coefficients_give_no_tests()
    {
        AnalysisResult result = Run(Create(StudyTrial.Glm("pressure ~ age + sex + weight"), group: "site"));

        Assert.All(result.Terms!, term => Assert.Equal((true, null, null), (term.Estimate is not null, term.Lower, term.PValue)));
        Assert.Contains("4 clusters are too few", Assert.Single(result.Warnings!));
    }

    [Fact]
    public void An_exact_fit_tests_no_term() => Assert.All(
        Run(Create(StudyTrial.Glm("time ~ start + stop + age"))).Terms!, term => Assert.Null(term.PValue));

    [Fact]
    public void A_cox_model_omits_the_tests_that_need_independent_rows() => Assert.Equal(
        ["concordanceStandardError", "likelihoodRatio", "likelihoodRatioPValue", "scoreTest"],
        Run(Create(Cox, group: null)).Statistics!.Keys.Except(Run(Create(Cox)).Statistics!.Keys).Order());

    // concordance(Surv(time, event) ~ held_out_risk + strata(site, fold), d, reverse = TRUE, cluster = id)
    [Fact]
    public void A_validated_concordance_has_the_clustered_interval_of_R()
    {
        Interval found = Run(Create($"{Cox}, validation.fold-column = fold")).Validation![0].All.Concordance!;

        Assert.Equal(0.5441094558059, found.Lower!.Value, 1e-9);
        Assert.Equal(0.6532406139291, found.Upper!.Value, 1e-9);
    }

    [Fact]
    public void Copies_of_each_persons_row_do_not_narrow_the_intervals_of_a_validation()
    {
        string[] once = [.. Lines[1..].DistinctBy(line => line.Split(',')[1])];
        ValidationResult Validate(int copies) => Run(Create($"{Logistic}, validation.fold-column = fold",
            rows: [.. once.SelectMany(line => Enumerable.Repeat(line, copies))])).Validation![0];

        (ValidationResult single, ValidationResult copied) = (Validate(1), Validate(9));

        Func<HeldOutScores, Interval?>[] scores = [all => all.Auc, all => all.Brier, all => all.LogLoss, all => all.Accuracy];
        Assert.All(scores, score => Assert.InRange(Width(score(copied.All)!) / Width(score(single.All)!), 0.95, 1.1));
        Assert.NotNull(single.Calibration![0].Observed.Lower);
        Assert.All([copied.All.CalibrationSlope!, copied.Sites![0].Auc!, copied.Calibration![0].Observed],
            score => Assert.Null(score.Lower));
        Assert.Contains(copied.Notes!, note => note.Contains("have no intervals", StringComparison.Ordinal));
    }

    [Fact]
    public void Folds_that_divide_a_persons_rows_give_no_scores()
    {
        AnalysisResult result = Run(Create($"{Logistic}, validation.fold-column = ward"));

        Assert.Null(result.Validation);
        Assert.Contains("rows of one person", Assert.Single(result.Warnings!));
    }

    private static double Width(Interval score) => score.Upper!.Value - score.Lower!.Value;

    private static AnalysisResult Run(StudyTrial trial) => trial.Run().Analyses[0];

    private static StudyTrial Create(
        string settings, int cellMin = 1, SitePermissions permissions = SitePermissions.TestScores, string? group = "id",
        string[]? rows = null)
    {
        static string AddFold(string line) => $"{line},{line.Split(',')[1][^1] % 2}";
        string[] tables = [.. (rows ?? Lines[1..]).GroupBy(line => line[0], AddFold)
            .Select(site => string.Join('\n', site.Prepend($"{Lines[0]},fold")))];
        return new StudyTrial(settings, tables, cellMin, isMasked: true,
            atSite: (_, csv) => csv with { Table = csv.Table with { Group = group } })
        {
            Permissions = permissions,
        };
    }
}
