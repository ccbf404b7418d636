using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Native;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;

namespace FedActors.Hosting.Tests.Library;

/// <summary>Simulated sites with little memory or a failing loop, and the devices of <c>node.emulate</c>.</summary>
[Collection(nameof(SharedGenerator))]
public sealed class DeviceTests : LibraryTest
{
    // Wide has 502 weights. Plain SGD adds their gradients, and a loop's optimiser two more vectors.
    private const int WeightBytes = 502 * sizeof(float);

    // An example has 100 values after the first layer, 100 after relu, and 2 outputs. Its loss takes a few more.
    private const int ExampleBytes = 202 * sizeof(float), LossBytesMax = 8 * sizeof(float);

    private static readonly Job Plain = Job.Train<Wide>().With("training.automatic", false) with { Rounds = 6, BatchSize = 32 };

    public DeviceTests()
    {
        Installation.RequireLibtorch();
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
    }

    [Theory]
    [InlineData(32, null)]
    [InlineData(30, 16)]
    [InlineData(8, 8)]
    [InlineData(1, 1)]
    public async Task A_site_halves_its_batch_until_its_tensors_fit(int examples, int? batch)
    {
        long memory = (2 * WeightBytes) + (examples * (ExampleBytes + LossBytesMax));

        RunResult result = await SimulateAsync(Plain, DrawSites(south => south.With("node.emulate.memory", memory)));

        string[] lowered = [.. Log.Warnings.Where(line => line.Contains("ran out of memory"))];
        Assert.Equal(batch is null ? 0 : 1, lowered.Length);
        Assert.All(lowered, line => Assert.Matches($"trainer of south .* trainer.batch-max = {batch} ", line));
        Assert.All(result.Rounds, round => Assert.Contains("south", round.Contributors));
    }

    [Fact]
    public async Task A_loop_on_a_small_device_gives_the_model_of_the_stated_batch_every_time()
    {
        Job job = Job.Train<TrainsWide>() with { Rounds = 4, BatchSize = 32 };
        Site[] small = DrawSites(south => south.With("node.emulate.memory", (4 * WeightBytes) + (12 * ExampleBytes)));

        float[] stated = ReadWeights(await SimulateAsync(job, DrawSites(south => south.With("trainer.batch-max", 8))));

        Assert.Equal(stated, ReadWeights(await SimulateAsync(job, small)));
        Assert.Equal(stated, ReadWeights(await SimulateAsync(job, small)));
        Assert.NotEqual(stated, ReadWeights(await SimulateAsync(job, DrawSites(south => south))));
    }

    [Theory]
    [InlineData(1.9, "later-layers")]
    [InlineData(1.1, "nothing")]
    public async Task A_device_without_room_for_all_gradients_stays_and_gives_what_it_can(double weights, string kind)
    {
        long memory = (long)(weights * WeightBytes);

        RunResult result = await SimulateAsync(Plain, DrawSites(south => south.With("node.emulate.memory", memory)));

        SiteContribution gave = result.Sites.Single(site => site.Name == "south").Gave[0];
        Assert.Equal((kind, "memory"), (gave.Kind, gave.Cause));
        Assert.DoesNotContain(result.Findings, each => each.Kind == "node-failed");
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(null, true)]
    [InlineData(2, false)]
    public async Task A_site_whose_first_task_lacked_memory_trains_again_later(int? cohort, bool isMasked)
    {
        Job job = Job.Train<ShortAtFirst>().With("training.automatic", false).With("run.uploads-min", 2)
            with { Rounds = 12, Masked = isMasked };
        ShortAtFirst.FirstRound = null;
        Site[] sites = DrawSites(south => south);

        // Masks need three sites that train.
        sites = isMasked ? [.. sites, Site.FromDataset("west", new Points(5, 100), new Points(6, 50))] : sites;

        RunResult result = await SimulateAsync(cohort is null ? job : job.With("run.cohort", cohort), sites);

        SiteParticipation south = result.Sites.Single(site => site.Name == "south");
        Assert.DoesNotContain("south", result.Round(ShortAtFirst.FirstRound!.Value).Contributors);
        Assert.InRange(south.RoundsCounted, cohort is null ? 10 : 2, 10);
        Assert.Equal("whole-tasks", south.Gave[0].Kind);
    }

