using System.Text.Json;
using FedActors.Configuration.Reading;
using FedActors.Simulation.Devices;
using FedActors.Simulation.Scenarios;

namespace FedActors.Cli.Tests;

public sealed class FleetCommandTests : IDisposable
{
    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_fleet_from_a_spreadsheet_gives_the_same_run_as_one_in_HOCON()
    {
        File.WriteAllText(_directory["fleet.csv"], "\uFEFFSite;Speed;Upload;Outages\r\nnorth;20,5;;\r\nsouth;300;2kB;1s..3s\r\n");
        double Seconds(string fleet) =>
            JsonElement.Parse(Run("simulate", fleet, "--json").Output).GetProperty("virtualSeconds").GetDouble();
        Assert.Equal(
            Seconds("fleet.sites = [{ name = north, speed = 20.5 }, { name = south, speed = 300, upload = 2kB, outages = [\"1s..3s\"] }]"),
            Seconds("fleet.file = fleet.csv"));
    }

    [Theory]
    [InlineData(',', ';')]
    [InlineData(',', '|')]
    [InlineData(';', '|')]
    public void A_fleet_file_lists_many_outages_without_quotes(char delimiter, char separator)
    {
        string outages = string.Join(separator, Enumerable.Range(0, 40).Select(turn => $"{turn}m..{(60 * turn) + 5}s"));
        File.WriteAllLines(
            _directory["fleet.csv"], [$"name{delimiter}outages", .. "abcde".Select(site => $"{site}{delimiter}{outages}")]);

        IReadOnlyList<FleetSite> sites =
            FleetReader.Read(ConfigurationLoader.Load(path: null, [$"fleet.file=\"{_directory["fleet.csv"]}\""]));

        Assert.Equal([40, 40, 40, 40, 40], sites.Select(site => site.Machine.Outages.Count));
    }

    [Theory]
    [InlineData("south,-3,", "", "fleet.csv:3", "speed")]
    [InlineData("south,3,1s..5s|4s..9s", "", "fleet.csv:3", "overlap")]
    [InlineData("Total,100,", "", "fleet.csv:3", "row of totals")]
    [InlineData("North,3,", "", "fleet.csv:3", "listed twice")]
    [InlineData("south,3,", "faults.script = [{ at = 1s, kind = centre-crash, site = nort, duration = 1s }]", "own.conf:3",
        "Did you mean north?")]
    public void A_mistake_in_a_fleet_gets_its_file_and_line(string row, string more, string place, string problem)
    {
        File.WriteAllText(_directory["fleet.csv"], $"name,speed,outages\nnorth,100,\n{row}\n");
        CliOutcome run = Run("simulate", $"fleet.file = fleet.csv\n{more}");
        Assert.Equal(3, run.Code);
        Assert.Contains(place, run.Errors);
        Assert.Contains(problem, run.Errors);
    }

    [Theory]
    [InlineData("data.centres = 33", "at most 32 nodes")]
    [InlineData("data.centres = 3, network.loss = 0.1", "cannot play network.loss")]
    [InlineData(
        "data.centres = 3, faults.script = [{ at = 1s, kind = store-outage, duration = 1s }]", "cannot play store-outage")]
    public void A_live_simulation_refuses_what_it_cannot_play_before_it_starts_anything(string settings, string reason)
    {
        Assert.Contains(reason, Run("simulate", settings, "--live").Errors);
        Assert.False(Directory.Exists(_directory["runs"]));
    }

    [Fact]
    public void Policies_are_compared_by_time_in_a_table_and_a_chart()
    {
        CliOutcome run = Run(
            "sweep", "fleet.sites = [{ name = a, speed = 10 }, { name = b, speed = 500 }, { name = c, speed = 500 }]",
            "--policy", "auto", "--policy", "wait", "--policy", "<b>:run.deadline=1s", "--seeds", "2", "--report", "report");
        Assert.Equal((0, ""), (run.Code, run.Errors));
        Assert.Equal(6, run.Output.Split('\n').Count(line => line.StartsWith("random seed ", StringComparison.Ordinal)));
        string page = File.ReadAllText(_directory["report/index.html"]);
        Assert.All((string[])["<svg", "&lt;b&gt;", "worst site", "wasted"], part => Assert.Contains(part, page));
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public void A_run_too_short_to_shorten_tasks_warns_of_a_minimum_deadline(int rounds, bool warns) => Assert.Equal(
        warns,
        Run("simulate", $"run {{ rounds = {rounds}, deadline = auto, deadline-min = 2s }}").Errors.Contains("rounds above 3"));

    [Theory]
    [InlineData("")]
    [InlineData("training.learning-rate = 1000, model.kind = mlp")]
    public void Named_sites_are_never_shown_by_number(string settings)
    {
        CliOutcome run = Run(
            "simulate", $"data.centres = 2, fleet.sites = [{{ name = north }}, {{ name = \"<south>\" }}]\n{settings}",
            "--report", "report");
        string page = File.ReadAllText(_directory["report/index.html"]);
        Assert.DoesNotMatch(@"client-\d|site \d", run.Output + run.Errors + page);
        Assert.DoesNotContain("<south>", page);
    }

    [Theory]
    [InlineData("name,speed,colour", "column colour is unknown")]
    [InlineData("name,speed,site", "two columns")]
    [InlineData("upload,speed,download", "no column names the sites")]
    public void A_mistake_in_the_columns_of_a_fleet_is_reported_at_the_header(string header, string problem)
    {
        File.WriteAllText(_directory["fleet.csv"], $"{header}\nnorth,100,1\nsouth,200,2\n");
        Assert.Contains($"fleet.csv:1: {problem}", Run("simulate", "fleet.file = fleet.csv").Errors);
    }

    [Theory]
    [InlineData("run.deadline=soon")]
    [InlineData("run.dedline=1s")]
    [InlineData("wait run.deadline-min=2s")]
    public void A_mistake_in_a_policy_names_the_policy(string policy)
    {
        string errors = Run("sweep", "data.centres = 2", "--policy", policy, "--seeds", "1").Errors;
        Assert.Contains($"--policy {policy}", errors);
        Assert.DoesNotContain("--set", errors);
    }

    private CliOutcome Run(string command, string settings, params string[] options)
    {
        File.WriteAllText(_directory["own.conf"], $"data.source = blobs, run {{ rounds = 10, cohort = all }}\n{settings}\n");
        return CliProcess.Run(_directory.Path, [command, "own.conf", .. options]);
    }
}
