using FedActors.Analyses.Results;
using FedActors.Analyses.Scores;
using FedActors.Reports.Tabular.Studies;
using Shared;

namespace FedActors.Cli.Tests;

/// <summary>Where the sites' comparisons with their own models appear, and where they must not.</summary>
public sealed class OwnModelTests : IDisposable
{
    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("linear --set run.rounds=10")]
    [InlineData("trees --set model.trees.count=3")]
    public void Up_shows_what_each_site_keeps_and_the_seed_node_never_gets(string model)
    {
        var random = new Random(1);
        foreach ((string site, int rows, int slope) in ((string, int, int)[])[("a", 900, 1), ("b", 400, -1), ("c", 300, 1)])
        {
            File.WriteAllLines(_directory[$"{site}.csv"], Enumerable.Range(0, rows).Select(_ => random.Next(-50, 50))
                .Select(x => $"{x},{(slope * x) + random.Next(30)}").Prepend("x,y"));
        }

        Run($"init --to study a=a.csv b=b.csv c=c.csv --label y --regression --port {FreePorts.Take()} --model {model}");
        string said = Run("up study --exit-when-run-ends");

        Assert.Matches(@"RMSE +[\d.]+ +[\d.]+ to [\d.]+", said);
        const string Verdict = "own model predicts its rows better";
        Assert.Contains(Verdict, said, StringComparison.Ordinal);
        Assert.Contains(Verdict, Run("site results --kit study/kits/b"), StringComparison.Ordinal);
        Assert.Contains(Verdict, File.ReadAllText(_directory["study/logs/b.log"]), StringComparison.Ordinal);
        Assert.Equal(
            "abc".Select(site => _directory[$"study/kits/{site}/state/models/study"]),
            Directory.GetFiles(_directory["study"], "*", SearchOption.AllDirectories)
                .Where(file => File.ReadAllText(file).Contains("squaredErrorOwn", StringComparison.Ordinal))
                .Select(Path.GetDirectoryName).Order());
    }

    [Fact]
    public void The_brief_summary_advises_no_combined_model_without_scores()
    {
        var unscored = new AnalysisResult("Was it worth joining?")
        {
            Name = TestComparison.Name, Kind = OwnModelComparison.Kind, Assessment = new(SiteModelKind.Combined),
            Method = "Nothing is recommended.",
        };

        string brief = string.Join(' ', SiteComparisons.Summarise([new("a", unscored), new("b", unscored)]));

        Assert.Contains("a, b: Nothing is recommended.", brief, StringComparison.Ordinal);
        Assert.DoesNotContain("Use the", brief, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, "Was it worth joining?")]
    [InlineData(13, "not trained for comparison: one process does that for at most 12 sites")]
    public void A_simulation_compares_unless_it_is_large(int sites, string expected)
    {
        File.WriteAllText(_directory["run.conf"],
            $"model.kind = softmax, run {{ rounds = 2, cohort = 3 }}, data {{ source = synthetic, centres = {sites} }}");

        Assert.Contains(expected, Run("simulate run.conf"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_simulation_trains_the_sites_own_networks_only_with_the_setting_that_it_names()
    {
        File.WriteAllText(_directory["run.conf"],
            "model { kind = mlp, hidden = [4] }, run { rounds = 2, cohort = 3 }, data { source = synthetic, centres = 3 }");

        string usual = Run("simulate run.conf");

        Assert.Contains("trainer.compare-alone=true", usual, StringComparison.Ordinal);
        Assert.DoesNotContain("Federated", usual, StringComparison.Ordinal);
        Assert.Contains("Federated", Run("simulate run.conf --set trainer.compare-alone=true"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("model.kind = linear, run { rounds = 2, cohort = 3 }")]
    [InlineData("model { kind = trees, trees.count = 2 }")]
    public void A_comparison_says_if_only_the_federated_model_was_pretrained(string model)
    {
        File.WriteAllLines(_directory["rows.csv"],
            Enumerable.Range(0, 600).Select(row => $"{"abc"[row % 3]},{row % 41},{(row % 41) + (row % 17)}").Prepend("ward,x,y"));
        File.WriteAllText(_directory["run.conf"], $$"""
            {{model}}, partition.kind = natural
            data { source = csv, centres = 3, label = y, regression = true, test-share = 0.3 }
            data.csv { file = rows.csv, key = ward }
            """);

        const string Warning = "started from model.from";
        Assert.DoesNotContain(Warning, Run("run run.conf --out a"), StringComparison.Ordinal);
        Assert.Contains(Warning, Run("run run.conf --out b --set model.from=a/model.safetensors"), StringComparison.Ordinal);
    }

    private string Run(string command)
    {
        CliOutcome outcome = CliProcess.Run(_directory.Path, command.Split(' '));
        Assert.True(outcome.Code == 0, outcome.Output + outcome.Errors);
        return outcome.Output;
    }
}
