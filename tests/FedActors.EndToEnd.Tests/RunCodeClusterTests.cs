using FedActors.Sites.Records;

namespace FedActors.EndToEnd.Tests;

/// <summary>A standing cluster whose nodes have no script trains the scripts that their stewards approve.</summary>
public sealed class RunCodeClusterTests : IClassFixture<SharedCluster>, IDisposable
{
    private const string Secret = "huntington", Node = "node-0";

    private readonly StandingCluster _cluster;

    public RunCodeClusterTests(SharedCluster shared)
    {
        ScriptClusterTests.RequirePython();
        _cluster = shared.Open(sites: 1, cluster =>
        {
            File.WriteAllText(cluster.PathOf("rows.txt"), Secret);
            cluster.Seed();

            // The sandbox has its own tests, and is not available everywhere.
            cluster.Node(0, "data.source=none", "data.csv=null", "node.policy.cell-min=1", "trainer.sandbox.kind=none",
                "trainer.silence-max=8s", Cluster.AllowsUnmasked, $"trainer.settings.rows=\"{cluster.PathOf("rows.txt")}\"");
        });
    }

    private string Kit => _cluster.Cluster.KitOf(Node);

    public void Dispose() => _cluster.Cluster.ShowLog();

    [Fact]
    public void Each_script_trains_after_its_approval_and_its_text_leaves_only_if_released()
    {
        Start("first", "model['w'][0] += 1", before: "if rows: open(fedactors.settings['rows'] + '.read', 'w').close()");
        Assert.False(File.Exists(_cluster.PathOf("rows.txt.read")));
        Approve("first", "finished");
        Assert.True(File.Exists(_cluster.PathOf("rows.txt.read")));

        Start("second", "model['w'][0] += 30; task.report(**{'honest': 1, rows: 1})");
        Assert.Matches(@"(?s)- +model\['w'\]\[0\] \+= 1\n.*\+= 30", OperatorCommand.Run("site", "pending", "--kit", Kit));
        string status = Approve("second", "finished");
        Assert.Equal((2, 60), (Weight("first"), Weight("second")));
        Assert.Contains("honest", status, StringComparison.Ordinal);

        Start("broken", "raise ValueError(rows)");
        status += Approve("broken", "failed");
        Start("misfit", "pass", before: "if rows: model[rows] = model.pop('w')");
        status += Approve("misfit", "failed") + _cluster.Ask("members");
        Assert.Contains("fails every time: the code raised an error", status, StringComparison.Ordinal);
        Assert.Contains("model does not fit the run. The site", status, StringComparison.Ordinal);
        Assert.Equal(0, OperatorCommand.Try("site", "failure", "misfit", "--kit", Kit).Code);
        Assert.DoesNotContain(Secret, status, StringComparison.Ordinal);
        Assert.Empty(
            _cluster.Cluster.Log.All(line => line.Who.Name != Node && line.Sentence.Contains(Secret, StringComparison.Ordinal)));

        string[] failure = ["site", "failure", "broken", "--kit", Kit];
        Assert.Equal(2, OperatorCommand.Try([.. failure, "--release", "000000000000"]).Code);
        OperatorCommand.Run([.. failure, "--release", StandingCluster.Text(OperatorCommand.Ask(failure), "digest")]);
        Assert.Contains(Secret, StandingCluster.Text(_cluster.Status("broken"), "releasedFailures"), StringComparison.Ordinal);
    }

    [Fact]
    public void Code_that_hangs_ends_with_its_approval_or_its_run_and_leaves_no_files()
    {
        const string Hang = "open(fedactors.settings['rows'] + '.pid', 'w').write(str(os.getpid())); time.sleep(600)";
        string marker = _cluster.PathOf("rows.txt.pid");
        void End(string run, Action end)
        {
            _cluster.Decide(0, "approve", run);
            StandingCluster.Until("the script", () => new FileInfo(marker) is { Exists: true, Length: > 0 });
            end();
            StandingCluster.Until("its end", () => !Directory.Exists($"/proc/{File.ReadAllText(marker)}/task")
                && !Directory.Exists(Path.Combine(Kit, "state", "running-code")));
            File.Delete(marker);
        }

        Start("starting", "pass", before: $"if rows: {Hang}");
        End("starting", () => _cluster.Ask("stop", "--run", "starting", "--yes"));
        Start("evaluating", "model['w'][0] += 1", before: """
            def evaluate(*_):
                if model['w'][0] == 2: open(fedactors.settings['rows'] + '.pid', 'w').write(str(os.getpid()))
                while model['w'][0] == 2: fedactors._session.pipe.write(6, {'steps': 1}); time.sleep(0.1)
                return {'loss': 1.0}
            """);
        End("evaluating", () => _cluster.Await("evaluating", "finished"));
        Start("training", Hang);
        End("training", () => _cluster.Decide(0, "withdraw", "training"));
        _cluster.Await("training", "declined");
    }

    [Fact]
    public void With_differential_privacy_no_count_that_the_code_has_chosen_leaves()
    {
        string Updates(string run, string more)
        {
            Start(run, $"pass # {run}", more: more);
            Approve(run, "finished");
            return string.Join('\n', SiteLog.Read(Path.Combine(Kit, "state"))
                .Where(entry => (entry.Run, entry.Kind) == (run, "update")).Select(entry => entry.Summary));
        }

        Assert.Matches("weight 50", Updates("plain", ""));
        Assert.Matches(@"weight 1\b", Updates(
            "private", "privacy { mechanism = central, noise-multiplier = 4, epsilon = 8, delta = 1e-3 }, data.centres = 1"));
    }

    private void Start(string run, string step, string before = "", string more = "")
    {
        File.WriteAllText(_cluster.PathOf("train.py"), $$"""
            import array, os, time, fedactors
            rows = "rows" in fedactors.settings and open(fedactors.settings["rows"]).read()
            model = {"w": array.array("f", [0.0])}
            {{before}}
            for task in fedactors.tasks(model, evaluate=globals().get("evaluate")):
                {{step}}
                task.count(50)
            """);
        (int code, string errors) = _cluster.Start(run, $$"""
            data.source = none, model { kind = python, script = train.py }, run { rounds = 2, cohort = 1 }
            training.automatic = false
            {{more}}
            """);
        Assert.True(code == 0, errors);
        _cluster.Cluster.Log.Until(
            $"the decision on {run}", line => (line.Who.Name, line.Event) == (Node, "decision") && line.Text("run") == run);
    }

    private string Approve(string run, string outcome)
    {
        _cluster.Decide(0, "approve", run);
        return $"{_cluster.Await(run, outcome)}";
    }

    private float Weight(string run)
    {
        _cluster.Ask("model", "export", "--run", run, "--to", _cluster.PathOf($"{run}.safetensors"));
        return BitConverter.ToSingle(File.ReadAllBytes(_cluster.PathOf($"{run}.safetensors")).AsSpan()[^4..]);
    }
}
