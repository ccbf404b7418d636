using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Native;
using Shared;
using Shared.Deep;
using TorchSharp;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace FedActors.Hosting.Tests.Library;

/// <summary>Four sites hold two of eight classes each, whose rows lie around their own centres.</summary>
[Collection(nameof(SharedGenerator))]
public sealed class LastLayerTests : LibraryTest
{
    private const int Sites = 4, Classes = 8, Inputs = 12, Hidden = 16;

    private static readonly Job Train = Job.Train<Loop<Plain>>() with { Rounds = 12 };
    private static readonly Job Descend = Job.Train<Loop<Descending>>();

    public LastLayerTests()
    {
        Installation.RequireLibtorch();
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
    }

    [Theory]
    [InlineData("auto", true)]
    [InlineData("none", true)]
    [InlineData("auto", false)]
    public async Task A_few_rounds_teach_every_class(string encryption, bool isSimulated)
    {
        Job job = Train.With("aggregation.encryption", encryption);

        RunResult result = await Create(isSimulated, Draw()).RunAsync(job, Cancellation);

        Assert.Equal([2, 7], ListFits(result).Take(2));
        Assert.Equal("site-0: counted in 12, missed 0; whole tasks", $"{result.Sites[0]}");
        Assert.InRange(FindWorstClass<Plain>(result), 0.85, 1);
    }

    [Theory]
    [InlineData("auto", true)]
    [InlineData("none", true)]
    [InlineData("auto", false)]
    public async Task Plain_gradient_descent_never_trains_from_a_fitted_layer(string encryption, bool isSimulated)
    {
        Job job = (Descend with { Rounds = 6 }).With("aggregation.encryption", encryption);

        RunResult result = await Create(isSimulated, Draw()).RunAsync(job, Cancellation);

        Assert.Equal([2, 5], ListFits(result));
        Assert.Equal([1, 4], from round in result.Rounds where round.Metrics.ContainsKey("train_steps") select round.Number);
        Assert.Equal(result.Round(2).ValidationLoss!.Value, result.Round(4).ValidationLoss!.Value, tolerance: 1e-3);
        Assert.All(result.Rounds, round => Assert.Null(round.ReturnedTo));
        Assert.InRange(FindWorstClass<Plain>(result), 0.85, 1);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(9)]
    public async Task Under_gradient_descent_a_newcomer_adds_its_classes_to_those_of_a_departed_site(int joins)
    {
        Site[] sites =
        [
            .. Draw((site, number) => number switch { 0 => site.DropsOut(6), 3 => site.Joins(joins), _ => site }),
            CreateSite(Sites, [2, 4], 50),
        ];

        RunResult result = await SimulateAsync(Descend with { Rounds = 20 }, sites);

        Assert.InRange(FindWorstClass<Plain>(result), 0.85, 1);
    }

    [Fact]
    public async Task Without_one_sites_consent_nothing_is_fitted()
    {
        Site[] sites = Draw((site, number) => number == 1 ? site.With("node.policy.permissions", Array.Empty<string>()) : site);

        RunResult result = await SimulateAsync(Train, sites);

        Assert.All(result.Rounds, round => Assert.Contains("train_steps", round.Metrics));
        Assert.Empty(ListFits(result));
    }

    [Theory]
    [InlineData(true, 0, 0.5)]
    [InlineData(false, 0.9, 1.2)]
    public async Task Without_a_fit_a_slow_holder_gets_whole_tasks_once_the_loss_stops_falling(
        bool consents, double least, double most)
    {
        Site Prepare(Site site, int number) => number switch
        {
            0 => site.SlowerBy(100),
            1 when !consents => site.With("node.policy.permissions", Array.Empty<string>()),
            _ => site,
        };

        // At this rate, the loss soon stops falling noticeably.
        Job job = Train with { Rounds = 40, LearningRate = 1e-7 };

        RunResult paced = await SimulateAsync(job, Draw(Prepare));
        RunResult waiting = await SimulateAsync(job.With("run.deadline", "1h"), Draw(Prepare));

        Assert.InRange(paced.Rounds[^1].Duration / waiting.Rounds[^1].Duration, least, most);
    }

