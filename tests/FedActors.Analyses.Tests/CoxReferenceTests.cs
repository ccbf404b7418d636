using System.Text.Json;
using FedActors.Analyses.StatisticalMethods.Cox;

namespace FedActors.Analyses.Tests;

public sealed class CoxReferenceTests
{
    public static TheoryData<string> Recipes { get; } =
    [
        .. from table in (string[])["lung", "tcga"]
           from model in (string[])["pooled", "stratified", "grid30"]
           from ties in (string[])["efron", "breslow"]
           select $"{table}-{model}-{ties}",
        "lung-by-institution-efron",
    ];

    [Theory]
    [MemberData(nameof(Recipes))]
    public void A_fit_equals_that_of_R(string name)
    {
        JsonElement expected = Cohort.ReferenceResults.GetProperty("cox").GetProperty(name);
        bool hasStrata = name.Contains("stratified", StringComparison.Ordinal)
            || name.Contains("institution", StringComparison.Ordinal);

        AssertEqual(expected, Fit(expected, isCommon: true, (_, row) => $"{row % 3}"));
        AssertEqual(expected, Fit(expected, isCommon: !hasStrata, siteOf: null));
    }

    [Fact]
    public void Of_39_columns_the_collinear_and_the_infinite_ones_are_those_that_R_names()
    {
        JsonElement expected = Cohort.ReferenceResults.GetProperty("cox").GetProperty("tcga-all-39-columns");

        AnalysisResult result = Fit(expected, isCommon: true, siteOf: null);

        Assert.Equal(
            expected.GetProperty("aliased").EnumerateArray().Select(name => name.GetString()),
            result.Terms!.Where(term => term.Note == "collinear").Select(term => term.Name));
        Assert.Equal([4, 5, 6, 7, 30, 31],
            result.Terms!.Index().Where(term => term.Item.Note == "separation").Select(term => term.Index + 1));
        Assert.Equal(expected.GetProperty("log_likelihood").GetDouble(), result.Statistics!["logLikelihood"], 1e-5);
        Assert.Equal(expected.GetProperty("terms")[0].GetProperty("se").GetDouble(), result.Terms![0].StandardError!.Value, 1e-8);
    }

    private static AnalysisResult Fit(JsonElement expected, bool isCommon, Func<Dictionary<string, string>, int, string>? siteOf)
    {
        JsonElement recipe = expected.GetProperty("recipe");
        (string, string)[] common =
            [("baseline", "common"), ("grid", recipe.TryGetProperty("grid", out JsonElement grid) ? $"{grid}" : "1")];
        AnalysisSettings settings = Cohort.Settings(
            [("formula", $"{recipe.GetProperty("formula")}"), ("ties", $"{recipe.GetProperty("ties")}"),
            .. isCommon ? common : []]);
        List<Dictionary<string, string>> table = Cohort.Read($"{recipe.GetProperty("file")}");
        table.ForEach(row => row.Remove("set"));
        return Cohort.Of(table, new CoxMethod().Needs(settings), siteOf).Run(new CoxMethod(), settings);
    }

    private static void AssertEqual(JsonElement expected, AnalysisResult result)
    {
        Assert.Null(result.Warnings);
        Assert.Equal(expected.GetProperty("terms").EnumerateArray().Select(term => $"{term.GetProperty("term")}"),
            result.Terms!.Select(term => term.Name));
        foreach ((JsonElement term, TermEstimate found) in expected.GetProperty("terms").EnumerateArray().Zip(result.Terms!))
        {
            double error = term.GetProperty("se").GetDouble();
            Assert.Equal(term.GetProperty("estimate").GetDouble(), found.Estimate!.Value, 1e-7 * error);
            Assert.Equal(error, found.StandardError!.Value, 1e-7 * error);
        }

        (string, string)[] figures =
        [
            ("n", "rows"), ("events", "events"), ("log_likelihood", "logLikelihood"),
                ("log_likelihood_null", "nullLogLikelihood"),
            ("likelihood_ratio", "likelihoodRatio"), ("score_test", "scoreTest"), ("wald_test", "waldTest"),
        ];
        foreach ((string theirs, string ours) in figures)
        {
            Assert.Equal(1, result.Statistics![ours] / expected.GetProperty(theirs).GetDouble(), 1e-7);
        }

        double errorMax = result.Statistics!.GetValueOrDefault("concordanceErrorMax");
        Assert.InRange(errorMax, 0, 0.003);
        Assert.Equal(expected.GetProperty("concordance").GetDouble(), result.Statistics!["concordance"], errorMax + 1e-10);
    }
}