    [Fact]
    public async Task A_site_that_cannot_hold_the_weights_fails_for_memory_and_the_run_goes_on()
    {
        RunResult result = await SimulateAsync(Plain, DrawSites(south => south.With("node.emulate.memory", WeightBytes)));

        Assert.Equal((RunEnding.Finished, 6), (result.Ending, result.Rounds.Count));
        Assert.All(result.Rounds, round => Assert.Equal(["east", "north"], round.Contributors.Order()));
        Assert.Matches("south .* ran out of memory", Assert.Single(result.Findings, each => each.Kind == "node-failed").Message);
    }

    [Fact]
    public async Task A_run_in_which_no_site_can_hold_the_weights_names_both_sizes()
    {
        Site[] sites = [.. DrawSites(south => south).Select(site => site.With("node.emulate.memory", 1000))];

        var error = await Assert.ThrowsAsync<RunFailedException>(() => SimulateAsync(Plain, sites));

        Assert.Contains($"has 1000 bytes of memory, but a step needs at least {2 * WeightBytes}", error.Message);
    }

    [Fact]
    public async Task An_exception_in_one_site_s_loop_costs_only_that_site_s_update()
    {
        RunResult result = await SimulateAsync(Job.Train<FailsAtSouth>() with { Rounds = 3 });

        Assert.Equal([3, 2, 3], result.Rounds.Select(round => round.Contributors.Count));
        Assert.Equal(
            "training failed at south with TimeZoneNotFoundException: a fault of the user",
            Assert.Single(result.Findings, each => each.Kind == "training-failed").Message);
    }

    [Fact]
    public async Task A_site_s_device_equals_its_entry_in_a_fleet()
    {
        Dictionary<string, object> device = new()
        {
            ["speed"] = 50, ["upload"] = "2kB", ["overhead"] = TimeSpan.FromSeconds(0.3), ["outages"] = (string[])["3s..5s"],
        };
        Site[] sites = Patient.DrawSites();
        Job job = Mortality;
        RunResult listed = await SimulateAsync(
            job.With("fleet.sites", new[] { new Dictionary<string, object>(device) { ["name"] = "south" } }), sites);
        RunResult calm = await SimulateAsync(job, sites);
        sites[1] = device.Aggregate(sites[1], (site, setting) => site.With($"node.emulate.{setting.Key}", setting.Value));

        RunResult own = await SimulateAsync(job, sites);

        Assert.Equal(listed.Rounds.Select(round => $"{round}"), own.Rounds.Select(round => $"{round}"));
        Assert.NotEqual(calm.Rounds.Select(round => $"{round}"), own.Rounds.Select(round => $"{round}"));
        var refusal = await Assert.ThrowsAsync<InvalidJobException>(() => RunAsync(job, sites));
        Assert.Contains("south has node.emulate.speed, but only a SimulatedFederation", Assert.Single(refusal.Causes));
    }

    [Fact]
    public void A_rehearsal_plays_the_devices_of_its_nodes()
    {
        RunCommand("init", "--to", "trial", "--set", "run.rounds=12", "--set", "run.members-min=2", "anna", "ben", "carla");
        string listed = RunCommand("simulate", "trial", "--set", "fleet.sites=[{name=ben, speed=250, joins=4s}]", "--json");
        File.AppendAllText(PathOf("trial/kits/ben/node.conf"), "\nnode.emulate { speed = 250, joins = 4s }\n");

        (string own, string errors) = RunCommandWithErrors("simulate", "trial", "--json");

        static string Read(string json, string name) => $"{System.Text.Json.JsonElement.Parse(json).GetProperty(name)}";
        Assert.All(["modelDigest", "virtualSeconds"], name => Assert.Equal(Read(listed, name), Read(own, name)));
        Assert.Equal("1", Read(own, "joins"));
        Assert.DoesNotContain("node.emulate", errors);
        Assert.Contains("ben is a straggler", RunCommand("sweep", "trial", "--faults", "--seeds", "1", "--rounds", "6"));
    }

