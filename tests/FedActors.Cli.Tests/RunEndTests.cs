using System.Text.Json.Nodes;
using Shared;

namespace FedActors.Cli.Tests;

/// <summary>Tests what two real sites leave at the end of a run.</summary>
public sealed class RunEndTests : IDisposable
{
    private const string Kit = "--kit trial/kits/operator";

    private static readonly string[] Sites = ["anna", "ben"];

    private readonly WorkDirectory _directory = new();
    private readonly List<CliProcess> _processes = [];

    public RunEndTests() => Array.ForEach(Sites, site => Write(site, seed: site[0]));

    public void Dispose()
    {
        _processes.ForEach(process => process.Kill());
        _processes.ForEach(process => process.Dispose());
        _directory.Dispose();
    }

    [Fact]
    public void A_second_up_fails_if_a_table_has_changed_and_keeps_the_result()
    {
        const string Up = "up trial --exit-when-run-ends";
        Init("--analysis glm --family binomial --formula ill~age");
        Require(Up);
        string saved = File.ReadAllText(_directory["trial/results/trial/result.json"]);
        Write("anna", seed: 'a');
        Require(Up);

        Write("ben", seed: 1);
        CliOutcome again = Run(Up);

        Assert.Equal(1, again.Code);
        Assert.Contains("outdated, because the table of ben has changed", again.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("retrain", again.Errors, StringComparison.Ordinal);
        Assert.Equal(saved, File.ReadAllText(_directory["trial/results/trial/result.json"]));
        Serve("up", "trial");
        Assert.True(SpinWait.SpinUntil(() => Run($"results --run trial {Kit}").Code == 0, TimeSpan.FromMinutes(2)));
        Assert.Contains("is outdated", Require($"results --run trial {Kit}").Errors, StringComparison.Ordinal);
        Assert.Contains("alarm: result-outdated: ", Run($"status {Kit}").Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Queued_runs_keep_their_scores_and_an_oversized_model_is_a_wrong_request()
    {
        const string Start = $"start --label ill {Kit}";
        string[] runs = ["one", "two", "three", "four"];
        Init("--no-run");
        Serve("seed", "--kit", "trial/kits/seed-1");
        Assert.True(SpinWait.SpinUntil(() => Run($"runs {Kit}").Code == 0, TimeSpan.FromMinutes(2)));
        Array.ForEach(runs, run => Require($"{Start} --model logistic --set run.rounds=2 --set name={run}"));
        Array.ForEach(Sites, site => Serve("node", "--kit", $"trial/kits/{site}"));

        Assert.All(runs, run => Assert.Equal(
            2, (int?)JsonNode.Parse(Require($"results --run {run} --wait --json {Kit}").Output)!["summary"]!["sites"]));
        Assert.Contains("(bad-settings)", Run($"{Start} --model mlp --set model.hidden=[50000,50000]").Errors);
    }

    private void Write(string site, int seed)
    {
        var random = new Random(seed);
        IEnumerable<int> ages = Enumerable.Range(0, 400).Select(_ => random.Next(20, 90));
        File.WriteAllLines(_directory[$"{site}.csv"],
            ages.Select(age => $"{age},{random.Next(1, 900)},{(random.Next(110) < age ? "yes" : "no")}").Prepend("age,dose,ill"));
    }

    private void Init(string options) =>
        Require($"init --to trial anna=anna.csv ben=ben.csv --port {FreePorts.Take()} {options}");

    private void Serve(params string[] command)
    {
        _processes.Add(CliProcess.Start(_directory.Path, command));
        _ = _processes[^1].Output.ReadToEndAsync();
    }

    private CliOutcome Run(string command) => CliProcess.Run(_directory.Path, command.Split(' '));

    private CliOutcome Require(string command)
    {
        CliOutcome outcome = Run(command);
        Assert.True(outcome.Code == 0, $"{command}: {outcome}");
        return outcome;
    }
}
