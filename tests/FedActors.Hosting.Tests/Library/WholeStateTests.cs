using System.Collections.Concurrent;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Native;
using Shared;
using TorchSharp;
using TorchSharp.Modules;
using static TorchSharp.torch;
using Layer = TorchSharp.torch.nn.Module<TorchSharp.torch.Tensor, TorchSharp.torch.Tensor>;

namespace FedActors.Hosting.Tests.Library;

[Collection(nameof(SharedGenerator))]
public sealed class WholeStateTests : LibraryTest
{
    private static readonly string[] Names = ["north", "south"];

    public WholeStateTests()
    {
        Installation.RequireLibtorch();
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_file_has_the_integers_that_all_sites_set_and_gives_the_runs_score_when_loaded_strictly(bool isSimulated)
    {
        RunResult result = await Create(isSimulated, DrawSites()).RunAsync(Train<Calibrate>(), Cancellation);

        using var plain = new Calibrated();
        plain.load_state_dict(Read(result), strict: true);
        Assert.True(plain.get_buffer("isSet")!.item<bool>());
        Assert.Equal([-3, 70_000], plain.get_buffer("levels")!.data<long>());
        (Tensor rows, Tensor labels) = DrawRows(seed: 9);
        double loss = nn.functional.cross_entropy(plain.call(rows), labels).item<float>();
        Assert.Equal(loss, result.Round(result.ModelRound!.Value).Metrics["loss"], 1e-5);
        Assert.Empty(Log.Warnings);
    }

    [Fact]
    public async Task Sites_that_disagree_train_with_their_own_integers_and_the_file_has_the_rounded_mean()
    {
        RunResult result = await RunAsync(Train<Disagree>(), DrawSites());

        Assert.Equal([("north", 10), ("south", 21)], Disagree.Seen.Distinct().Order());
        Assert.Equal([16, 16], Read(result)["levels"].data<long>());
        Assert.Contains(Log.Warnings, line => line.Contains("The sites do not agree on levels", StringComparison.Ordinal));
        Assert.Contains(Log.Warnings, line => line.Contains("the model is incomplete", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Noise_leaves_integers_alone_and_their_changes_stay_at_the_sites()
    {
        Job job = Train<Calibrate>().With("privacy.mechanism", "central").With("privacy.noise-multiplier", 20)
            .With("privacy.clip-norm", 1).With("privacy.epsilon", 1000).With("privacy.population-size", 2);

        RunResult result = await RunAsync(job, DrawSites());

        Assert.Equal([1, 2], Read(result)["levels"].data<long>());
        Assert.Contains(Log.Warnings, line => line.Contains("isSet changes in training but is not", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_field_that_training_changes_and_the_outputs_depend_on_ends_the_run_by_name()
    {
        var error = await Assert.ThrowsAsync<RunFailedException>(() => RunAsync(Train<Sharpened>(), DrawSites()));

        Assert.Contains("no file holds _steps", error.Message);
    }

    [Fact]
    public async Task A_random_layer_that_is_not_registered_ends_the_run_by_name()
    {
        var error = await Assert.ThrowsAsync<RunFailedException>(() => RunAsync(Train<Projected>(), DrawSites()));

        Assert.Contains("no file holds _projections", error.Message);
    }

    [Fact]
    public async Task A_field_that_changes_no_output_is_no_obstacle() =>
        Assert.Equal(3, (await RunAsync(Train<Counting>(), DrawSites())).Rounds.Count);

    private static Job Train<TNetwork>() =>
        Job.Train<TNetwork>() with { Rounds = 3, LearningRate = 0.1, Deadline = TimeSpan.FromHours(1) };

    private static (Tensor Rows, Tensor Labels) DrawRows(long seed)
    {
        manual_seed(seed);
        Tensor rows = randn(40, 2);
        return (rows, (rows.sum(1) > 0).to(int64));
    }

    private static Site[] DrawSites()
    {
        (Tensor rows, Tensor labels) = DrawRows(seed: 1);
        (Tensor tests, Tensor answers) = DrawRows(seed: 9);
        return Array.ConvertAll(Names, name =>
            Site.FromDataset(name, utils.data.TensorDataset(rows, labels), utils.data.TensorDataset(tests, answers)));
    }

    private Dictionary<string, Tensor> Read(RunResult result)
    {
        result.Model.Save(PathOf("model.safetensors"));
        return PlainSafetensors.Read(PathOf("model.safetensors"));
    }

    public class Calibrated : Layer
    {
        private readonly Linear first = nn.Linear(2, 2), second = nn.Linear(2, 2);

        public Calibrated()
            : base(nameof(Calibrated))
        {
            second.weight = first.weight;
            RegisterComponents();
            register_buffer("isSet", tensor(false));
            register_buffer("levels", tensor([1L, 2L]));
            register_buffer("none", zeros(0));
        }

        public override Tensor forward(Tensor input) =>
            second.call(first.call(input + get_buffer("isSet")! + get_buffer("levels")![0]).tanh());
    }

    public sealed class Sharpened : Calibrated
    {
        private int _steps;

        public override Tensor forward(Tensor input) => base.forward(input) * (1 + (training ? ++_steps : _steps));
    }

    public sealed class Counting : Calibrated
    {
        public int Calls { get; private set; }

        public override Tensor forward(Tensor input)
        {
            Calls++;
            return base.forward(input);
        }
    }

    public sealed class Projected : Calibrated
    {
        private readonly List<Linear> _projections = [nn.Linear(2, 2)];

        public override Tensor forward(Tensor input) => base.forward(_projections[0].call(input));
    }

    private sealed class Calibrate : TuningLoop<Calibrated>
    {
        protected override void Prepare(Calibrated module, SiteTask task)
        {
            module.get_buffer("isSet")!.fill_(true);
            module.get_buffer("levels")!.copy_(tensor([-3L, 70_000L]));
        }
    }

    private sealed class Disagree : TuningLoop<Calibrated>
    {
        public static ConcurrentBag<(string Site, long Level)> Seen { get; } = [];

        protected override void Prepare(Calibrated module, SiteTask task)
        {
            Tensor levels = module.get_buffer("levels")!;
            if (task.Round == 1)
            {
                levels.fill_(task.Site == "north" ? 10 : 21);
            }

            Seen.Add((task.Site, levels[0].item<long>()));
        }
    }
}
