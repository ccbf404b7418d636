using System.Text.Json.Nodes;
using FedActors.Cli.Failures;

namespace FedActors.Cli.Tests;

/// <summary>Tests <c>simulate FOLDER</c>, and the warning on a site column that divides nothing.</summary>
public sealed class FolderSimulationTests : IDisposable
{
    private const string Init = "init --to study north=north.csv south=south.csv east=east.csv";

    private readonly WorkDirectory _directory = new();

    public FolderSimulationTests()
    {
        foreach ((string site, int rows) in new[] { ("north", 100), ("south", 200), ("east", 300) })
        {
            var random = new Random(rows);
            File.WriteAllLines(_directory[$"{site}.csv"], Enumerable.Range(0, rows).Select(row => row % 100)
                .Select(age => $"{age},{age + random.Next(30)},{(random.Next(100) < age ? "yes" : "no")}")
                .Prepend("age,pressure,died"));
        }
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Each_site_trains_on_its_own_file_with_its_own_data_settings()
    {
        Assert.Contains("simulate study", Run($"{Init} --label died --model softmax --set data.test-share=0").Output);
        File.AppendAllText(_directory["study/kits/east/node.conf"],
            "data.where = \"age < 50\"\nnode.policy.approval = manual\n");

        CliOutcome run = Run("simulate study --rounds 3 --json");

        Assert.Equal(["north 100", "south 200", "east 150"],
            JsonNode.Parse(run.Output)!["centres"]!["rows"]!.AsArray().Select(site => $"{site!["name"]} {site["examples"]}"));
        Assert.Contains("does not apply these settings of east: node.policy.approval.", run.Errors);
    }

    [Theory]
    [InlineData("--model trees --set model.trees.count=2")]
    [InlineData("--set run.rounds=30")]
    public void Dated_tables_with_Chinese_names_and_rare_levels_get_one_warning(string model)
    {
        string[] sites = ["北京", "上海", "广州"];
        foreach (string site in sites)
        {
            File.WriteAllLines(_directory[$"{site}.csv"], File.ReadLines(_directory["east.csv"]).Select((line, row) => row == 0
                ? $"id,day,hospital,ward,{line}"
                : $"{row},{1000 + row},{site},{(row == 1 ? "rare" : $"ward {row % 2}")},{line}"));
        }

        string files = string.Join(' ', sites.Select(site => $"{site}={site}.csv"));
        CliOutcome init = Run($"init --to study {files} --label died --set data.ignored=[pressure] {model}");
        CliOutcome run = Run("simulate study");

        // Two trees are too few, which is a warning about the model and not about the tables.
        Assert.All([init, run], each => Assert.Contains("rows look like a time series", Assert.Single(
            (each.Output + each.Errors).Split('\n'), line => line.Contains("warning:") && !line.Contains("still improving"))));
        Assert.Matches("note: .olumn \"hospital\" has separate levels", run.Output + run.Errors);
    }

    [Theory]
    [InlineData("--label died --set run.rounds=3", 0, "began without south")]
    [InlineData("--label died --model trees --set model.trees.count=2", 0, "began without south")]
    [InlineData("--analysis glm --family gaussian --formula pressure~age", 5, "run.wait-max for south")]
    public void A_fleet_names_the_folders_sites(string run, int code, string message)
    {
        Run($"{Init} {run}");
        Assert.Contains("simulate study ", Run("simulate study").Output);
        File.WriteAllText(_directory["fleet.csv"], "name,outages\nsouth,0s..\n");

        CliOutcome absent = Try("simulate study --set fleet.file=fleet.csv --set run.wait-max=1m");

        Assert.Equal(code, absent.Code);
        Assert.Contains(message, code == 0 ? absent.Output + absent.Errors : absent.Errors);
    }

    [Theory]
    [InlineData("trees --set model.trees.count=2", 2, "", "0s..1m", "east north south west")]
    [InlineData("trees --set model.trees.count=2", 4, "0s..1m|2m..", "30s..3m", "south west")]
    [InlineData("auto --set model.candidates=[linear]", 4, "0s..1m|2m..", "30s..3m", "south west")]
    public void Sites_with_one_class_wait_for_others(string model, int expected, string away, string othersAway, string trained)
    {
        File.Copy(_directory["south.csv"], _directory["west.csv"]);
        foreach (string file in new[] { _directory["north.csv"], _directory["east.csv"] })
        {
            File.WriteAllText(file, File.ReadAllText(file).Replace("yes", "no"));
        }

        Run($"{Init} west=west.csv --label died --model {model} --set run.uploads-min=2");
        File.WriteAllLines(_directory["fleet.csv"],
            ["name,outages", $"north,{away}", $"east,{away}", $"south,{othersAway}", $"west,{othersAway}"]);

        CliOutcome run = Run($"simulate study --set fleet.file=fleet.csv --set run.members-expected={expected} --json");

        JsonArray sites = JsonNode.Parse(run.Output)!["attendance"]!["sites"]!.AsArray();
        Assert.Equal(trained.Split(' '), sites.Where(site => (int)site!["sums"]! > 0).Select(site => $"{site!["site"]}").Order());
        Assert.DoesNotContain("on all training rows", run.Output);
    }

    [Theory]
    [InlineData("--model trees --set model.trees.count=2", 2, false)]
    [InlineData("--set run.rounds=3", 2, false)]
    [InlineData("--set run.rounds=3", 15, true)]
    public void The_first_round_waits_two_weeks_for_a_site(string model, int days, bool beginsWithout)
    {
        Run($"{Init} --label died {model}");
        File.WriteAllText(_directory["fleet.csv"], $"name,joins\nsouth,{days}d\n");

        CliOutcome run = Run("simulate study --set fleet.file=fleet.csv --set clients.heartbeat=10m --set run.silence-max=1h");

        Assert.Equal(beginsWithout, (run.Output + run.Errors).Contains("began without south", StringComparison.Ordinal));
    }

    [Fact]
    public void A_result_has_one_figure_for_a_stragglers_work()
    {
        Run($"{Init} --label died --model trees");

        string text = Run("simulate study --drill").Output;

        Assert.Matches(@"(?s)south +\d+ of \d+ +([\d.]+ %).*south did .* shortened to \1", text);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(30)]
    public void A_drill_ends_with_a_scored_model_and_shows_its_four_faults(int trees)
    {
        Run($"{Init} --label died --model trees --set model.trees.count={trees}");

        JsonNode result = JsonNode.Parse(Run("simulate study --drill --report report --json").Output)!;

        Assert.Equal(["north false", "south true", "east true"],
            result["attendance"]!["sites"]!.AsArray().Select(site => $"{site!["site"]} {site["scored"]}"));
        Assert.NotEmpty(result["summary"]!["scores"]!.AsArray());
        Assert.Equal("computing", $"{result["participation"]![2]!["cause"]}");
        Assert.Matches(@"(?s)id=""timeline"".*absent.*A new leader", File.ReadAllText(_directory["report/index.html"]));
    }

    [Fact]
    public void A_drill_strikes_a_network_on_generated_data()
    {
        Run("init --to trial --set run.members-min=2 --set run.rounds=20 anna ben carla");

        JsonNode result = JsonNode.Parse(Run("simulate trial --drill --json").Output)!;

        int[] counted = [.. result["centres"]!["participation"]!.AsArray().Select(site => (int)site!["counted"]!)];
        Assert.Equal(20, (int)result["committedRounds"]!);
        Assert.InRange(counted[0], 1, 19);
        Assert.InRange(counted[1], 1, counted[0] - 1);
        Assert.Equal(["anna", "carla"], result["comparisons"]!.AsArray().Select(site => $"{site!["site"]}"));
    }

    [Fact]
    public void A_partial_result_has_no_own_model_of_a_dead_site()
    {
        Run($"{Init} --label died --model trees --set model.trees.count=30 --set run.wait-max=10s");
        File.AppendAllText(_directory["study/kits/north/node.conf"], "node.policy.permissions = []\n");

        CliOutcome drill = Try("simulate study --drill --json");

        Assert.Equal(ExitCode.Expired, drill.Code);
        Assert.Equal(["east", "south"],
            JsonNode.Parse(drill.Output)!["comparisons"]!.AsArray().Select(site => $"{site!["site"]}"));
    }

    [Fact]
    public void A_drill_returns_the_dead_site_to_a_run_that_needs_all_sites()
    {
        Run($"{Init} --analysis glm --family binomial --formula died~age");

        CliOutcome drill = Run("simulate study --drill");

        Assert.Contains("north returns at 32 s", drill.Output + drill.Errors);
    }

    [Theory]
    [InlineData("", "mine")]
    [InlineData(" --out saved", "quickstart")]
    public void An_unnamed_scenario_is_called_after_its_file_unless_its_model_is_saved(string more, string name)
    {
        File.WriteAllText(_directory["mine.conf"], "run.rounds = 1, data.source = blobs");

        Assert.Equal(name, $"{JsonNode.Parse(Run($"simulate mine.conf --json{more}").Output)!["scenario"]}");
    }

    [Fact]
    public void A_rehearsal_says_if_the_masked_cluster_would_refuse_a_late_sites_class()
    {
        File.WriteAllLines(_directory["west.csv"], File.ReadLines(_directory["north.csv"])
            .Select((line, row) => row % 3 == 1 ? $"{line[..line.LastIndexOf(',')]},moved" : line));
        Run($"{Init} west=west.csv --label died --model softmax --masks --distinct-classes");

        CliOutcome run = Run("simulate study --rounds 12 --set run.members-min=3 --set fleet.sites=[{name=west,joins=1s}]");

        Assert.Contains("new-categories", run.Output + run.Errors);
    }

    [Theory]
    [InlineData("--set fleet.sites=[{name=nort}]", "Did you mean north?")]
    [InlineData("--set data.centres=9", "determine the number of sites")]
    [InlineData("--set data.set=labs", "node.data-sets.labs")]
    [InlineData("--live --set network.loss=0.1", "cannot play network.loss")]
    [InlineData("--drill --set faults.vanish.probability=0.1", "Remove faults or --drill")]
    [InlineData("--drill --port 7443", "--port applies only with --live")]
    [InlineData("--set run.rounds=many --set run.dedline=1s", "did you mean 'deadline'")]
    public void A_mistake_is_named(string arguments, string expected)
    {
        Run($"{Init} --label died");

        CliOutcome refused = Try($"simulate study {arguments}");

        Assert.NotEqual(0, refused.Code);
        Assert.Contains(expected, refused.Errors);
    }

    [Theory]
    [InlineData("iid", true)]
    [InlineData("natural", false)]
    public void A_key_that_does_not_divide_the_rows_gets_a_warning(string partition, bool warns)
    {
        File.WriteAllText(_directory["run.conf"], "data { source = csv, csv { file = east.csv, label = died, key = age } }");

        CliOutcome run = Run($"simulate run.conf --rounds 1 --json --set partition.kind={partition}");

        Assert.Equal(warns, run.Errors.Contains("warning: data.csv.key", StringComparison.Ordinal));
    }

    private CliOutcome Try(string command) => CliProcess.Run(_directory.Path, command.Split(' '));

    private CliOutcome Run(string command)
    {
        CliOutcome outcome = Try(command);
        Assert.True(outcome.Code == 0, outcome.Output + outcome.Errors);
        return outcome;
    }
}
