using System.Globalization;
using System.Text.Json;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Payloads;
using FedActors.Sites.Records;

namespace FedActors.EndToEnd.Tests;

/// <summary>One node in several runs at once.</summary>
public sealed class NodeLanesTests
{
    private const string Drawn = "name = first, run { rounds = 3, cohort = 1 }, model { kind = none, parameters = 8 }, data.source = none";
    private const string Endless = "run.rounds = 1000000";
    private const string OnTables = "name = first, run { rounds = 3, cohort = 1, deadline = 10 min }, model.kind = softmax, data.source = declared";

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Column_sums_never_wait_for_another_runs_training_and_tasks_only_if_there_is_no_free_slot(int slots)
    {
        using var cluster = new Cluster($"{Drawn}, run.deadline = 10 min");
        using var slow = new HeldTrainer();
        string table = $"node.data-sets.patients={{ source = csv, csv {{ file = \"{Table(cluster)}\", label = outcome }} }}";
        Site seed = cluster.Seed(), node = cluster.NodeWith(slow, 0, table, $"node.training-slots={slots}", Cluster.AllowsUnmasked);
        slow.AwaitCall();

        StartNow(cluster, "quick", $"{OnTables}, data.set = patients");
        node.Until("columns", line => Of("quick")(line) && line.GetProperty("text").GetString()!.Contains("have been combined", StringComparison.Ordinal));
        node.Until(slots == 1 ? "training-waits" : "run-ended", Of("quick"));
        Assert.Equal(slots == 1 ? 0 : 3, Updates(cluster, "quick"));

        slow.Release();
        seed.Until("run-ended", _ => seed.Said("run-ended").Length == 2);
        Assert.Equal((3, 3), (Updates(cluster, "first"), Updates(cluster, "quick")));
    }

    [Fact]
    public void A_programs_own_trainer_serves_several_runs_one_call_at_a_time()
    {
        using var cluster = new Cluster(Drawn);
        using var trainer = new HeldTrainer();
        Site seed = cluster.Seed();
        Site node = cluster.NodeWith(trainer, 0, "node.training-slots=2", "node.log.level=debug", Cluster.AllowsUnmasked);
        trainer.AwaitCall();
        StartNow(cluster, "second", Drawn);
        node.Until("training", Of("second"));

        trainer.Release();
        seed.Until("run-ended", _ => seed.Said("run-ended").Length == 2);
        Assert.Equal((6, 0), (trainer.Calls, trainer.Overlaps));
    }

    [Fact]
    public void A_node_at_its_limit_tells_the_seed_why_and_joins_when_a_run_ends()
    {
        using var cluster = new Cluster($"{Drawn}, {Endless}");
        Site seed = cluster.Seed(), node = cluster.Node(0, "node.runs-max=1");
        node.Until("task");
        StartNow(cluster, "second", Drawn);

        Assert.Contains("limit of 1 run at once (node.runs-max)", seed.Await("decision").Sentence, StringComparison.Ordinal);
        Assert.Equal(0, Updates(cluster, "second"));
        OperatorCommand.Run("stop", "--yes", "--kit", cluster.Operator());
        node.Until("run-ended", Of("second"));
        Assert.Equal(3, Updates(cluster, "second"));
    }

    [Fact]
    public void Runs_that_wait_for_approval_are_all_shown_and_hold_up_no_other()
    {
        using var cluster = new Cluster(OnTables);
        string[] site = ["--kit", cluster.KitOf("node-0"), "--set", "node.policy.approval=manual"];
        cluster.Seed();
        Site node = cluster.Node(0, [.. PatientTables.Data(Table(cluster)), "node.policy.approval=manual", "node.runs-max=1"]);
        StartNow(cluster, "second", OnTables);
        StartNow(cluster, "third", OnTables);
        foreach (string run in (string[])["first", "second", "third"])
        {
            node.Until("decision", line => Of(run)(line) && line.GetProperty("decision").GetString() == "waiting");
        }

        Assert.Equal(["first", "second", "third"], Pending());
        OperatorCommand.Run(["site", "approve", "third", .. site]);
        node.Until("run-ended", Of("third"));

        Assert.Equal(["first", "second"], Pending());
        Assert.Equal((0, 0, 3), (Updates(cluster, "first"), Updates(cluster, "second"), Updates(cluster, "third")));

        IEnumerable<string?> Pending() => OperatorCommand.Ask(["site", "pending", .. site]).GetProperty("pending").EnumerateArray()
            .Select(request => request.GetProperty("run").GetString()).Order(StringComparer.Ordinal);
    }

