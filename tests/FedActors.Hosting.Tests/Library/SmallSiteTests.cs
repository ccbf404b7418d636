using System.Net;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Custom;
using FedActors.Torch.Native;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;

namespace FedActors.Hosting.Tests.Library;

[Collection(nameof(SharedGenerator))]
public sealed class SmallSiteTests : LibraryTest
{
    private static readonly string[] Kinds = ["common", "northern", "southern", "rare"];

    private static readonly Job Limited =
        Mortality.WithNetwork<LimitedLoop>() with { Rounds = 4, BatchSize = 16, LearningRate = 0.05 };

    private static readonly Job DefaultMasks = Limited.With("aggregation.encryption", "auto");

    public SmallSiteTests()
    {
        Installation.RequireLibtorch();
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, false)]
    public async Task The_result_and_the_report_say_what_each_site_gave_and_why(bool isSimulated, bool isMasked)
    {
        Site[] sites = DrawSites("north", "south", "east", "stated", "batches", "layers", "forward");
        sites[3] = sites[3].With("trainer.batch-max", 5);

        RunResult result = await Create(isSimulated, sites).RunAsync(Limited with { Masked = isMasked }, Cancellation);

        Assert.Equal(
            [
                "north: whole-tasks", "south: whole-tasks", "east: whole-tasks", "stated: smaller-batches batch-max",
                "batches: smaller-batches memory", "layers: later-layers memory, smaller-batches memory",
                "forward: class-sums memory",
            ],
            result.Sites.Select(Summarise));
        Assert.Equal([4, 4, 4, 4, 4, 4, 2], result.Sites.Select(site => site.RoundsCounted));
        Assert.Equal(
            [
                "only the last 2 layers, because its node ran out of memory",
                "batches of at most 8 examples, because its node ran out of memory",
            ],
            result.Sites[5].Gave.Select(each => each.Description));
        Assert.Equal(2, result.Sites[6].RoundsMissed);
        string page = WebUtility.HtmlDecode(File.ReadAllText(result.SaveReport(PathOf("report"), Cancellation)));
        Assert.All(result.Sites.SelectMany(site => site.Gave), gave => Assert.Contains(gave.Description, page));
    }

    [Fact]
    public async Task The_untrained_layers_do_not_change()
    {
        Job job = Limited.With("training.automatic", false);
        async Task<float[][]> TrainAsync(int rounds)
        {
            RunResult result = await RunAsync(job with { Rounds = rounds }, DrawSites("layers"));
            using ThreeLayers net = result.Model.ToModule<ThreeLayers>();
            return [.. net.parameters().Select(tensor => tensor.data<float>().ToArray())];
        }

        (float[][] early, float[][] late) = (await TrainAsync(1), await TrainAsync(3));

        Assert.Equal([true, true, false, false, false, false], early.Zip(late, (one, other) => one.SequenceEqual(other)));
    }

    [Fact]
    public async Task The_built_in_loop_trains_the_later_layers_too()
    {
        RunResult result = await RunAsync(Mortality.WithNetwork<HeavyFirstLayer>() with { Rounds = 2 });

        Assert.All(result.Sites, site => Assert.Equal(
            (2, "only the last 2 layers, because its node ran out of memory"), (site.RoundsCounted, site.Gave[0].Description)));
    }

    [Fact]
    public async Task A_site_that_cannot_train_still_adds_its_class_sums()
    {
        Site Hold(string name, int own) => Site.From(name, Enumerable.Range(0, 200).Select(row =>
        {
            int kind = own * (row % 2);
            (double x, double y) = (5 + (kind % 2) + (0.3 * Math.Sin(row)), 5 + (kind / 2) + (0.3 * Math.Cos(3 * row)));
            return new { X = x, Y = y, Kind = Kinds[kind] };
        }).ToList());
        Job job = Job.Classify("Kind").WithNetwork<LimitedLoop>().With("aggregation.encryption", "auto")
            .With("data.schema.label", "Kind").With("data.schema.classes", Kinds)
            with { Rounds = 12, BatchSize = 16, LearningRate = 0.01 };

        RunResult result = await SimulateAsync(job, Hold("north", 1), Hold("south", 2), Hold("forward", 3));

        Assert.Equal("forward: class-sums memory", Summarise(result.Sites[2]));
        Assert.Equal(12, result.Sites[2].RoundsCounted + result.Sites[2].RoundsMissed);
    }

    [Fact]
    public async Task Three_masked_sites_go_on_without_the_one_that_cannot_train()
    {
        RunResult result = await SimulateAsync(DefaultMasks, DrawSites("north", "south", "forward"));

        Assert.Equal([(4, 0), (4, 0), (2, 2)], result.Sites.Select(site => (site.RoundsCounted, site.RoundsMissed)));
        Assert.Equal("forward: class-sums memory", Summarise(result.Sites[2]));
    }

    [Theory]
    [InlineData("own-sums", true)]
    [InlineData("expressions", false)]
    public async Task A_sole_site_with_all_layers_is_unmasked_only_with_its_permission(string permission, bool finishes)
    {
        Site[] sites = DrawSites("north", "layers");
        sites[0] = sites[0].With("node.policy.permissions", new[] { permission });

        Exception? error = await Record.ExceptionAsync(() => SimulateAsync(DefaultMasks, sites));

        Assert.Equal(finishes, error is null);
        Assert.True(finishes || error!.Message.Contains("permit own-sums", StringComparison.Ordinal), error?.Message);
    }

    [Fact]
    public async Task A_run_in_which_no_site_can_train_ends_with_the_cause()
    {
        var error = await Assert.ThrowsAsync<RunFailedException>(() => RunAsync(Limited, DrawSites("forward")));

        Assert.Contains("round 1 failed once; 1 of 1 nodes cannot train for lack of memory", error.Message);
    }

    [Fact]
    public async Task A_run_whose_masks_need_the_site_that_cannot_train_names_the_cause()
    {
        var error = await Assert.ThrowsAsync<RunFailedException>(
            () => SimulateAsync(Limited with { Masked = true }, DrawSites("north", "south", "forward")));

        Assert.Contains("1 of 3 nodes cannot train for lack of memory", error.Message);
    }

    [Fact]
    public async Task A_largest_batch_is_refused_by_name_if_the_loader_has_a_fixed_size()
    {
        Site[] sites = DrawSites("north", "south", "east");
        sites[2] = sites[2].With("trainer.batch-max", 8);

        RunResult result = await RunAsync(Job.Train<Reconstruct>() with { Rounds = 2, Masked = false }, sites);

        Assert.Equal([2, 2, 0], result.Sites.Select(site => site.RoundsCounted));
        Assert.Contains(Log.Warnings, line => line.Contains("trainer.batch-max = 8 has no effect", StringComparison.Ordinal));
    }

    private static Site[] DrawSites(params string[] names) =>
        [.. names.Select((name, seed) => Site.From(name, Patient.Draw(seed)))];

    private static string Summarise(SiteParticipation site) =>
        $"{site.Name}: {string.Join(", ", site.Gave.Select(each => $"{each.Kind} {each.Cause}".TrimEnd()))}";
}

