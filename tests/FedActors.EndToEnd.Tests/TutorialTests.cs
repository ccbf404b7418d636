using System.Text.RegularExpressions;
using FedActors.Federation.Tests.Tasks;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// The commands of the README and the tutorials work as written. The Akka.NET tutorial needs the packages, so the hosting tests run it.
/// </summary>
public sealed class TutorialTests : IDisposable
{
    private const string FlowerStep = "## 2. Run the Flower app";

    private readonly Clone _clone = new();

    public void Dispose() => _clone.Dispose();

    [Fact]
    public async Task The_readme_shows_what_its_commands_print_and_its_cluster_learns()
    {
        _clone.StartsEveryCommand = true;
        _clone.Copy("hocon/scenarios/tour.conf");

        // The reader stops `up` with Ctrl-C, and has the default port to themselves. DemoTests checks the demo's lines.
        string page = File.ReadAllText(Path.Combine(Cluster.Root, "README.md"));
        string output = await RunAsync(Tutorial.Script(page)
            .Replace(" init ", $" init --port {FreePorts.Take()} ").Replace(" up study", " up study --exit-when-run-ends"));
        Tutorial.Check(page, output);

        // The cluster's figures vary with timing, but must make the same sense on the page as in the output.
        Assert.All([page, output], text =>
        {
            Assert.Matches(@"accuracy [789]\d\.\d %  loss 1\.\d+ .*counted 2/2", text);
            Assert.Matches(@"run trial: .*accuracy [89]\d\.\d %, loss 0\.", text);
        });

        // Joining must be worth it for the sample's sites, and the model must work on its new rows.
        string beforeDrill = output.Split("Drill: ")[0];
        MatchCollection gains = Regex.Matches(beforeDrill, @"(?m)^  (?:east|north|south) +AUC +(\S+) +(\S+) ");
        Assert.Equal(3, gains.Count);
        Assert.All(gains, gain => Assert.True(string.CompareOrdinal(gain.Groups[2].Value, gain.Groups[1].Value) > 0, gain.Value));
        Assert.Matches(@"on 300 rows with a known label: accuracy [89]\d\.\d %", output);
        IEnumerable<string> predicted = Read("predictions.csv").Trim().Split('\n')[1..].Select(row => row.Split(',')[0]);
        IEnumerable<string> known = Read("sample/new.csv").Trim().Split('\n')[1..].Select(row => row.Split(',')[^1].Trim());
        Assert.InRange(predicted.Zip(known).Count(pair => pair.First == pair.Second), 240, 300);
    }

    [Fact]
    public async Task The_hospital_study_is_masked_and_has_the_stated_figures()
    {
        string page = Page("hospital-study");
        await FollowAsync(page);

        string report = Read("runs/hospitals/heart/results/heart/report/index.html");
        Assert.Contains("only totals", report, StringComparison.Ordinal);
        foreach (string figure in (string[])["2044", "2.71 (2.14 to 3.43)", "0.878", "0.81 (0.70 to 0.93)"])
        {
            Assert.All([page, report], text => Assert.Contains(figure, text, StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task The_banks_model_equals_the_pooled_one_and_explains_a_decision()
    {
        Assert.Contains("The models are identical.", await FollowAsync(Page("bank-model")), StringComparison.Ordinal);
        Assert.Matches(@"(?s)reasons\(yes\).*\n1,yes,[^\n]*late_payments = 4 \(\+.*\n2,no,", Read("runs/banks/decisions.csv"));
    }

    [Fact]
    public async Task Banks_that_demand_privacy_count_train_and_see_their_spending()
    {
        string output = await FollowAsync(Page("private-results"));

        Assert.Matches(@"(?s)about \d{4} people.*Boosted trees for defaulted.*Data set default: epsilon 0.9\d of 1.2", output);
        Assert.Contains("reasons(yes)", Read("runs/private/decisions.csv"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Four_banks_get_a_private_model_from_one_number_and_each_sees_the_charge()
    {
        string output = await FollowAsync(Page("../PRIVACY"));

        Assert.Contains("clearly beats guessing", Regex.Replace(output, @"\s+", " "), StringComparison.Ordinal);
        Assert.Equal(4, Regex.Count(output, "Data set default: epsilon 3 of 3 spent"));
    }

    [Fact]
    public async Task The_pytorch_loop_learns_in_one_process_and_on_a_cluster()
    {
        IEnumerable<string> steps = Steps("flower-pytorch").Where(step => !step.StartsWith(FlowerStep, StringComparison.Ordinal));
        string output = await FollowAsync(string.Concat(steps), Python.With("torch"));

        Assert.Matches(@"(?m)^accuracy 9\d\.\d %", output);
        Assert.Matches(@"round 10 of 10 .*counted 4/4", Read("runs/flower/points/logs/seed-1.log"));
    }

    [Fact]
    public async Task Unequal_nodes_are_launched_steered_simulated_and_compared()
    {
        Assert.Contains(
            "run.deadline-min = 2 s", await FollowAsync(Page("unequal-nodes")), StringComparison.Ordinal);
        Assert.Contains("<svg", Read("runs/unequal/policies/index.html"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_flower_app_trains()
    {
        string[] steps = Steps("flower-pytorch")[..3];
        Assert.StartsWith(FlowerStep, steps[^1], StringComparison.Ordinal);
        Assert.Contains("40 updates counted", await RunAsync(Tutorial.Commands(string.Concat(steps)), Python.With("flwr")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_manual_of_analyses_shows_the_output_of_its_sample()
    {
        _clone.Copy("samples/Visits/study.conf", "samples/Visits/visits.csv");
        await FollowAsync(Page("../guides/analyses"));
    }

    [Fact]
    public async Task In_the_consortium_only_the_project_and_the_auditor_see_a_run()
    {
        Assert.Contains("Linear regression of blood_pressure", await FollowAsync(Page("consortium")),
            StringComparison.Ordinal);
        Assert.DoesNotContain("ageing", Read("runs/consortium/group/bruno.txt"), StringComparison.Ordinal);
        Assert.Matches("anna.*ageing|ageing.*anna", Read("runs/consortium/group/audit.txt"));
    }

    private static string Page(string name) => File.ReadAllText(Path.Combine(Cluster.Root, "docs", "tutorials", $"{name}.md"));

    private static string[] Steps(string name) => Regex.Split(Page(name), "(?m)^(?=## )");

    private string Read(string file) => File.ReadAllText(Path.Combine(_clone.Root, file));

    /// <summary>Runs a page's commands, and checks the outputs that it shows.</summary>
    private async Task<string> FollowAsync(string page, string? python = null)
    {
        string output = await RunAsync($"PATH=$PWD:$PATH\n{Tutorial.Script(page)}", python);
        Tutorial.Check(page, output);
        return output;
    }

    private Task<string> RunAsync(string commands, string? python = null)
    {
        _clone.Copy("samples/Hospitals/Data.cs", "samples/Banks/Data.cs");
        return _clone.RunAsync(
            Path.GetDirectoryName(python) is { Length: > 0 } folder ? $"PATH='{folder}':$PATH\n{commands}" : commands);
    }
}