    [Fact]
    public void A_node_that_exits_with_its_run_waits_for_all_and_draws_updates_of_each_runs_size()
    {
        using var cluster = new Cluster(Drawn);
        string runs = Path.Combine(cluster.KitOf("node-0"), "state", "runs");
        cluster.Seed();
        StartNow(cluster, "larger", $"{Drawn}, {Endless}, model.parameters = 100");
        Site node = cluster.Node(0, "node.exit-when-run-ends=true");

        node.Until("runs-left");
        node.Until("task", Of("larger"), after: cluster.Log.Count);
        Assert.Single(Directory.GetDirectories(runs));
        OperatorCommand.Run("stop", "--yes", "--run", "larger", "--kit", cluster.Operator());

        Assert.Equal(0, node.End().Code);
        Assert.Empty(Directory.GetDirectories(runs));
        Assert.Single(node.Said("connected").Select(line => line.Int("incarnation")).Distinct());
    }

    [Fact]
    public void A_model_that_does_not_fit_in_the_queue_leaves_the_node_in_its_other_run()
    {
        using var cluster = new Cluster(Drawn);
        cluster.Seed();
        StartNow(cluster, "fitting", $"{Drawn}, model.parameters = 9");
        Site node = cluster.Node(0, "model.parameters=9");

        Assert.Contains("bad-tensors", node.Await("run-trouble").Sentence, StringComparison.Ordinal);
        node.Until("run-ended", Of("fitting"));
        Assert.True(node.IsRunning);
    }

    [Fact]
    public void A_node_declines_a_first_run_whose_model_does_not_fit_and_serves_the_next()
    {
        using var cluster = new Cluster(Drawn);
        Site seed = cluster.Seed(), node = cluster.Node(0, "model.parameters=9");
        Assert.Contains("its model does not fit the run", seed.Await("decision").Sentence, StringComparison.Ordinal);

        StartNow(cluster, "fitting", $"{Drawn}, model.parameters = 9");
        node.Until("run-ended", Of("fitting"));
        Assert.Equal((0, 3), (Updates(cluster, "first"), Updates(cluster, "fitting")));
    }

    [Fact]
    public void A_withdrawal_reaches_the_seed_while_the_site_is_training()
    {
        using var cluster = new Cluster($"{Drawn}, run.deadline = 10 min");
        using var slow = new HeldTrainer();
        string[] site = ["first", "--kit", cluster.KitOf("node-0"), "--set", "node.policy.approval=manual"];
        Site seed = cluster.Seed();
        cluster.NodeWith(slow, 0, "node.policy.approval=manual").Await("decision");
        OperatorCommand.Run(["site", "approve", .. site]);
        slow.AwaitCall();

        OperatorCommand.Run(["site", "withdraw", .. site]);
        seed.Until("decision", line => line.GetProperty("text").GetString()!.Contains("has withdrawn", StringComparison.Ordinal));
        Assert.Equal(0, Updates(cluster, "first"));
    }

    [Fact]
    public void A_rejected_run_can_be_approved_by_name_after_it_has_ended()
    {
        using var cluster = new Cluster(OnTables);
        string[] site = ["second", "--kit", cluster.KitOf("node-0"), "--set", "node.policy.approval=manual"];
        cluster.Seed();
        Site node = cluster.Node(0, [.. PatientTables.Data(Table(cluster)), "node.policy.approval=manual"]);
        StartNow(cluster, "second", OnTables);
        node.Until("decision", Of("second"));
        string digest = node.Said("decision").First(line => line.Text("run") == "second").Text("digest")!;
        OperatorCommand.Run("stop", "--yes", "--run", "second", "--kit", cluster.Operator());
        node.Until("run-ended", Of("second"));
        OperatorCommand.Run(["site", "reject", digest, .. site[1..]]);

        Assert.Contains("approved", OperatorCommand.Run(["site", "approve", .. site]), StringComparison.Ordinal);
    }

