using System.Text.Json;
using FedActors.Data.Published;

namespace FedActors.Cli.Tests;

/// <summary><c>run</c> and <c>simulate</c> with analyses.</summary>
public sealed class StudyCommandTests : IDisposable
{
    private const string Header = "y,dose,ward,clinic";
    private const string Analysis = "analysis { kind = glm, family = binomial, formula = \"y ~ dose + ward\" }";

    // R: glm(y ~ dose + ward, binomial) on the rows of Row.
    private static readonly (string Name, double Estimate, double Error)[] OfR =
        [("(Intercept)", -3.481903213, 0.654667226), ("dose", 0.5775915392, 0.0970981359),
            ("wardb", -0.2519039215, 0.6038585223)];

    private readonly WorkDirectory _directory = new();

    public StudyCommandTests() => File.WriteAllLines(_directory["all.csv"], Enumerable.Range(0, 120).Select(Row).Prepend(Header));

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("run", "data.csv { file = all.csv, key = clinic }", "c0 c1 c2", true)]
    [InlineData("run", "data.csv.files = [c2.csv, c0.csv, c1.csv], aggregation.encryption = none", "c0 c1 c2", false)]
    [InlineData("simulate", "data { csv.file = all.csv, centres = 2 }, partition.kind = dirichlet", "site-1 site-2", false)]
    [InlineData("simulate", "data { csv.file = all.csv, centres = 9 }, cluster.regions = 3", "region-1 region-2 region-3", true)]
    public void Any_division_of_the_rows_gives_the_fit_of_R(string command, string data, string sites, bool isMasked)
    {
        foreach (IGrouping<string, string> clinic in Enumerable.Range(0, 120).Select(Row).GroupBy(row => row[^2..]))
        {
            File.WriteAllLines(_directory[$"{clinic.Key}.csv"], clinic.Prepend(Header));
        }

        JsonElement result = Json(command, $"{Analysis}\n{data}");

        AssertTerms(OfR, result);
        Assert.Equal(
            sites.Split(' '), result.GetProperty("study").GetProperty("sites").EnumerateArray().Select(site => site.GetString()));
        Assert.Equal(isMasked, result.GetProperty("study").GetProperty("isMasked").GetBoolean());
        Assert.Equal(3, result.GetProperty("participants").GetProperty("missing").GetProperty("dose").GetInt32());
    }

    [Fact]
    public void A_run_leaves_its_result_model_report_and_a_sound_journal_and_the_next_run_leaves_them_alone()
    {
        CliOutcome first = Run("run", $"{Analysis}\ndata.csv {{ file = all.csv, key = clinic }}");

        Assert.Matches(@"all +117 +3\n(.*\n)+ +wardb ", first.Output.ReplaceLineEndings("\n"));
        AssertTerms(OfR, JsonElement.Parse(File.ReadAllText(_directory["runs/study/result.json"])));
        Assert.All(
            ["model.safetensors", "report/index.html"], file => Assert.True(File.Exists(_directory[$"runs/study/{file}"])));
        Assert.Equal(0, CliProcess.Run(_directory.Path, "verify", "--store", "sqlite:runs/study").Code);
        Assert.Contains("study-2", CliProcess.Run(_directory.Path, "run", "study.conf").Output);
    }

    [Theory]
    [InlineData("y ~ ward + does", 2, "at character 12: .*Did you mean \"dose\"")]
    [InlineData("y ~ log(dose)", 1, "at character 5: .*above 0")]
    public void An_error_that_only_the_data_show_has_its_place_and_leaves_no_directory(string formula, int code, string message)
    {
        CliOutcome outcome = Run("run", $"{Analysis}\ndata.csv.file = all.csv\nanalysis.formula = \"{formula}\"");

        Assert.Matches($"study.conf:3:20: analysis.formula: {message}", outcome.Errors);
        Assert.Equal((code, false), (outcome.Code, Directory.Exists(_directory["runs/study"])));
    }

    [Theory]
    [InlineData("glm", "heart-logistic-site-intercepts", "family = binomial")]
    [InlineData("cox", "lung-stratified-efron", "ties = efron")]
    public void A_public_table_gives_the_fit_of_R(string kind, string name, string setting)
    {
        string? folder = DatasetLocation.Find("analyses");
        Assert.SkipWhen(folder is null, "The reference results are absent: the folder analyses under FEDACTORS_DATA.");
        JsonElement expected = JsonElement.Parse(File.ReadAllText($"{folder}/statistics.json")).GetProperty(kind)
            .GetProperty(name);
        JsonElement recipe = expected.GetProperty("recipe");

        JsonElement result =
            Json("run", $"analysis {{ kind = {kind}, {setting}, formula = \"{recipe.GetProperty("formula")}\" }}\n"
            + $"data.csv {{ file = {recipe.GetProperty("file")}, key = site }}", "--data", folder);

        AssertTerms([.. expected.GetProperty("terms").EnumerateArray().Select(term => (
            $"{term.GetProperty("term")}", term.GetProperty("estimate").GetDouble(), term.GetProperty("se").GetDouble()))],
                result);
    }

    private static string Row(int row) =>
        $"{((row * 7 % 10) + (row % 13) > 10 ? 1 : 0)},{(row % 40 == 5 ? "" : row % 13)},{(row % 4 == 0 ? "b" : "a")},c{row * row % 7 % 3}";

    private static void AssertTerms((string Name, double Estimate, double Error)[] expected, JsonElement result)
    {
        JsonElement[] terms = [.. result.GetProperty("analysis").GetProperty("terms").EnumerateArray()];
        Assert.Equal(expected.Select(term => term.Name), terms.Select(term => term.GetProperty("name").GetString()));
        foreach (((_, double estimate, double error), JsonElement term) in expected.Zip(terms))
        {
            Assert.Equal(estimate, term.GetProperty("estimate").GetDouble(), 1e-6 * error);
            Assert.Equal(error, term.GetProperty("standardError").GetDouble(), 1e-6 * error);
        }
    }

    private JsonElement Json(string command, string settings, params string[] more)
    {
        CliOutcome outcome = Run(command, settings, ["--json", .. more]);
        Assert.True(outcome.Code == 0, outcome.Errors);
        return JsonElement.Parse(outcome.Output);
    }

    private CliOutcome Run(string command, string settings, params string[] more)
    {
        File.WriteAllText(_directory["study.conf"], settings);
        return CliProcess.Run(_directory.Path, [command, "study.conf", .. more]);
    }
}