public class ThreeLayers : Module<Tensor, Tensor>
{
    private readonly Module<Tensor, Tensor> _layers;

    public ThreeLayers(int features, int outputs)
        : base(nameof(ThreeLayers))
    {
        _layers = Sequential(Linear(features, 8), Tanh(), Linear(8, 8), Tanh(), Linear(8, outputs));
        RegisterComponents();
    }

    public bool TrainsFirstLayer => parameters().First().requires_grad;

    public override Tensor forward(Tensor input) => _layers.call(input);
}

public sealed class HeavyFirstLayer : Module<Tensor, Tensor>
{
    private readonly ThreeLayers _inner;

    public HeavyFirstLayer(int features, int outputs)
        : base(nameof(HeavyFirstLayer))
    {
        _inner = new ThreeLayers(features, outputs);
        RegisterComponents();
    }

    public override Tensor forward(Tensor input) =>
        training && is_grad_enabled() && _inner.TrainsFirstLayer ? throw new InsufficientMemoryException() : _inner.call(input);
}

/// <summary>A site's name says what it has the memory for.</summary>
public sealed class LimitedLoop : TorchTrainer<ThreeLayers>
{
    public override void Train(ThreeLayers module, SiteTask task)
    {
        bool fits = task.Site switch
        {
            "batches" => task.BatchSize <= 4,
            "layers" => !module.TrainsFirstLayer && task.BatchSize <= 8,
            _ => task.Site != "forward",
        };
        if (!fits)
        {
            throw new InsufficientMemoryException();
        }

        using var adam = optim.Adam(module.parameters(), task.LearningRate, weight_decay: 0.1);
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            adam.zero_grad();
            task.Backward(functional.cross_entropy(module.call(batch["data"]), batch["label"]));
            adam.step();
        }
    }

    public override void Evaluate(ThreeLayers module, SiteTask task)
    {
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            Tensor output = module.call(batch["data"]);
            task.Report("loss", functional.cross_entropy(output, batch["label"]));
            task.Report("accuracy", output.argmax(1).eq(batch["label"]).to_type(float32).mean());
        }
    }
}