    [Fact]
    public async Task One_call_gives_the_cost_of_the_sites_faults_for_a_network_on_data_sets()
    {
        Job job = Job.Train<TrainsWide>() with { Rounds = 20, BatchSize = 32, LearningRate = 0.02 };
        Site[] faulty = DrawSites(south => south.Joins(round: 3).With("node.emulate.memory", 20_000));

        FaultCosts costs = await new SimulatedFederation(faulty) { Logger = Log }.CompareFaultsAsync(job, seeds: 1, Cancellation);

        Assert.Equal(
            ["south has little memory", "south joins late", "all faults together"], costs.WithFaults.Select(each => each.Name));
        RunResult calm = await SimulateAsync(job, DrawSites(south => south)), all = await SimulateAsync(job, faulty);
        Assert.Equal(calm.Scores["accuracy"].Value, costs.WithoutFaults.Score, tolerance: 1e-9);
        Assert.Equal(all.Scores["accuracy"].Value, costs.WithFaults[^1].Score, tolerance: 1e-9);
        Assert.InRange(costs.Pooled!.WorstClass!.Value.Recall, 0.9, 1);
        Assert.Contains(costs.Pooled.WorstSite!.Value.Name, Patient.Hospitals);
        Assert.True(File.Exists(costs.WriteReport(PathOf("report"))));
    }

    [Fact]
    public async Task Pooled_training_of_a_data_set_sees_the_rows_of_all_sites()
    {
        Job job = Job.Train<TrainsWide>().With("training.automatic", false) with { Rounds = 3, BatchSize = 32 };
        TrainsWide.Seen.Clear();

        FaultCosts costs = await new SimulatedFederation(DrawSites(south => south)) { Logger = Log }
            .CompareFaultsAsync(job, seeds: 1, Cancellation);

        Assert.Equal(5, costs.WithFaults.Count);
        Assert.Equal(Patient.Hospitals.SelectMany(site => TrainsWide.Seen[site]).Order(), TrainsWide.Seen["all sites"].Order());
    }

    private static Site[] DrawSites(Func<Site, Site> changeSouth) =>
    [
        .. Patient.Hospitals.Select((name, seed) => Site.FromDataset(name, new Points(seed, 100), new Points(seed + 9, 50)))
            .Select(site => site.Name == "south" ? changeSouth(site) : site),
    ];

    private static float[] ReadWeights(RunResult result)
    {
        using Wide network = result.Model.ToModule<Wide>();
        return [.. network.parameters().SelectMany(weights => weights.data<float>().ToArray())];
    }
}

/// <summary>Calls its layers with forward inside a scope, which no hook would see. Its view needs no memory.</summary>
public sealed class Wide : Module<Tensor, Tensor>
{
    private readonly Module<Tensor, Tensor> _first = Linear(2, 100), _last = Linear(100, 2);

    public Wide()
        : base(nameof(Wide)) => RegisterComponents();

    public override Tensor forward(Tensor input)
    {
        using var scope = NewDisposeScope();
        return _last.forward(functional.relu(_first.forward(input)).view(-1, 100)).MoveToOuterDisposeScope();
    }
}

public sealed class TrainsWide : TorchTrainer<Wide>
{
    /// <summary>The first coordinates of the points on which each site has trained.</summary>
    public static Dictionary<string, HashSet<float>> Seen { get; } = [];

    public override void Train(Wide module, SiteTask task)
    {
        using var adam = optim.Adam(module.parameters(), task.LearningRate);
        Seen.TryAdd(task.Site, []);
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            Seen[task.Site].UnionWith(batch["data"].select(1, 0).contiguous().data<float>().ToArray());
            adam.zero_grad();
            task.Backward(functional.cross_entropy(module.call(batch["data"]), batch["label"]));
            adam.step();
        }
    }
}

/// <summary>The site "south" lacks memory throughout the first round that asks it.</summary>
public sealed class ShortAtFirst : TorchTrainer<Wide>
{
    public static int? FirstRound { get; set; }

    public override void Train(Wide module, SiteTask task)
    {
        if (task.Site == "south" && (FirstRound ??= task.Round) == task.Round)
        {
            throw new InsufficientMemoryException();
        }

        new TrainsWide().Train(module, task);
    }
}
