using FedActors.Core.Rounds;
using FedActors.Sites.Records;
using FedActors.Storage;
using FedActors.Storage.Audit;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// Tests a two-level run between real processes: two regions of two sites each, and one site outside any region.
/// </summary>
public sealed class RegionClusterTests
{
    private const int Centres = 5;

    [Fact]
    public async Task Two_levels_make_the_model_of_one_though_the_seed_above_is_killed()
    {
        await using var away = new FaultyProxy(FreePorts.Take()) { IsRefusing = true };
        using var top = new Cluster(Run(asked: 3, rounds: 6));
        using Cluster north = top.Region("north", 10, Run(asked: 2)), south = top.Region("south", 11, Run(asked: 2));
        HostProcess first = top.SeedProcess();
        Site[] regions = [north.Seed("seed-node.exit-when-run-ends=true", $"seed-node.upstream=[\"https://localhost:{away.Port}\", \"{top.Address(1)}\"]"), south.Seed("seed-node.exit-when-run-ends=true")];
        Site[] centres = [north.Node(0), north.Node(1), south.Node(2), south.Node(3), top.Node(4)];
        first.UntilRound(2);
        first.Kill();
        Site second = top.Seed();
        string model = second.Until("run-ended").GetProperty("model").GetString()!;

        Assert.Equal(top.InProcess(null, $"run {{ cohort = {Centres}, members-min = {Centres} }}").Model.ToString(), model);
        Assert.All(regions, region =>
        {
            Assert.Equal(model, region.Until("run-ended").GetProperty("model").GetString());
            Assert.Equal((0, ""), region.End());
        });
        Assert.All(Records(top), record => Assert.Equal([null, 2, 2], record.Accepted.Select(update => update.Centres).Order()));
        Assert.All([north, south], region => Assert.Equal(Records(top).Select(record => record.NextModel), Records(region).Select(record => record.NextModel)));
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(north.KitOf("seed-1"), "state", "upstream", "receipts")));
        Assert.Empty(Verdict.TrainedTwice(north.Log));
        Assert.All(centres, centre => Assert.True(centre.IsRunning));
    }

    [Fact]
    public void A_region_that_is_killed_costs_its_part_and_comes_back()
    {
        using var top = new Cluster(Run(asked: 3, rounds: 100_000, least: 2));
        using Cluster north = top.Region("north", 10, Run(asked: 2));
        Site seed = top.Seed();
        HostProcess killed = north.SeedProcess();
        Site[] centres = [north.Node(0), north.Node(1), top.Node(3, Cluster.Paced), top.Node(4)];
        killed.UntilRound(1);
        killed.Kill();
        seed.Until("left", line => line.GetProperty("site").GetString() == "north");

        // The next logged round may have counted the region before it was killed. No later round can have.
        int open = seed.UntilRound(seed.LastRound() + 1).GetProperty("round").GetInt32();
        int without = seed.UntilRound(open + 1).GetProperty("round").GetInt32();
        Site again = north.Seed();
        again.UntilRound(without + 1);
        seed.Until("round", line => line.GetProperty("round").GetInt32() > without && line.GetProperty("counted").GetInt32() == 3);

        RoundRecord[] records = Records(top);
        Assert.Equal(2, records[without - 1].Accepted.Count);
        Assert.Equal(2, records.Last(record => record.Accepted.Count == 3).Accepted.Max(update => update.Centres));
        AssertSound(north);
        Assert.All(centres, centre => Assert.True(centre.IsRunning));
    }

    [Fact]
    public void A_region_that_misses_the_end_of_the_run_gets_its_last_model_when_it_is_back()
    {
        using var top = new Cluster(Run(asked: 3, rounds: 100_000, least: 2));
        using Cluster north = top.Region("north", 10, Run(asked: 2));
        HostProcess first = top.SeedProcess(), killed = north.SeedProcess();
        foreach ((Cluster cluster, int node) in ((Cluster, int)[])[(north, 0), (north, 1), (top, 3), (top, 4)])
        {
            cluster.Node(node, Cluster.Paced);
        }

        int missed = killed.UntilRound(1).GetProperty("round").GetInt32();
        killed.Kill();
        first.Until("left", line => line.GetProperty("site").GetString() == "north");
        first.UntilRound(first.LastRound() + 2);
        first.Kill();
        string model = top.Seed($"run.rounds={first.LastRound()}").Until("run-ended").GetProperty("model").GetString()!;

        Site again = north.Seed("seed-node.exit-when-run-ends=true");
        Assert.Equal(model, again.Until("run-ended").GetProperty("model").GetString());
        Assert.Equal((0, ""), again.End());
        Assert.Equal(Records(top)[^1].NextModel, Records(north)[^1].NextModel);
        Assert.True(Records(north).Length > missed);
    }

    [Fact]
    public void Regions_mask_their_sums_among_each_other_as_centres_do_within_them()
    {
        const string Masks = "aggregation { encryption = secagg-plus, dropout-rate = 0, corruption-rate = 0, stage-timeout = 30 s }\ntraining.clip-norm = 1\ndata.centres = 7";
        using var top = new Cluster($"{Run(asked: 3, rounds: 3)}\n{Masks}");
        using Cluster north = top.Region("north", 10, $"{Run(asked: 3)}\n{Masks}"), south = top.Region("south", 11, $"{Run(asked: 3)}\n{Masks}");
        Site seed = top.Seed();
        north.Seed();
        south.Seed();
        foreach ((Cluster cluster, int node) in ((Cluster, int)[])[(north, 0), (north, 1), (north, 2), (south, 3), (south, 4), (south, 5), (top, 6)])
        {
            cluster.Node(node);
        }

        string model = seed.Until("run-ended").GetProperty("model").GetString()!;
        Assert.Equal(top.InProcess(null, "run { cohort = 7, uploads-min = 7, members-min = 7 }").Model.ToString(), model);
        AssertSound(top);
    }

    [Fact]
    public void A_region_takes_the_default_masks_and_its_large_sites_keep_their_weights()
    {
        const string Tables = """
            name = regions, model.kind = logistic, training.automatic = false, run.rounds = 2
            data { source = declared, test-share = 0 }
            data.schema { label = ill, classes = [no, yes], columns = [{ name = age, kind = number, mean = 50, deviation = 20 }] }
            """;
        using var top = new Cluster(Tables);
        using Cluster north = top.Region("north", 10, Tables);
        Site seed = top.Seed();
        north.Seed();
        foreach ((int site, int rows) in ((int[])[1500, 200, 1200]).Index())
        {
            Cluster cluster = site < 2 ? north : top;
            string file = Path.ChangeExtension(cluster.RunFile, $"{site}.csv");
            File.WriteAllLines(file, Enumerable.Range(0, rows).Select(row => 20 + (row % 60))
                .Select(age => $"{age},{(age < 50 ? "no" : "yes")}").Prepend("age,ill"));
            cluster.Node(site, PatientTables.Data(file, "ill"));
        }

        Assert.Equal(2, seed.Await("run-ended").Int("rounds"));

        Assert.All(Records(top), record => Assert.Equal([1200, 1700], record.Accepted.Select(update => update.Weight).Order()));
        Assert.True(Records(top)[^1].NextModel != Records(top)[0].NextModel);
        Assert.Equal([true], SiteLog.Read(Path.Combine(north.KitOf("node-0"), "state"))
            .Where(entry => entry.Kind == "update").Select(entry => entry.Masked).Distinct());
    }

    [Fact]
    public void A_region_takes_strategy_and_compression_from_above_and_outlasts_runs_that_it_cannot_train()
    {
        using var top = new Cluster($"{Run(asked: 1, rounds: 2)}\ndata.centres = 2");
        using Cluster north = top.Region("north", 10, $"{Run(asked: 2)}\ndata.centres = 2");
        Site seed = top.Seed(), region = north.Seed();
        Site[] centres = [north.Node(0), north.Node(1)];
        string kit = top.Operator();
        region.Until("run-ended");
        Array.ForEach(centres, centre => centre.Terminate());
        Array.ForEach(centres, centre => centre.End());

        Start("unsigned", "run.receipts=off");
        AssertPassedOver("unsigned", "run.receipts = \"off\" (here \"accepted\")");
        Assert.Contains("passed-over: run unsigned", $"{OperatorCommand.Ask("status", "--kit", north.Operator())}", StringComparison.Ordinal);
        OperatorCommand.Ask("stop", "--yes", "--kit", kit);

        // The region stores this run before its tensors are known, and the parent run ends while the region is offline.
        Start("wider", "data.blobs.features=9");
        AssertPassedOver("wider", "need the parent's run file");
        region.Terminate();
        region.End();
        Site other = top.Node(0, "data.blobs.features=9", "node.exit-when-run-ends=true");
        other.End();
        region = north.Seed();
        AssertPassedOver("wider", "the parent run's last model");

        string[] settings = ["compression.values=int8", "strategy.name=fedadam"];
        Start("small", settings);
        north.Node(0);
        north.Node(1);
        Assert.Equal(top.InProcess(null, [.. settings, "run.cohort = 2"]).Model.ToString(), region.Until("run-ended").GetProperty("model").GetString());
        Assert.True(seed.IsRunning);

        void Start(string name, params string[] changes) =>
            OperatorCommand.Ask(["start", top.RunFile, "--kit", kit, "--set", $"name={name}", .. changes.SelectMany(change => (string[])["--set", change])]);

        void AssertPassedOver(string run, string words) =>
            Assert.Contains(words, region.Until("passed-over", line => line.GetProperty("run").GetString() == run).GetProperty("reason").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_region_with_the_cohort_of_the_run_above_names_the_setting_with_which_its_run_goes_on_with_all()
    {
        string run = Run(asked: 1, rounds: 100_000);
        using var top = new Cluster(run);
        using Cluster north = top.Region("north", 10, run);
        top.Seed();
        Site region = north.Seed();
        north.Node(0);
        north.Node(1);
        Assert.Contains("--set seed-node.ask-all-centres=true", $"{region.Until("region-cohort")}", StringComparison.Ordinal);
        region.UntilRound(1);
        region.Terminate();
        region.End();

        int round = north.Seed("seed-node.ask-all-centres=true").Until("round", line => line.GetProperty("counted").GetInt32() == 2).GetProperty("round").GetInt32();
        RoundRecord[] records = Records(top);
        Assert.Equal((1, 2), (records[0].Accepted[0].Centres, records[round - 1].Accepted[0].Centres));
        AssertSound(north);
    }

    [Theory]
    [InlineData("data.blobs.features=9", "need the parent's run file")]
    [InlineData("run.receipts=required", "run.receipts = \"accepted\" (here \"required\")")]
    public void A_region_that_differs_from_the_run_above_is_told_in_what(string setting, string words)
    {
        using var top = new Cluster(Run(asked: 3));
        using Cluster north = top.Region("north", 10, Run(asked: 2));
        top.Seed();
        Site region = north.Seed(setting, "seed-node.exit-when-run-ends=true");
        Assert.Contains(words, region.Until("stopping").GetProperty("reason").GetString(), StringComparison.Ordinal);
        Assert.Equal((3, ""), region.End());
    }

    private static RoundRecord[] Records(Cluster cluster)
    {
        AssertSound(cluster);
        using FederationStore store = cluster.OpenStore();
        return [.. store.ReadEntries("regions").Select(entry => entry.Open(store.Name))];
    }

    private static void AssertSound(Cluster cluster)
    {
        using FederationStore store = cluster.OpenStore();
        AuditReport report = StoreAudit.Check(store, "regions");
        Assert.True(report.IsSound, string.Join('\n', report.Findings));
    }

    private static string Run(int asked, int rounds = 6, int? least = null) => $$"""
        name = regions
        seed = 7
        run { rounds = {{rounds}}, cohort = {{asked}}, uploads-min = {{least ?? asked}}, members-min = {{least ?? asked}}, deadline = 60 s }
        training { epochs = 5, learning-rate = 0.05 }
        data { source = blobs, centres = {{Centres}}, blobs { features = 8, classes = 4, examples = 500, test-examples = 50 } }
        """;
}
