using System.Text.Json;
using FedActors.Analyses.StatisticalMethods.KaplanMeier;

namespace FedActors.Analyses.Tests;

public sealed class KaplanMeierTests
{
    private static readonly KaplanMeierMethod Method = new();

    [Theory]
    [InlineData("lung-by-sex")]
    [InlineData("lung-by-site")]
    [InlineData("lung-by-sex-grid30")]
    [InlineData("tcga-by-treatment_or_therapy_yes")]
    [InlineData("tcga-by-site")]
    [InlineData("tcga-by-treatment_or_therapy_yes-grid30")]
    public void Curves_and_tests_equal_those_of_R(string name)
    {
        JsonElement expected = Cohort.ReferenceResults.GetProperty("kaplan_meier").GetProperty(name),
            recipe = expected.GetProperty("recipe");
        (string by, var rows) = ($"{recipe.GetProperty("by")}", Cohort.Read($"{recipe.GetProperty("file")}"));
        (string, string) grid = ("grid", recipe.TryGetProperty("grid", out JsonElement width) ? $"{width}" : "1");

        AnalysisResult result = Run(rows, by, grid),
            stratified = Run(rows, $"{by} + strata(site)", grid, ("interval", "log-log"));

        AssertCurve(expected.GetProperty("all"), Assert.Single(Run(rows, "1", grid).Curves!), "log");
        foreach ((int at, JsonProperty group) in expected.GetProperty("groups").EnumerateObject().Index())
        {
            AssertCurve(group.Value, result.Curves![at], "log");
            AssertCurve(group.Value, stratified.Curves![at], "loglog");
        }

        Assert.Equal(
            1, result.Statistics!["logRankPValue"] / expected.GetProperty("log_rank").GetProperty("p").GetDouble(), 1e-9);
        Assert.Equal(
            by == "site" ? 0 : expected.GetProperty("log_rank_stratified_by_site").GetProperty("chisq").GetDouble(),
            stratified.Statistics!.GetValueOrDefault("logRankChiSquared"), 1e-9);
    }

    [Fact]
    public void Fractional_times_with_ties_and_zeros_give_the_figures_of_R()
    {
        AnalysisResult result = Run(SmallTrial.Rows(), "arm", ("grid", "0.1"), ("times", "2"));

        Assert.Equal([new Interval(3.5, 2.5, 4.5), new Interval(3.5, 3, 4.5)], result.Curves!.Select(curve => curve.Median));
        Assert.Equal(["new", "2", "33", "0.685 (0.560 to 0.838)", "0.0703"], result.Tables![1].Rows[0]);
        Assert.Equal(0.0240467538978, result.Statistics!["logRankChiSquared"], 1e-11);
        Assert.Equal(0.041097232582,
            Run(SmallTrial.Rows(), "arm + strata(site)", ("grid", "0.5")).Statistics!["logRankChiSquared"], 1e-11);
    }

    [Fact]
    public void A_curve_that_rests_on_one_half_has_its_median_in_the_middle()
    {
        AnalysisResult result =
            Run(SmallTrial.Rows(("time", i => i % 2 == 0 ? 1.1 : 2), ("event", _ => 1)), "1", ("grid", "0.1"));

        Assert.Equal([(1.1, 0.5), (2, 0)], result.Curves![0].Points.Select(point => (point.Time, point.Survival)));
        Assert.Equal(1.55, result.Curves[0].Median!.Estimate, 1e-12);
    }

    [Fact]
    public void Without_a_grid_or_masks_a_round_one_is_chosen_and_named()
    {
        AnalysisResult result = Run(SmallTrial.Rows(), "1", cellMin: 5, isMasked: false, SitePermissions.EventTimes);

        Assert.Equal(0.5, result.Statistics!["grid"]);
        Assert.Single(result.Warnings!, warning => warning.Contains("multiples of 0.5", StringComparison.Ordinal));
    }

    [Fact]
    public void Without_a_grid_masked_curves_of_whole_months_are_exact_and_the_grid_is_named()
    {
        var rows = SmallTrial.Rows(("time", i => 1 + (i * 7 % 60)));
        AnalysisResult Estimate(params (string, string)[] settings) =>
            Run(rows, "arm", cellMin: 5, isMasked: true, SitePermissions.None, settings);

        (AnalysisResult result, AnalysisResult exact) = (Estimate(), Estimate(("grid", "1")));

        Assert.Equal(exact.Curves!.SelectMany(curve => curve.Points), result.Curves!.SelectMany(curve => curve.Points));
        Assert.Equal(exact.Curves!.Select(curve => curve.Median), result.Curves!.Select(curve => curve.Median));
        Assert.Contains(result.Warnings!, warning => warning.Contains("multiples of 0.2", StringComparison.Ordinal));
    }

