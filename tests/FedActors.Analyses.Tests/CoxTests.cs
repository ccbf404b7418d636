using FedActors.Analyses.StatisticalMethods.Cox;

namespace FedActors.Analyses.Tests;

/// <summary>The expected figures are those of R's <c>coxph</c> on <see cref="SmallTrial"/>.</summary>
public sealed class CoxTests
{
    private static readonly (string, string)[] Common = [("baseline", "common"), ("grid", "0.1")];

    [Fact]
    public void Close_risks_of_a_model_of_categories_are_told_apart_across_sites()
    {
        // The offset gives the rows of each arm two risks that differ by far less than a bin.
        AnalysisResult With(string shift) => Fit(
            SmallTrial.Rows(("shift", i => i % 5 < 2 ? shift : "0")), "arm + offset(shift)", [("ties", "efron"), .. Common]);

        Assert.Equal(0, With("0.00001").Statistics!["concordanceErrorMax"]);
        Assert.Equal(With("0.001").Statistics!["concordance"], With("0.00001").Statistics!["concordance"]);
    }

    [Theory]
    [InlineData(
        "arm + age + stamp", "efron", false, -0.0984361467943, 0.288442127559, -175.106449356, 0.548192771084, 0.0441799695412)]
    [InlineData(
        "arm + age + stamp", "breslow", false, -0.0570871625721, 0.285272014395, -182.165933709, 0.548192771084, 0.0441799695412)]
    [InlineData("arm + age + stamp", "efron", true, 0.011890905689, 0.277520260608, -245.963278233, 0.520042474117, null)]
    [InlineData("arm + age + stamp", "breslow", true, 0.0309826228293, 0.275772051464, -251.654166467, 0.521900716751, null)]
    [InlineData("arm", "efron", true, 0.025428956259, 0.253325638302, -248.37847296, 0.509689408017, 0.0372747443447)]
    [InlineData("age + offset(log(age)) + strata(arm)", "efron", false, -0.00337985546471, 0.0124600234061, -135.743803049,
        0.469283276451, null)]
    [InlineData("age + offset(log(age)) + strata(arm)", "efron", true, 0.00683014425267, 0.0113954257045, -203.78095638,
        0.50650364204, null)]
    public void Ties_zero_times_and_a_site_without_events_give_the_fit_of_R(
        string terms, string ties, bool isCommon, double estimate, double error, double logLikelihood, double concordance,
        double? itsError)
    {
        AnalysisResult result = Fit(SmallTrial.Rows(), terms, [("ties", ties), .. isCommon ? Common : []]);

        IReadOnlyDictionary<string, double> statistics = result.Statistics!;
        Assert.Equal(estimate, result.Terms![0].Estimate!.Value, 1e-7 * error);
        Assert.Equal(error, result.Terms[0].StandardError!.Value, 1e-7 * error);
        Assert.Equal(logLikelihood, statistics["logLikelihood"], 1e-8);
        Assert.Equal(concordance, statistics["concordance"], statistics.GetValueOrDefault("concordanceErrorMax") + 1e-10);
        if (itsError is not null)
        {
            Assert.Equal(itsError.Value, statistics["concordanceStandardError"], 1e-10);
            Assert.Equal(0, statistics.GetValueOrDefault("concordanceErrorMax"));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_site_without_rows_changes_nothing(bool isCommon)
    {
        AnalysisSettings settings = Settings("arm + age", isCommon ? Common : []);
        Cohort cohort = Cohort.Of(SmallTrial.Rows(), new CoxMethod().Needs(settings));

        AnalysisResult result = (cohort with { Sites = [.. cohort.Sites, cohort.Sites[0].Subset([])] })
            .Run(new CoxMethod(), settings);

        Assert.Equal(cohort.Run(new CoxMethod(), settings).Terms, result.Terms);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Terms_that_earlier_ones_or_the_strata_explain_are_dropped_and_named(bool isCommon)
    {
        var rows = SmallTrial.Rows(("beds", i => 100.1 * (i % 3)), ("months", i => 12 * (40 + (i * 37 % 41))));

        AnalysisResult result = Fit(rows, "beds + age + months + strata(site)", isCommon ? Common : []);

        Assert.Equal(["collinear", null, "collinear"], result.Terms!.Select(term => term.Note));
        Assert.Contains("beds, months", Assert.Single(result.Warnings!), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_level_without_events_is_named_and_the_other_terms_keep_their_limit(bool isCommon)
    {
        var rows = SmallTrial.Rows(("spared", i => i % 10 == 0 ? 1 : 0));

        AnalysisResult result = Fit(rows, "age + spared", isCommon ? Common : []);

        TermEstimate limit = Fit([.. rows.Where(row => row["spared"] == "0")], "age", isCommon ? Common : []).Terms![0];
        Assert.Equal([null, "separation"], result.Terms!.Select(term => term.Note));
        Assert.Equal(limit.Estimate!.Value, result.Terms![0].Estimate!.Value, 1e-8);
        Assert.StartsWith("Monotone likelihood: no finite estimate exists for spared", Assert.Single(result.Warnings!),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_number_that_orders_all_events_gets_no_interval(bool isCommon)
    {
        AnalysisResult result = Fit(SmallTrial.Rows(("time", i => i), ("order", i => i * i)), "order", isCommon ? Common : []);

        Assert.Equal("separation", result.Terms![0].Note);
    }

    [Fact]
    public void A_fit_that_separation_keeps_from_converging_tests_no_term()
    {
        AnalysisResult result = Fit(SmallTrial.Rows(("time", i => i), ("order", i => i * i)), "order + arm", []);

        Assert.Contains(result.Warnings!, warning => warning.Contains("not converged", StringComparison.Ordinal));
        Assert.All(result.Terms!, term => Assert.Null(term.PValue));
    }

    [Fact]
    public void The_result_says_if_the_sites_divide_a_stratum()
    {
        AnalysisSettings settings = Settings("age + strata(site)");
        Cohort divided = Cohort.Of(SmallTrial.Rows(), new CoxMethod().Needs(settings), (_, row) => $"{row % 2}");

        Assert.StartsWith("Strata are formed within each site: 3 of", Assert.Single(divided.Run(new CoxMethod(), settings).Warnings!),
            StringComparison.Ordinal);
        Assert.Null(Fit(SmallTrial.Rows(), "age + strata(site)").Warnings);
    }

    [Fact]
    public void A_common_baseline_predicts_the_survival_that_R_predicts()
    {
        AnalysisSettings settings = Settings("arm + age", Common);
        Cohort cohort = Cohort.Of(SmallTrial.Rows(), new CoxMethod().Needs(settings));
        System.Text.Json.JsonElement model = cohort.Run(new CoxMethod(), settings).Model!.Value;

        double risk = new CoxMethod().Predict(settings, cohort.Study, model, cohort.Sites[0]).Values[0];

        Assert.Equal(0.764677674943, CoxModel.Read(model).Survival(risk, 2.5)!.Value, 1e-8);
        Assert.Null(CoxModel.Read(model).Survival(risk, 6));
    }

    [Fact]
    public void A_common_baseline_needs_a_grid_and_the_permission_of_each_site()
    {
        AnalysisSettings settings = Settings("age", Common);
        AnalysisNeeds needs = new CoxMethod().Needs(settings);

        Assert.Equal(SitePermissions.EventTimes, needs.Permissions);
        Assert.Throws<DisclosureException>(
            () => Cohort.Of(SmallTrial.Rows(), needs).Permitting(SitePermissions.None).Run(new CoxMethod(), settings));
        Assert.Equal("baseline",
            Assert.Throws<AnalysisException>(() => new CoxMethod().Needs(Settings("age", ("baseline", "common")))).Setting);
    }

    [Theory]
    [InlineData("time", -1, 1, "time has negative values")]
    [InlineData("event", 2, 1, "specify the event")]
    [InlineData("event", 0, 0, "no analysed row has the event")]
    public void Unusable_times_and_events_get_a_message(string column, int first, int others, string message)
    {
        var error = Assert.Throws<AnalysisException>(() => Fit(SmallTrial.Rows((column, i => i == 0 ? first : others)), "age"));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    private static AnalysisSettings Settings(string terms, params (string, string)[] others) =>
        Cohort.Settings([("formula", $"Surv(time, event) ~ {terms}"), .. others]);

    private static AnalysisResult Fit(List<Dictionary<string, string>> rows, string terms, params (string, string)[] others) =>
        Cohort.Of(rows, new CoxMethod().Needs(Settings(terms, others))).Run(new CoxMethod(), Settings(terms, others));
}