    [Fact]
    public async Task Alike_sites_train_in_every_round_with_the_steps_of_pooled_training()
    {
        Site[] sites = [.. Enumerable.Range(0, Sites).Select(site => CreateSite(site, [.. Enumerable.Range(0, Classes)], 14))];

        RunResult result = await SimulateAsync(Train with { Rounds = 4 }, sites);

        Assert.Equal([10, 40, 40, 40], result.Rounds.Select(round => Math.Round(round.Metrics["train_steps"])));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(10)]
    public async Task A_newcomers_classes_need_one_sum(int round)
    {
        Site[] sites = Draw((site, number) => number == 3 ? site.Joins(round) : site);

        RunResult result = await SimulateAsync(Train with { Rounds = round + 1 }, sites);

        Assert.Equal(round, ListFits(result).Last());
        Assert.InRange(FindWorstClass<Plain>(result), 0.85, 1);
    }

    [Fact]
    public async Task A_fit_that_validates_worse_is_undone_and_not_repeated_soon()
    {
        RunResult result = await SimulateAsync(Train with { Rounds = 16 }, Draw());

        Assert.Equal([2, 7], ListFits(result));
        Assert.True(result.Round(8).ValidationLoss > 1.05 * result.Round(7).ValidationLoss);
        Assert.Equal(6, result.Round(9).ReturnedTo);
        Assert.EndsWith("back to the model of round 6", $"{result.Round(9)}");
    }

