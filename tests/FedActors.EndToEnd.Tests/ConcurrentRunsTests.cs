using System.Globalization;
using System.Text.Json;
using FedActors.Core.Rounds;
using FedActors.Storage;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests that one seed node can lead several concurrent runs without one run affecting the others.</summary>
public sealed class ConcurrentRunsTests
{
    private const string Run = """
        name = trial
        seed = 7
        run { rounds = 3, cohort = 2, members-min = 2, uploads-min = 2, deadline = 60 s }
        data { source = blobs, centres = 2, blobs { features = 4, classes = 3, examples = 90, test-examples = 10 } }
        """;

    private const string Exit = "seed-node.exit-when-run-ends=true";

    [Fact]
    public void Runs_at_once_end_with_the_models_that_each_has_alone_also_if_the_seed_is_killed()
    {
        const string Long = "run.rounds=100000";
        using var cluster = new Cluster(Run);
        string kit = cluster.Operator();

        // The twin run produces the same model digests as the first, so each prunes models that the other still needs.
        (string Name, string Rate)[] runs = [("trial", "0.05"), ("twin", "0.05"), ("faster", "0.2")];
        HostProcess killed = cluster.SeedProcess(Long, "training.learning-rate=0.05");
        killed.Until("leads");
        Array.ForEach(runs[1..], run => Start(cluster, kit, run.Name, Long, $"training.learning-rate={run.Rate}"));
        Site[] nodes = [cluster.Node(0), cluster.Node(1)];
        Array.ForEach(runs, run =>
            killed.Until("round", line => RunOf(line) == run.Name && line.GetProperty("round").GetInt32() >= 12));
        killed.Kill();

        Site next = cluster.Seed(Long, "training.learning-rate=0.05", Exit);
        foreach ((string name, string rate) in runs)
        {
            int committed = killed.Said("round").Last(line => RunOf(line.Json) == name).Int("round");
            Assert.InRange(next.Until("resumed", line => RunOf(line) == name).GetProperty("round").GetInt32(), committed,
                int.MaxValue);
            next.Until("round", line => RunOf(line) == name);
            Assert.True(next.IsRunning);
            OperatorCommand.Ask("stop", "--run", name, "--kit", kit, "--yes");
        }

        Assert.Equal((0, ""), next.End());
        foreach ((string name, string rate) in runs)
        {
            JsonElement end = End(next, name);
            RunEnd alone = cluster.InProcess(end.GetProperty("rounds").GetInt32(), $"training.learning-rate={rate}");
            Assert.Equal($"{alone.Model}", end.GetProperty("model").GetString());
        }

        Assert.True(OperatorCommand.Ask("verify", "--store", cluster.Store).GetProperty("sound").GetBoolean());
        Assert.All(nodes, node => Assert.True(node.IsRunning));
    }

    [Fact]
    public void A_run_ends_beside_one_that_is_paused_one_that_waits_for_sites_and_one_that_fails()
    {
        using var cluster = new Cluster(Run);
        string kit = cluster.Operator();
        Site seed = cluster.Seed(Exit);
        seed.Until("waiting");
        OperatorCommand.Ask("pause", "--kit", kit);
        Start(cluster, kit, "crowded", "data.centres=3", "run.cohort=3", "run.members-min=3");
        Start(cluster, kit, "failing", "run.update-value-max=1e-9", "run.attempts-max=1");
        Start(cluster, kit, "quick");
        cluster.Node(0);
        cluster.Node(1);

        Assert.Equal("Failed", End(seed, "failing").GetProperty("reason").GetString());
        Assert.Equal($"{cluster.InProcess().Model}", End(seed, "quick").GetProperty("model").GetString());
        Assert.All(seed.Said("round"), line => Assert.StartsWith("[quick] ", line.Sentence, StringComparison.Ordinal));
        OperatorCommand.Ask("resume", "--kit", kit);
        End(seed, "trial");

        OperatorCommand.Ask("stop", "--run", "crowded", "--kit", kit, "--yes");
        Assert.Equal("Stopped", End(seed, "crowded").GetProperty("reason").GetString());
        Assert.Equal(1, seed.End().Code);
        Assert.Single(seed.Said("leads"));
        Assert.Empty(Directory.GetDirectories(Path.Combine(cluster.KitOf("seed-1"), "state", "spool"), "concurrent-*"));
    }

