using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Core;
using FedActors.Data.Published;

namespace FedActors.Federation.Tests.Studies;

/// <summary>Runs the calls that R has answered, from the sites' files, with and without masks.</summary>
public sealed class MethodReferenceTests
{
    public static TheoryData<string> MadeUp => ["arithmetic", "conditions", "missing", "dates", "spline", "knots", "cluster-glm",
        "cox-spline", "cox-start-stop", "cox-cluster", "aalen-johansen", "kaplan-meier", "kaplan-meier-cluster",
        "start-stop-cluster", "aalen-johansen-cluster"];

    public static TheoryData<string> Public => ["derived-ratio", "derived-cut", "derived-missing", "derived-bank", "ns-knots",
        "ns-df", "ns-percentiles", "ns-cox", "cluster-patient", "cox-start-stop", "cox-cluster", "cox-delayed-entry",
        "cox-cause-progression", "cox-cause-death", "aalen-johansen", "kaplan-meier-times", "kaplan-meier-delayed-entry"];

    private static string Visits => Path.Combine(AppContext.BaseDirectory, "Visits");

    [Theory]
    [MemberData(nameof(MadeUp))]
    public void Made_up_visits_give_the_results_of_R(string name) => Compare(Visits, name);

    [Theory]
    [MemberData(nameof(Public))]
    public void Public_tables_give_the_results_of_R(string name)
    {
        string? folder = DatasetLocation.Find("methods");
        Assert.SkipWhen(folder is null, "The reference results are absent: the folder methods under FEDACTORS_DATA.");
        Compare(folder, name);
    }

    [Fact]
    public void A_knot_that_the_threshold_moves_is_reported_with_the_equivalent_call()
    {
        AnalysisResult moved = Run(Visits, "spline", isMasked: true, cellMin: 5);
        string call = Regex.Match(Assert.Single(moved.Warnings!), @"ns\(weight, knots.*\)").Value;
        AnalysisResult stated = new StudyTrial(
            $"analysis {{ kind = glm, family = binomial, formula = \"event ~ {call} + sex\" }}",
            TablesOf($"{Visits}/visits.csv")).Run().Analyses[0];

        Assert.Equal(stated.Statistics!["deviance"], moved.Statistics!["deviance"], 1e-8);
        Assert.Null(Run(Visits, "spline", isMasked: true).Warnings);
    }

    [Theory]
    [InlineData("cox", "Surv(stop, start, event) ~ age", "start")]
    [InlineData("cox", "Surv(time, event) ~ age + cluster(id)", "needs data.csv.group = id")]
    [InlineData("cox", "Surv(time, event) ~ I(ward * age)", "needs numbers, but ward is a category")]
    [InlineData("cox", "Surv(time, event) ~ I(ward == 'ice')", "no level \"ice\"")]
    [InlineData("kaplan-meier", "Surv(time, ward) ~ 1", "the setting \"censored\"")]
    public void A_mistake_gets_its_cause(string kind, string formula, string cause) =>
        Assert.Contains(cause, Assert.ThrowsAny<MalformedInputException>(() => new StudyTrial(
            $"analysis {{ kind = {kind}, formula = \"{formula}\" }}", TablesOf($"{Visits}/visits.csv")).Run()).Message);

    [Theory]
    [InlineData("cut(age, c(9, 50, 65, Inf))")]
    [InlineData("cut(age, c(0, 50, 65, 120, 130), labels = c('young', 'middle', 'old', 'oldest'))")]
    [InlineData("discharged - admitted")]
    [InlineData("ifelse(is.na(marker), 0, -marker / 1e5)")]
    [InlineData("ward %in% c('icu', 'medical') | marker > 1")]
    [InlineData("ifelse(age > 60, 'none', 'X')")]
    public void A_derived_column_fits_as_its_expression_does_in_a_formula(string expression)
    {
        static IEnumerable<(string, double?)> Terms(string term, string more = "") =>
            new StudyTrial(StudyTrial.Glm($"pressure ~ {term}", more), TablesOf($"{Visits}/visits.csv")).Run().Analyses[0].Terms!
                .Select(each => (Regex.Replace(each.Name, @"^(I\(.*\)|z)", ""), each.Estimate));

        Assert.Equal(Terms($"I({expression})"), Terms("z", $"data.derive.z = \"{expression}\""));
    }

