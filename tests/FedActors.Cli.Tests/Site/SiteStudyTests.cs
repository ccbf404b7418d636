using System.Text.Json;
using FedActors.Analyses.Results;
using FedActors.Cli.Failures;
using FedActors.Sites.Records;

namespace FedActors.Cli.Tests.Site;

/// <summary>Tests what a site's staff see of a run of analyses.</summary>
public sealed class SiteStudyTests
{
    private const string Study = """
        name = wards, run.members-min = 4, data.where = "age >= 30"
        analysis { kind = glm, family = binomial, formula = "ill ~ age + ward" }
        """;

    [Fact]
    public void Check_says_what_a_study_would_read_and_disclose_at_a_node_without_a_label_and_writes_nothing()
    {
        using var site = new TestSite();

        CliOutcome checkedRun = Check(site, Study);

        Assert.Equal((0, ""), (checkedRun.Code, checkedRun.Errors));
        Assert.All(
            [
                "rows where age >= 30, excluding rows that lack a value in a needed column (45 of 50 at present)", "needs age, ill, ward",
                "ill ~ age + ward", "family = binomial", "none are needed", "only sums over 4 or more sites",
                    "wait for manual approval",
            ],
            text => Assert.Contains(text, checkedRun.Output, StringComparison.Ordinal));
        Assert.Empty(Directory.GetFileSystemEntries(site.State));
    }

    [Theory]
    [InlineData("validation.leave-one-site-out = true", "must add leave-one-site-out to node.policy.permissions")]
    [InlineData("analysis.formula = \"ill ~ wrad\"", "\"wrad\"")]
    [InlineData("run.sites = [ben, carla, dora, emil]", "this site is not listed in the run's settings (run.sites)")]
    [InlineData("data.where = \"age >= 77\"", "which is below the minimum of 5")]
    [InlineData("analysis = null, analysis { kind = k-means }", "has not installed the analysis method \"k-means\"")]
    public void Check_fails_with_the_reason_for_which_the_node_would_decline(string change, string reason)
    {
        using var site = new TestSite();

        CliOutcome outcome = Check(site, $"{Study}\n{change}", "--json");

        Assert.Equal(ExitCode.Failed, outcome.Code);
        Assert.Contains(reason, JsonElement.Parse(outcome.Output).GetProperty("problems")[0].GetString(),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Check_reports_the_decisions_of_the_reader()
    {
        using var site = new TestSite();

        CliOutcome outcome = Check(site, Study, "--set", "data.csv.spellings.icu=Day");

        Assert.Contains("note: values that differ only in case or separators are one level: ward", outcome.Output);
    }

    [Fact]
    public void Results_that_stayed_are_listed_by_run_and_a_later_one_replaces_its_namesake()
    {
        using var site = new TestSite();
        var results = new SiteResults(site.State);
        AnalysisResult Comparison(string verdict) => new("Against this site's own model")
        {
            Name = "glm-comparison", Method = verdict, Tables = [new("AUC", ["model", "AUC"], [["federated", "0.83"]])],
        };
        results.Keep("heart", Comparison("Undecided."));
        results.Keep("heart", Comparison("The federated model is better."));
        results.Keep("lung\u001b[2J", Comparison("The site's own model is better."));

        string all = site.Run("results").Output;
        JsonElement one = Assert.Single(
            JsonElement.Parse(site.Run("results", "--run", "heart", "--json").Output).GetProperty("results").EnumerateArray());

        Assert.All(["The federated model is better.", "0.83", "Run lung\\u001b[2J"], text =>
            Assert.Contains(text, all, StringComparison.Ordinal));
        Assert.Equal("The federated model is better.", one.GetProperty("result").GetProperty("method").GetString());
    }

    private static CliOutcome Check(TestSite site, string study, params string[] arguments)
    {
        File.WriteAllLines(Path.Combine(site.Kit, "patients.csv"),
            ["age,ward,ill", .. Enumerable.Range(0, 60)
                .Select(row => $"{20 + row},{(row % 10 == 3 ? "" : row % 2 == 0 ? "icu" : "day")},{row % 3 % 2}")]);
        File.WriteAllText(Path.Combine(site.Kit, "own.conf"), """
            data { source = csv, csv.file = patients.csv }
            node { seeds = ["https://localhost:1"], state = kept, policy.approval = manual }
            """);
        File.WriteAllText(Path.Combine(site.Kit, "study.conf"), study);
        return CliProcess.Run(site.Kit, ["check", "own.conf", "--run", "study.conf", .. arguments]);
    }
}