    [Theory]
    [InlineData("auto")]
    [InlineData("none")]
    public async Task A_departed_sites_classes_survive_and_a_later_newcomer_adds_its_own(string encryption)
    {
        Site[] sites =
        [
            .. Draw((site, number) => number switch { 0 => site.DropsOut(6), 3 => site.Joins(9), _ => site }),
            CreateSite(Sites, [2, 4], 50),
        ];

        RunResult result = await SimulateAsync((Train with { Rounds = 30 }).With("aggregation.encryption", encryption), sites);

        Round returned = Assert.Single(result.Rounds, round => round.ReturnedTo is not null);
        Assert.Equal([2, returned.Number + 1], ListFits(result));
        Assert.Equal((2, returned.Number + 1), (returned.ReturnedTo, result.ModelRound));
        Assert.InRange(FindWorstClass<Plain>(result), 0.85, 1);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(3, true)]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(3, false)]
    public async Task Dropouts_cost_no_class_and_rewind_nothing(int seed, bool isAdaptive)
    {
        Job job = ((isAdaptive ? Train : Descend) with { Rounds = 25, Seed = seed })
            .With("faults.vanish.probability", 0.3).With("faults.vanish.returns-after", "0s");

        RunResult result = await SimulateAsync(job, Draw());

        Assert.InRange(FindWorstClass<Plain>(result), 0.85, 1);
        Assert.All(result.Rounds, round => Assert.Null(round.ReturnedTo));
    }

    [Fact]
    public async Task A_slow_sites_late_updates_do_not_mix_with_sums()
    {
        Job job = Train.With("run.late", "carry").With("run.deadline-min", "1ms") with { Rounds = 20 };
        Site[] sites = [.. Draw(), CreateSite(Sites, [2, 4], 50).SlowerBy(60)];

        RunResult result = await SimulateAsync(job, sites);

        Round[] fits = [.. result.Rounds.Where(round => round.HasFittedLayer)];
        Assert.NotEmpty(fits);
        Assert.All(fits, round => Assert.Equal(round.Contributors.Distinct(), round.Contributors));
        Assert.InRange(FindWorstClass<Plain>(result), 0.85, 1);
    }

    [Fact]
    public async Task A_class_below_the_threshold_adds_nothing_to_the_sums()
    {
        async Task<float[]> FitAsync(int rowsOfRareClass)
        {
            int[] labels = [.. Enumerable.Repeat(6, 60), .. Enumerable.Repeat(7, rowsOfRareClass)];
            Site[] sites = [.. Draw()[..3], CreateSite(3, labels, 1)];
            RunResult result = await SimulateAsync(Train with { Rounds = 3 }, sites);
            using Plain network = result.Model.ToModule<Plain>();
            return [.. network.Head.weight[7].data<float>()];
        }

        Assert.All(await FitAsync(rowsOfRareClass: 4), weight => Assert.Equal(0, weight));
        Assert.Contains(await FitAsync(rowsOfRareClass: 5), weight => weight != 0);
    }

    [Fact]
    public async Task Large_features_are_scaled_and_then_fitted()
    {
        RunResult result = await SimulateAsync(Job.Train<Loop<Loud>>() with { Rounds = 5 }, Draw());

        Assert.Equal([3], ListFits(result));
        Assert.InRange(FindWorstClass<Loud>(result), 0.85, 1);
    }

    [Fact]
    public async Task A_layer_that_is_not_the_last_costs_one_round_and_is_left_alone()
    {
        RunResult result = await SimulateAsync(Job.Train<Loop<FrozenEnd>>() with { Rounds = 12 }, Draw());

        Assert.Empty(ListFits(result));
        Assert.Equal(2, Assert.Single(result.Rounds, round => !round.Metrics.ContainsKey("train_steps")).Number);
    }

    private static IEnumerable<int> ListFits(RunResult result) =>
        result.Rounds.Where(round => round.HasFittedLayer).Select(round => round.Number);

    private static Site[] Draw(Func<Site, int, Site>? script = null) =>
    [
        .. Enumerable.Range(0, Sites).Select(site => CreateSite(site, [2 * site, (2 * site) + 1], 50))
            .Select(script ?? ((site, _) => site)),
    ];

    private static Site CreateSite(int number, int[] classes, int rowsOfEach)
    {
        (Tensor inputs, Tensor targets) = DrawRows(number, classes, rowsOfEach);
        return Site.FromDataset(DeepTask.NameSite(number), utils.data.TensorDataset(inputs, targets));
    }

    private static (Tensor Inputs, Tensor Targets) DrawRows(int seed, int[] classes, int rowsOfEach)
    {
        var random = new Random(seed);
        DeepExample DrawRow(int label) =>
            new([.. Enumerable.Range(0, Inputs).Select(input => (input == label ? 1 : 0) + random.NextSingle())], [label]);
        return DeepExample.Stack([.. Enumerable.Repeat(classes, rowsOfEach).SelectMany(all => all).Select(DrawRow)]);
    }

    private static double FindWorstClass<TNetwork>(RunResult result)
        where TNetwork : DeepNetwork
    {
        using TNetwork network = result.Model.ToModule<TNetwork>();
        return Enumerable.Range(0, Classes).Min(label =>
            network.call(DrawRows(99, [label], 100).Inputs).argmax(1).eq(label).to_type(float32).mean().ToDouble());
    }

    private sealed class Loop<TNetwork> : DeepLoop<TNetwork>
        where TNetwork : DeepNetwork;

    /// <summary>It runs its layers by forward, which TorchSharp's hooks do not see.</summary>
    private class Plain : DeepNetwork
    {
        public Plain()
            : base(nameof(Plain))
        {
            register_module("body", Body);
            register_module("head", Head);
        }

        public Linear Body { get; } = nn.Linear(Inputs, Hidden);

        public Linear Head { get; } = nn.Linear(Hidden, Classes);

        public override Tensor forward(Tensor input) => Head.forward(Body.forward(input).tanh());
    }

    /// <summary>At this rate, training alone learns little in a test's rounds.</summary>
    private sealed class Descending : Plain
    {
        public override optim.Optimizer CreateOptimizer(double rate) => optim.SGD(parameters(), 0.001, momentum: 0.9);
    }

    private sealed class Loud : Plain
    {
        public override Tensor forward(Tensor input) => Head.forward(40 * Body.forward(input).tanh());
    }

    private sealed class FrozenEnd : Plain
    {
        private readonly Linear _end = nn.Linear(Classes, Classes);

        public FrozenEnd()
        {
            register_module("end", _end);
            _end.weight.requires_grad = _end.bias!.requires_grad = false;
        }

        public override Tensor forward(Tensor input) => _end.call(base.forward(input));
    }
}