    [Fact]
    public void A_run_that_cannot_be_opened_holds_up_no_other_and_a_new_leader_does_not_offer_finished_runs()
    {
        using var cluster = new Cluster(Run);
        string kit = cluster.Operator();
        Site seed = cluster.Seed();
        cluster.Node(0);
        cluster.Node(1);
        End(seed, "trial");
        seed.Terminate();
        seed.End();
        using (FederationStore store = cluster.OpenStore(isReadOnly: false))
        {
            const string OfLaterRelease = """{"name":"unreadable","run":{"started-by":"olga","future-setting":1}}""";
            store.Runs.Open(new RegisteredRun("unreadable", default, OfLaterRelease, default, RunWish.Run, default));
        }

        seed = cluster.Seed();
        Assert.Contains("it cannot be opened", End(seed, "unreadable").GetProperty("detail").GetString(), StringComparison.Ordinal);
        OperatorCommand.Ask("start", cluster.RunFile, "--set", "name=second", "--set", "run.rounds=2", "--kit", kit);
        seed.Until("run-ended", line => line.GetProperty("rounds").GetInt32() == 2);
        Assert.Equal([0, 2, 3], seed.Said("run-ended").Select(line => line.Int("rounds")).Order());
        Assert.False(seed.HasSaid("resumed"));
        Assert.Single(seed.Said("leads"));
    }

    [Fact]
    public void Runs_of_one_privacy_population_take_turns_and_together_keep_its_budget()
    {
        const string Private = """
            run { rounds = 1000, uploads-min = 1 }
            privacy { mechanism = central, noise-multiplier = 4, epsilon = 2, delta = 1e-3 }
            """;
        using var cluster = new Cluster($"{Run}\n{Private}");
        string kit = cluster.Operator();
        Site seed = cluster.Seed("run.rounds=2", Exit);
        seed.Until("waiting");
        Start(cluster, kit, "cancelled");
        Start(cluster, kit, "second");
        seed.Until("run-waiting", line => RunOf(line) == "second");
        Assert.Contains("run second: waiting",
            OperatorCommand.Run("status", "--kit", kit), StringComparison.Ordinal);
        OperatorCommand.Ask("stop", "--run", "cancelled", "--kit", kit, "--yes");
        End(seed, "cancelled");
        cluster.Node(0);
        cluster.Node(1);

        JsonElement end = End(seed, "second");
        Assert.Equal("BudgetSpent", end.GetProperty("reason").GetString());
        Assert.Equal(cluster.InProcess().CommittedRounds - 2, end.GetProperty("rounds").GetInt32());
        Assert.Equal((0, ""), seed.End());
        Assert.True(OperatorCommand.Ask("verify", "--store", cluster.Store).GetProperty("sound").GetBoolean());
    }

    [Fact]
    public void A_run_without_rounds_shows_what_its_population_has_spent()
    {
        using var cluster = new Cluster($$"""
            {{Run}}
            run { rounds = 1000, uploads-min = 1 }
            privacy { mechanism = central, noise-multiplier = 4, epsilon = 1, delta = 1e-3 }
            """);
        string kit = cluster.Operator();
        Site seed = cluster.Seed();
        cluster.Node(0);
        cluster.Node(1);
        End(seed, "trial");
        Start(cluster, kit, "late");
        double Spent(string run) => OperatorCommand.Ask("status", "--run", run, "--kit", kit).GetProperty("run").GetProperty("epsilon").GetDouble();

        Assert.Equal(0, End(seed, "late").GetProperty("rounds").GetInt32());
        Assert.InRange(Spent("trial"), 0.5, 1);
        Assert.Equal(Spent("trial"), Spent("late"), precision: 9);
    }

    [Fact]
    public void Masked_runs_on_the_same_tables_each_describe_sum_train_and_score()
    {
        const int Sites = 4;
        using var cluster = new Cluster($"{PatientTables.Run("secagg", Sites)}\nname = trial, run.rounds = 2");
        string kit = cluster.Operator();
        Site seed = cluster.Seed(Exit);
        seed.Until("leads");
        string[] runs = ["trial", "second", "third"];
        Start(cluster, kit, "second", "seed=6");
        Start(cluster, kit, "third", "seed=7");
        string file = PatientTables.Write(cluster, Sites, (_, patient) =>
            patient.Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery"));
        for (int site = 0; site < Sites; site++)
        {
            cluster.Node(site,
                [.. PatientTables.Data(string.Format(CultureInfo.InvariantCulture, file, site)), "data.csv.test-share=0.25"]);
        }

        Assert.Equal((0, ""), seed.End());
        Assert.Equal(runs.Length, seed.Said("columns").Count(line => line.Json.TryGetProperty("rows", out _)));
        Assert.All(runs, run => Assert.Contains(
            seed.Said("model"), line =>
                line.Text("run") == run && line.Sentence.Contains("summed with secure aggregation", StringComparison.Ordinal)));
    }

    private static void Start(Cluster cluster, string kit, string name, params string[] settings) => OperatorCommand.Ask(
        ["start", cluster.RunFile, "--now", "--kit", kit,
            .. settings.Append($"name={name}").SelectMany(setting => new[] { "--set", setting })]);

    private static JsonElement End(Site seed, string run) => seed.Until("run-ended", line => RunOf(line) == run);

    /// <summary>Returns the run of a log line. Lines of a queued run have no run field.</summary>
    private static string? RunOf(JsonElement line) => line.TryGetProperty("run", out JsonElement run) ? run.GetString() : "trial";
}
