using System.Diagnostics;
using FedActors.Network.Identity;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>Invites, renews and revokes on a running cluster.</summary>
public sealed partial class JoiningTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("fedactors-joining-").FullName;
    private readonly ClusterLog _log = new();
    private readonly List<Process> _commands = [];
    private readonly int _port = FreePorts.Take();

    [Fact]
    public void A_hospital_joins_a_begun_run_with_three_commands_outlasts_the_root_and_is_revoked_with_one()
    {
        OperatorCommand.Run("init", "--to", At("study"), $"north={Table("north", 1)}", $"south={Table("south", 2)}",
            "--label", "outcome", "--port", $"{_port}", "--set", "run.rounds=100000");
        using var seed = HostedSite.Seed(_log, "seed", At("study/kits/seed-1"));
        using var north = HostedSite.Node(_log, "north", At("study/kits/north"), [Cluster.Paced]);
        using var south = HostedSite.Node(_log, "south", At("study/kits/south"), []);
        seed.UntilRound(2);
        void UntilUpdates(int count) => seed.Until("round", line => line.GetProperty("counted").GetInt32() == count, _log.Count);

        Process invite = Begin("study", "invite", "berlin");
        string[] join = (invite.StandardOutput.ReadLine() ?? invite.StandardError.ReadToEnd()).Split(' ')[1..];
        Run("hospital", [.. join, "--data", "missing.csv"], code: 2);
        End(Begin("hospital", [.. join, "--data", Table("berlin", 3)]));
        End(invite);
        using var berlin = HostProcess.Node(_log, "berlin", At("hospital/berlin"));
        UntilUpdates(3);
        Assert.Contains("already been used", Run("elsewhere", join, code: 3), StringComparison.Ordinal);

        // The running nodes hear of the new root only after the seed node has dropped the old one.
        OperatorCommand.Run("provision", "rotate", "--ca", At("study/ca"));
        OperatorCommand.Run("provision", "retire-root", "--ca", At("study/ca"), "--force");
        Run("study", ["provision", "publish"]);
        Array.ForEach<Site>([north, south, berlin], node => node.Until("kit-updated"));
        UntilUpdates(3);

        Run("study", ["revoke", "berlin"]);
        Assert.Equal(3, berlin.End().Code);
        UntilUpdates(2);
    }

    [Fact]
    public void A_hospital_joins_the_begun_run_of_an_open_project_with_two_commands_and_sees_no_run_of_a_closed_one()
    {
        Assert.Contains("only this machine", OperatorCommand.Run("init", "--to", At("study"), $"north={Table("north", 1)}",
            "--label", "outcome", "--port", $"{_port}", "--no-run", "--set", "run.rounds=100000"), StringComparison.Ordinal);
        using var seed = HostedSite.Seed(_log, "seed", At("study/kits/seed-1"));
        using var north = HostedSite.Node(_log, "north", At("study/kits/north"), [Cluster.Paced]);
        seed.Until("serving");
        void Join(string name, string role, params string[] options)
        {
            Process invite = Begin("study", "invite", name, "--role", role);
            Run("away", [.. invite.StandardOutput.ReadLine()!.Split(' ')[1..], .. options]);
            Assert.Contains("root key beside the seed node", End(invite), StringComparison.Ordinal);
        }

        string Add(string name, string sites)
        {
            File.WriteAllText(At("project.conf"), $"name = {name}, purpose = test, people = [rita], sites = {sites}\n"
                + "columns = all, methods = all, ends = \"2099-01-01\"");
            string digest = OperatorCommand.Ask("project", "add", At("project.conf"), "--ca", At("study/ca"),
                "--kit", At("study/kits/operator")).GetProperty("digest").GetString()!;
            north.Until("project", line => $"{line}".Contains($"project {name} is waiting", StringComparison.Ordinal));
            OperatorCommand.Run("site", "approve", name, "--kit", At("study/kits/north"));
            return digest[..12];
        }

        string[] start = ["start", At("study/run.conf"), "--kit", At("away/rita")];
        Join("rita", "researcher", "--project", "open");
        string version = Add("open", "all");
        OperatorCommand.Run(start);
        seed.UntilRound(2);

        Join("berlin", "node", "--data", Table("berlin", 3), "--approve", version, "--set", "node.policy.require-project=true",
            "--set", Cluster.AllowsUnmasked);
        using var berlin = HostedSite.Node(_log, "berlin", At("away/berlin"), []);
        seed.Until("round", line => line.GetProperty("counted").GetInt32() == 2);
        OperatorCommand.Run("stop", "--yes", "--kit", At("away/rita"));

        Add("closed", "[north]");
        start = [.. start, "--wait", "--set", "run.rounds=2"];
        OperatorCommand.Run([.. start, "--set", "project=closed", "--set", "name=hidden-1"]);
        OperatorCommand.Run([.. start, "--set", "project=closed", "--set", "name=hidden-2", "--now"]);
        OperatorCommand.Run(
            [.. start, "--set", "name=both", "--set", "data.centres=2", "--set", "run.cohort=2", "--set", "run.uploads-min=2"]);

        // The log is written as bytes, which only the standard output of a separate process captures.
        Process command = Begin("away", "site", "log", "--kit", "berlin");
        string log = command.StandardOutput.ReadToEnd();
        End(command);
        Assert.Contains("both", log, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", log, StringComparison.Ordinal);
    }

    [Fact]
    public void The_tutorials_eight_commands_give_predictions_and_trees_follow_once_the_sites_grant_what_they_were_told()
    {
        string page = File.ReadAllText(Path.Combine(Cluster.Root, "docs", "tutorials", "several-machines.md"));
        string[] steps = Tutorial.Commands(page).Replace("seed.example.org", $"127.0.0.1:{_port}").Trim().Split('\n');
        string[] Step(int number, string line = "") => steps[number - 1].Replace("LINE", line).Split(' ')[1..];
        Assert.Equal(8, steps.Length);
        foreach ((int site, string file) in ((string[])["north/patients.csv", "south/patients.csv", "laptop/new.csv"]).Index())
        {
            Directory.CreateDirectory(Path.GetDirectoryName(At(file))!);
            File.WriteAllLines(At(file), Enumerable.Range(0, 300).Select(row =>
                $"{20 + (row % 60)},{50 + ((row + site) % 47)},{((row % 60) + (row % 13) < 36 ? "no" : "yes")}")
                .Prepend("age,weight,disease"));
        }

        void Shows(int number, string output) =>
            Tutorial.CheckStep(page.Replace("seed.example.org", "127.0.0.1"), number - 1, output);
        string Follow(string machine, int number, params string[] more)
        {
            (int code, string output, string errors) =
                OperatorCommand.In(Directory.CreateDirectory(At(machine)).FullName, [.. Step(number), .. more]);
            Assert.True(code == 0, errors);
            if (more is [])
            {
                Shows(number, errors + output);
            }

            return output;
        }

        Follow("office", 1);
        Directory.CreateDirectory(At("server"));
        Directory.Move(At("office/hospitals/kits/seed-1"), At("server/seed-1"));
        ReadUntil(Begin("server", Step(2)), $"{_port}");
        Process invite = Begin("office", Step(3));
        string[] lines = [.. Enumerable.Range(0, 3).Select(_ => ReadUntil(invite, "join", isLast: false).Split(' ')[2])];
        Run("laptop", [.. Step(6, lines[2]), "--start"], code: 2);
        Run("north", ["join", lines[0], "--start"], code: 2);
        Run("laptop", Step(6, lines[2]));

        // An interrupted command resumes with the guests who are still missing.
        Assert.Contains("rita has joined.", Enumerable.Range(0, 20).Select(_ => invite.StandardError.ReadLine()));
        invite.Kill();
        invite = Begin("office", Step(3));
        Process[] Sites(params string[] more) =>
            [Begin("north", [.. Step(4, lines[0]), .. more]), Begin("south", [.. Step(5, lines[1]), .. more])];
        Process[] nodes = Sites();
        List<string> north = [];
        ReadUntil(nodes[0], "Starting the node", read: north);
        Shows(4, string.Join('\n', north));
        string grant = ReadUntil(nodes[1], "has 2 sites").Split('\'')[1], invited = End(invite);
        Shows(3, invited + invite.StandardOutput.ReadToEnd());
        Assert.Contains("rita has already joined", invited, StringComparison.Ordinal);
        void TrainAndPredict(params string[] more)
        {
            Assert.Contains("2 sites", Follow("laptop", 7, more), StringComparison.Ordinal);
            Follow("laptop", 8);
            string[] predictions = File.ReadAllLines(At("laptop/predictions.csv"));
            Assert.Equal(("no", "yes"), (predictions[1].Split(',')[0], predictions[60].Split(',')[0]));
        }

        TrainAndPredict();
        Assert.Contains(grant, Run("laptop", [.. Step(7), "--model", "trees"], code: 4), StringComparison.Ordinal);
        Array.ForEach(nodes, node => node.Kill());
        Array.ForEach(nodes = Sites("--set", grant), node => ReadUntil(node, "already joined"));
        TrainAndPredict("--model", "trees", "--set", "name=granted");

        // Repeating the command does not grant again what the steward has withdrawn.
        Array.ForEach(nodes, node => node.Kill());
        string edited = At("north/north/node.conf"), withdrawal = $"{grant.Split('=')[0]} = []\n";
        File.AppendAllText(edited, withdrawal);
        ReadUntil(Begin("north", [.. Step(4, lines[0]), "--set", grant]), "Starting the node");
        Assert.EndsWith(withdrawal, File.ReadAllText(edited), StringComparison.Ordinal);
    }

    [Fact]
    public void A_seed_node_a_node_and_a_command_start_with_certificates_that_expired_during_a_holiday()
    {
        using var federation = new TestFederation(time: new HundredDaysAgo());
        string address = $"https://127.0.0.1:{_port}", kit = federation.Seed();
        string site = federation.Issue(new IssueOrder { Role = PeerRole.Node, Name = "north" }, address);
        string person = federation.Issue(new IssueOrder { Role = PeerRole.Operator, Name = "olga" }, address);
        federation.Authority.SignAhead().WriteTo(kit);
        using var seed = HostedSite.Seed(_log, "seed", kit, $"seed-node.listen=\"127.0.0.1:{_port}\"");
        seed.Until("serving");
        using var node = HostedSite.Node(_log, "north", site, PatientTables.Data(Table("north", 1)));
        node.Until("kit-updated");
        Assert.Null(SiteKit.Load(site).Validate(DateTimeOffset.UtcNow));
        Assert.Equal("", Run("office", ["runs", "--kit", person]));
    }

    [Fact]
    public void Up_finishes_a_run_although_every_certificate_has_expired()
    {
        OperatorCommand.Run("init", "--to", At("study"), "north", "south", "--port", $"{_port}", "--set", "run.rounds=2");
        Assert.True(File.Exists(At($"study/kits/seed-1/{Publication.FileName}")));

        // init reads the system clock, so its identities are replaced with older ones.
        using var old = new TestFederation(time: new HundredDaysAgo());
        string[] kits = [old.Seed(), old.Operator("operator"), old.Node("north"), old.Node("south")];
        old.Authority.SignAhead().WriteTo(kits[0]);
        foreach (string file in kits.SelectMany(Directory.GetFiles).Where(file => Path.GetExtension(file) != ".conf"))
        {
            File.Copy(file, At($"study/{Path.GetRelativePath(old.Path, file)}"), overwrite: true);
        }

        OperatorCommand.Run("up", At("study"), "--exit-when-run-ends");
    }

    public void Dispose()
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"{_log}");
        foreach (Process command in _commands)
        {
            command.Kill();
            command.Dispose();
        }

        Directory.Delete(_root, recursive: true);
    }

    private static string ReadUntil(Process command, string text, bool isLast = true, List<string>? read = null)
    {
        using var timeout = new Timer(_ => command.Kill(), null, TimeSpan.FromMinutes(2), Timeout.InfiniteTimeSpan);
        while (command.StandardOutput.ReadLine() is { } line)
        {
            read?.Add(line);
            if (line.Contains(text, StringComparison.Ordinal))
            {
                // A full pipe would block the process.
                _ = isLast ? command.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken) : null;
                return line;
            }
        }

        throw new InvalidOperationException($"The command ended without \"{text}\": {command.StandardError.ReadToEnd()}");
    }

    private static string End(Process command)
    {
        Assert.True(command.WaitForExit(TimeSpan.FromMinutes(2)), "The command still runs.");
        string errors = command.StandardError.ReadToEnd();
        Assert.True(command.ExitCode == 0, $"exit code {command.ExitCode}: {errors}");
        return errors;
    }

    private string Run(string directory, string[] arguments, int code = 0)
    {
        (int actual, _, string errors) = OperatorCommand.In(Directory.CreateDirectory(At(directory)).FullName, arguments);
        Assert.True(actual == code, $"exit code {actual}: {errors}");
        return errors;
    }

    private Process Begin(string directory, params string[] arguments)
    {
        _commands.Add(Process.Start(new ProcessStartInfo("dotnet", [BuiltProgram.PathOf("FedActors.Cli"), .. arguments])
        {
            WorkingDirectory = Directory.CreateDirectory(At(directory)).FullName,
            RedirectStandardOutput = true, RedirectStandardError = true,
        })!);
        return _commands[^1];
    }

    private string At(string path) => Path.Combine(_root, path);

    private string Table(string site, int seed)
    {
        var random = new Random(seed);
        File.WriteAllLines(At($"{site}.csv"), Enumerable.Range(0, 200)
            .Select(_ => $"{random.Next(20, 80)},{random.Next(50, 99)},{random.Next(2)}").Prepend("age,weight,outcome"));
        return At($"{site}.csv");
    }

    private sealed class HundredDaysAgo : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(-100);
    }
}