    private static JsonNode Reference(string folder, string name) =>
        JsonNode.Parse(File.ReadAllText($"{folder}/reference.json"))!["results"]![name]!;

    private static string[] TablesOf(string file)
    {
        string[] lines = File.ReadAllLines(file);
        bool hasSites = lines[0].StartsWith("site,", StringComparison.Ordinal);
        return [.. lines[1..].Index().GroupBy(row => hasSites ? row.Item.Split(',')[0] : $"{row.Index % 3}", row => row.Item)
            .Select(site => string.Join('\n', site.Prepend(lines[0])))];
    }

    private static AnalysisResult Run(string folder, string name, bool isMasked, int cellMin = 1)
    {
        JsonNode expected = Reference(folder, name);
        GroupCollection call = Regex.Match(
            $"{expected["call"]}",
            @"^(\w+)\((.*?)(?:, (gaussian|binomial|poisson))?, d(?:, start.time = (\d+)|, cluster = id.*)?\)$").Groups;
        bool isClustered = name.Contains("cluster", StringComparison.Ordinal);
        string settings = call[1].Value switch
        {
            "glm" => $"kind = glm, family = {call[3]}{(isClustered ? "" : ", robust = off")}",
            "coxph" => "kind = cox",
            _ => $"kind = kaplan-meier, grid = 1{(call[4].Success ? $", start-time = {call[4]}" : "")}",
        };
        return new StudyTrial(
            $"analysis {{ {settings}, formula = {JsonValue.Create(call[2].Value).ToJsonString()} }}",
            TablesOf($"{folder}/{expected["file"]}"), cellMin, isMasked,
            atSite: (_, csv) => isClustered ? csv with { Table = csv.Table with { Group = "id" } } : csv)
        {
            Permissions = SitePermissions.EventTimes,
        }.Run().Analyses[0];
    }

    private static void Compare(string folder, string name)
    {
        JsonNode expected = Reference(folder, name);
        foreach (AnalysisResult result in (AnalysisResult[])[Run(folder, name, false), Run(folder, name, true)])
        {
            if (expected["terms"] is JsonArray terms)
            {
                Assert.Equal(terms.Select(term => $"{term!["term"]}"), result.Terms!.Select(term => term.Name));
                Assert.All(result.Terms!, (term, at) =>
                {
                    var error = (double)(name.StartsWith("cluster", StringComparison.Ordinal)
                        ? expected["se_g"]![at] : terms[at]!["se"])!;
                    Assert.Equal((double)terms[at]!["estimate"]!, term.Estimate!.Value, 1e-4 * error);
                    Assert.Equal(error, term.StandardError!.Value, 1e-4 * error);
                });
            }
            else if (expected["at"] is JsonArray steps)
            {
                CompareCurves(steps, "survival", result.Curves!.Select(curve => curve.Points.Select(point =>
                    new IncidencePoint(
                        point.Time, point.Survival, point.StandardError ?? 0, point.Lower ?? 0, point.Upper ?? 0))));
            }
            else
            {
                Assert.All(["death", "progression"], cause => CompareCurves(expected[cause]!.AsArray(), "incidence",
                    result.Incidences!.Where(curve => curve.Event == cause).Select(curve => curve.Points)));
            }
        }
    }

    private static void CompareCurves(JsonArray steps, string estimate, IEnumerable<IEnumerable<IncidencePoint>> curves) =>
        Assert.All(steps.GroupBy(step => $"{step!["group"]}"), (group, at) => Assert.All(group, step =>
        {
            IncidencePoint point = curves.ElementAt(at).Last(each => each.Time <= (double)step!["time"]!);
            Assert.Equal(new[] { estimate, "se", "lower", "upper" }.Select(key => (double)step![key]!),
                [point.Incidence, point.StandardError!.Value, point.Lower!.Value, point.Upper!.Value],
                (r, own) => Math.Abs(r - own) <= 1e-8 * r);
        }));
}