    [Fact]
    public void Files_of_a_run_that_ended_while_the_node_was_down_are_removed_at_its_start()
    {
        using var cluster = new Cluster(Drawn);
        string runs = Path.Combine(cluster.KitOf("node-0"), "state", "runs");
        Site seed = cluster.Seed(), node = cluster.Node(0);
        StartNow(cluster, "second", $"{Drawn}, {Endless}");
        node.Until("task", Of("second"));
        node.Terminate();
        node.End();
        Assert.Single(Directory.GetDirectories(runs));

        OperatorCommand.Run("stop", "--yes", "--run", "second", "--kit", cluster.Operator());
        seed.Until("run-ended", Of("second"));
        cluster.Node(0).Until("run-ended", Of("second"));
        Assert.Empty(Directory.GetDirectories(runs));
    }

    [Fact]
    public void Two_runs_are_charged_to_one_budget_for_the_sites_examples()
    {
        const string Private = """
            name = first, run { rounds = 1000, cohort = 1 }, model.kind = softmax
            data { source = blobs, centres = 1, blobs { features = 2, classes = 2, examples = 100 } }
            training { batch-size = 50, example-privacy { noise-multiplier = 4, clip-norm = 1 } }
            """;
        int Trained(bool hasSecondRun)
        {
            using var cluster = new Cluster(Private);
            cluster.Seed();
            if (hasSecondRun)
            {
                StartNow(cluster, "second", Private);
            }

            Site node = cluster.Node(0, "node.example-privacy.epsilon-max=8", "node.training-slots=2");
            bool IsRefusal(SaidLine line) => line.Sentence.Contains("will not train in round", StringComparison.Ordinal);
            node.Until("example-privacy", _ =>
                node.Said("example-privacy").Where(IsRefusal).DistinctBy(line => line.Text("run")).Count() == (hasSecondRun ? 2 : 1));
            return node.Said("example-privacy").Count(line => !IsRefusal(line));
        }

        Assert.Equal(Trained(hasSecondRun: false), Trained(hasSecondRun: true));
    }

    private static void StartNow(Cluster cluster, string name, string run)
    {
        string file = Path.Combine(Path.GetDirectoryName(cluster.RunFile)!, $"{name}.conf");
        File.WriteAllText(file, $"{run}\nname = {name}");
        OperatorCommand.Ask("start", file, "--now", "--kit", cluster.Operator());
    }

    private static Func<JsonElement, bool> Of(string run) => line => line.TryGetProperty("run", out JsonElement named) && named.GetString() == run;

    private static int Updates(Cluster cluster, string run) =>
        SiteLog.Read(Path.Combine(cluster.KitOf("node-0"), "state")).Count(entry => entry.Run == run && entry.Kind == "update");

    private static string Table(Cluster cluster) => string.Format(CultureInfo.InvariantCulture,
        PatientTables.Write(cluster, 1, (_, patient) => patient.Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery")), 0);

    /// <summary>A trainer that blocks until the test releases it.</summary>
    private sealed class HeldTrainer : ITrainer, IDisposable
    {
        private readonly ManualResetEventSlim _called = new(), _released = new();
        private int _calls, _inside, _overlaps;

        public long Examples => 100;

        public int Calls => _calls;

        public int Overlaps => _overlaps;

        public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
        {
            Interlocked.Increment(ref _calls);
            Interlocked.Add(ref _overlaps, Interlocked.Increment(ref _inside) - 1);
            _called.Set();
            _released.Wait(cancellation);
            update.Fill(0.01f);
            Interlocked.Decrement(ref _inside);
            return new TrainingOutcome.Trained(Examples, 1, null, null);
        }

        public void AwaitCall() => Assert.True(_called.Wait(TimeSpan.FromMinutes(4)));

        public void Release() => _released.Set();

        public void Dispose() => Release();
    }
}