    [Fact]
    public void Under_the_threshold_published_values_are_exact_and_enough_events_apart()
    {
        var rows = SmallTrial.Rows(("time", i => i * 7 % 120));
        (string, string)[] settings = [("grid", "1"), ("times", "30"), ("times", "31"), ("times", "118")];

        AnalysisResult result = Run(rows, "arm", cellMin: 5, isMasked: true, SitePermissions.None, settings);

        foreach ((SurvivalCurve curve, SurvivalCurve whole) in result.Curves!.Zip(Run(rows, "arm", settings).Curves!))
        {
            Assert.InRange(curve.Points.Count, 3, curve.Events!.Value / 5);
            Assert.Subset(
                whole.Points.Select(point => point with { AtRisk = null, Events = null }).ToHashSet(), curve.Points.ToHashSet());
            long[] events =
                [0, .. curve.Points.Select(
                    step => whole.Points.Where(point => point.Time <= step.Time).Sum(point => point.Events!.Value))];
            Assert.DoesNotContain(events.Zip(events[1..]), pair => pair.Second - pair.First is > 0 and < 5);
        }

        Assert.Equal(["new", "118", "0", "*", "*"], result.Tables![1].Rows[2]);
    }

    [Fact]
    public void A_small_group_has_no_curve_and_the_total_does_not_restore_it()
    {
        var rows = SmallTrial.Rows(("arm", i => i < 3 ? "rare" : i < 40 ? "some" : "most"));

        AnalysisResult result = Run(rows, "arm", cellMin: 5, isMasked: true, SitePermissions.None, ("grid", "1"));

        Assert.Equal("most", Assert.Single(result.Curves!).Group);
        Assert.Equal(["80", "*", "*"], result.Tables![0].Rows.Select(row => row[1]));
    }

    [Theory]
    [InlineData("arm", "0.5", false, "secure aggregation is off")]
    [InlineData("country", "0.5", true, "in one group")]
    [InlineData("arm", "0.001", true, "more than 500 intervals")]
    public void Small_cells_that_masks_do_not_hide_and_fine_grids_need_permission(
        string by, string grid, bool isMasked, string reason)
    {
        var rows = SmallTrial.Rows(("country", i => i % 3 == 0 ? "north" : "south"));

        var refusal =
            Assert.Throws<DisclosureException>(() => Run(rows, by, cellMin: 5, isMasked, SitePermissions.None, ("grid", grid)));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2, Run(rows, by, cellMin: 5, isMasked, SitePermissions.EventTimes, ("grid", grid)).Curves!.Count);
    }

    [Fact]
    public void A_median_that_is_not_reached_keeps_its_lower_limit()
    {
        // R's survfit gives NA (7 to NA) for events at 1 to 8 among 20 rows.
        List<Dictionary<string, string>> rows = [.. Enumerable.Range(1, 20).Select(i => new Dictionary<string, string>
        {
            ["site"] = "a", ["time"] = $"{i}", ["event"] = i <= 8 ? "1" : "0",
        })];

        Assert.Equal("not reached (7 to not reached)", Run(rows, "1", ("grid", "1")).Tables![0].Rows[0][^1]);
    }

    [Theory]
    [InlineData("log(age)", "grid", "1", "formula")]
    [InlineData("arm * site", "grid", "1", "formula")]
    [InlineData("arm", "grid", "0", "grid")]
    [InlineData("arm", "grid", "1e-9", "grid")]
    [InlineData("arm", "times", "-1", "times")]
    public void A_wrong_setting_is_named(string groups, string name, string value, string setting) =>
        Assert.Equal(setting, Assert.Throws<AnalysisException>(() => Run(SmallTrial.Rows(), groups, (name, value))).Setting);

    private static AnalysisResult Run(List<Dictionary<string, string>> rows, string groups, params (string, string)[] others) =>
        Run(rows, groups, cellMin: 1, isMasked: false, SitePermissions.EventTimes | SitePermissions.FiguresBySite, others);

    private static AnalysisResult Run(
        List<Dictionary<string, string>> rows, string groups, int cellMin, bool isMasked, SitePermissions permissions,
        params (string, string)[] others)
    {
        AnalysisSettings settings = Cohort.Settings([("formula", $"Surv(time, event) ~ {groups}"), .. others]);
        return Cohort.Of(rows, Method.Needs(settings), null, cellMin, isMasked).Permitting(permissions).Run(Method, settings);
    }

    private static void AssertCurve(JsonElement expected, SurvivalCurve curve, string scale)
    {
        static double? Number(JsonElement value) =>
            value.ValueKind == JsonValueKind.Number ? Math.Round(value.GetDouble(), 9) : null;
        static double? Rounded(double? value) => value is null ? null : Math.Round(value.Value, 9);
        Assert.Equal(
            (expected.GetProperty("n").GetInt64(), expected.GetProperty("events").GetInt64()), (curve.Rows, curve.Events!.Value));
        Assert.Equal(Number(expected.GetProperty("median")), curve.Median?.Estimate);
        foreach (JsonElement at in expected.GetProperty("at").EnumerateArray())
        {
            double time = at.GetProperty("time").GetDouble();
            SurvivalPoint point = curve.Points.Last(point => point.Time <= time);
            Assert.Equal(
                at.GetProperty("at_risk").GetInt64(), curve.Points.FirstOrDefault(next => next.Time >= time)?.AtRisk ?? 0);
            Assert.Equal(
                ((string[])["survival", "se_greenwood", $"lower_{scale}", $"upper_{scale}"])
                    .Select(name => Number(at.GetProperty(name))),
                [Rounded(point.Survival), Rounded(point.StandardError), Rounded(point.Lower), Rounded(point.Upper)]);
        }
    }
}
