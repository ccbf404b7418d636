using System.Collections.Concurrent;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Native;
using FedActors.Torch.Training;
using TorchSharp;
using static TorchSharp.torch;
using Batch = System.Collections.Generic.Dictionary<string, TorchSharp.torch.Tensor>;

namespace FedActors.Hosting.Tests.Library;

/// <summary>A network that has memory for its training batch must also be able to score.</summary>
[Collection(nameof(SharedGenerator))]
public sealed class ScoringBatchTests : LibraryTest
{
    private static readonly ConcurrentQueue<long> Passes = [];
    private static readonly Job Short = Mortality with { Rounds = 2, Deadline = TimeSpan.FromHours(1) };

    public ScoringBatchTests()
    {
        Installation.RequireLibtorch();
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
        Passes.Clear();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(7)]
    public async Task No_probe_score_or_prediction_exceeds_the_batch_and_the_answers_are_those_of_one_pass(int size)
    {
        List<Patient> fresh = Patient.Draw(seed: 9);
        Job job = Short.WithNetwork<Watched>().With("training.steps-max", 5) with { BatchSize = size };

        RunResult result = await RunAsync(job);
        result.Model.Save(PathOf("model.safetensors"));
        FederatedModel loaded = FederatedModel.Load(PathOf("model.safetensors"));
        double[] found = [.. loaded.WithModule<Watched>().PredictAll(fresh).Select(row => row.Scores[0])];
        double[] own = [.. loaded.WithModule<Watched>((net, rows) => net.call(rows).softmax(1)).PredictAll(fresh)
            .Select(row => row.Scores[0])];

        Assert.Equal(size, Passes.Max());
        using Watched trained = loaded.ToModule<Watched>();
        Tensor all = tensor(fresh.SelectMany(row => loaded.Encode(row)).ToArray()).view(fresh.Count, -1);
        double[] expected = [.. trained.call(all).softmax(1).select(1, 0).to_type(float64).data<double>()];
        Assert.Equal(expected, found, (first, second) => Math.Abs(first - second) < 1e-6);
        Assert.Equal(expected, own, (first, second) => Math.Abs(first - second) < 1e-6);
        Assert.Contains("auc", result.Scores.Keys);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_batches_of_an_own_loader_limit_validation_scores_and_predictions(bool isSimulated)
    {
        RunResult result = await Create(isSimulated, Patient.DrawSites()).RunAsync(Short.WithNetwork<InFives>(), Cancellation);
        result.Model.WithModule<Watched>().PredictAll(Patient.Draw(seed: 9));

        Assert.Equal(5, Passes.Max());
        Assert.All(result.Rounds, round => Assert.NotNull(round.ValidationLoss));
    }

    [Fact]
    public async Task The_loss_of_masks_is_that_of_plain_TorchSharp_at_any_batch_size()
    {
        var test = new Masks(23);
        foreach (int size in (int[])[3, 16])
        {
            Job job = Job.Train<Pixels>() with { Rounds = 1, BatchSize = size };

            RunResult result = await RunAsync(job, Site.FromDataset("north", new Masks(16), test));

            using Pixels trained = result.Model.ToModule<Pixels>();
            double expected = nn.functional.cross_entropy(trained.call(test.Scans), test.Labels).ToDouble();
            Assert.Equal(expected, result.Scores["loss"].Value, tolerance: 1e-6);
        }
    }

    [Fact]
    public async Task A_loop_that_reports_the_loss_of_masks_gets_no_second_pass()
    {
        var test = new Masks(40);
        Job job = Job.Train<Segment>().With("training.automatic", false) with { Rounds = 1, BatchSize = 4 };

        await RunAsync(job, Site.FromDataset("north", new Masks(16), test));

        // Only the first batch is read again, to find out whether the outputs give any further score.
        Assert.InRange(test.Reads[^1], 1, 9);
        Assert.Equal(test.Reads[^1], test.Reads[4]);
        Assert.Equal(2 * test.Reads[^1], test.Reads[0]);
        Assert.Equal(test.Reads[^1], Segment.Evaluations);
    }

    [Fact]
    public void The_tensors_of_any_usual_batch_are_moved_and_the_loader_keeps_its_own()
    {
        Tensor here = ones(2);
        var named = new Batch { ["data"] = here };
        var nested = (Inputs: new List<Tensor> { here }, Names: new List<string> { "a" }, More: new Pair([here], named));

        var moved = BatchMove.ToDevice(nested, META);

        Tensor[] found =
        [
            moved.Inputs[0], moved.More.Views[0], moved.More.Named["data"], BatchMove.ToDevice(here, META),
            BatchMove.ToDevice<IList<Tensor>>([here], META)[0], BatchMove.ToDevice(Tuple.Create(here, 1), META).Item1,
            BatchMove.ToDevice(new List<Batch> { named }, META)[0]["data"],
            BatchMove.ToDevice(new Dictionary<int, Tensor[]> { [3] = [here] }, META)[3][0],
        ];
        Assert.All(found, tensor => Assert.Equal(META.type, tensor.device_type));
        Assert.All([nested.Inputs[0], nested.More.Views[0], named["data"]], tensor => Assert.Same(here, tensor));
        Assert.Same(named, BatchMove.ToDevice(named, CPU));
        Assert.Contains(
            "task.Device", Assert.Throws<ShareableException>(() => BatchMove.ToDevice(new Queue<Tensor>([here]), META)).Message);
    }

    public sealed class Watched : nn.Module<Tensor, Tensor>
    {
        private readonly nn.Module<Tensor, Tensor> _layer;

        public Watched(int features, int outputs)
            : base(nameof(Watched))
        {
            _layer = nn.Linear(features, outputs);
            RegisterComponents();
        }

        public override Tensor forward(Tensor input)
        {
            Passes.Enqueue(input.shape[0]);
            return _layer.call(input);
        }
    }

    public sealed class Pixels : nn.Module<Tensor, Tensor>
    {
        private readonly nn.Module<Tensor, Tensor> _layer = nn.Conv2d(1, 2, 1);

        public Pixels()
            : base(nameof(Pixels)) => RegisterComponents();

        public override Tensor forward(Tensor input) => _layer.call(input);
    }

    private sealed record Pair(Tensor[] Views, Batch Named);

    private sealed class InFives : TorchTrainer<Watched>
    {
        public override void Train(Watched module, SiteTask task)
        {
            using var sgd = optim.SGD(module.parameters(), task.LearningRate);
            using var loader = utils.data.DataLoader(task.Data, 5, shuffle: true, task.Device, task.Seed);
            foreach (Batch batch in task.Batches(loader))
            {
                sgd.zero_grad();
                task.Backward(nn.functional.cross_entropy(module.call(batch["data"]), batch["label"]));
                sgd.step();
            }
        }

        public override void Evaluate(Watched module, SiteTask task)
        {
            foreach (Batch batch in task.Batches())
            {
                task.Report("loss", nn.functional.cross_entropy(module.call(batch["data"]), batch["label"]));
            }
        }
    }

    private sealed class Segment : TorchTrainer<Pixels>
    {
        public static int Evaluations { get; private set; }

        public override void Train(Pixels module, SiteTask task) => Loop(module, task, task.Backward);

        public override void Evaluate(Pixels module, SiteTask task)
        {
            Evaluations += task.Data.Count == 40 ? 1 : 0;
            Loop(module, task, loss => task.Report("loss", loss));
        }

        private static void Loop(Pixels module, SiteTask task, Action<Tensor> use)
        {
            foreach (Batch batch in task.Batches())
            {
                use(nn.functional.cross_entropy(module.call(batch["data"]), batch["label"]));
            }
        }
    }

    private sealed class Masks(int count) : utils.data.Dataset
    {
        public Tensor Scans { get; } = arange(count * 16, float32).sin().view(count, 1, 4, 4);

        public Tensor Labels => Scans.gt(0).squeeze(1).to_type(int64);

        public int[] Reads { get; } = new int[count];

        public override long Count => count;

        public override Batch GetTensor(long index)
        {
            Reads[index]++;
            return new() { ["data"] = Scans[index], ["label"] = Labels[index] };
        }
    }
}
