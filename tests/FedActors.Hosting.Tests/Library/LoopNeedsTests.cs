using System.Collections.Concurrent;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Native;
using TorchSharp.Modules;
using static TorchSharp.torch;
using Batch = System.Collections.Generic.Dictionary<string, TorchSharp.torch.Tensor>;

namespace FedActors.Hosting.Tests.Library;

/// <summary>What a user's loop needs beyond its batches: progress, a site's state, and messages for its mistakes.</summary>
[Collection(nameof(SharedGenerator))]
public sealed class LoopNeedsTests : LibraryTest
{
    private static readonly ConcurrentQueue<(string Site, int Round, long Expected, long Found)> Seen = [];
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    public LoopNeedsTests()
    {
        Installation.RequireLibtorch();
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
        Seen.Clear();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_site_finds_what_it_saved_in_its_last_counted_task(bool isSimulated)
    {
        Site[] sites = [.. Patient.Hospitals.Select((name, seed) => Site.FromDataset(name, new Points(seed, 40 + seed)))];
        Job job = Job.Train<Remembering>().With("training.automatic", false) with { Rounds = 8, SitesPerRound = 2 };

        RunResult result = await Create(isSimulated, sites).RunAsync(job with { Deadline = Long }, Cancellation);

        Assert.Equal(16, Seen.Count);
        Assert.All(Seen, task => Assert.Equal(
            task.Expected * result.Rounds.Count(round => round.Number < task.Round && round.Contributors.Contains(task.Site)),
            task.Found));
    }

    [Fact]
    public async Task A_task_whose_update_is_not_counted_leaves_no_state()
    {
        Site[] sites = [.. Patient.Hospitals.Select((name, seed) => Site.FromDataset(name, new Points(seed, 40 + seed)))];
        Job job = Job.Train<DivergingOnce>().With("training.automatic", false) with { Rounds = 4, Deadline = Long };

        RunResult result = await SimulateAsync(job, sites);

        Assert.DoesNotContain("north", result.Round(2).Contributors);
        Assert.Equal([(1, 0L), (2, 40L), (3, 40L), (4, 80L)],
            Seen.Where(task => task.Site == "north").Select(task => (task.Round, task.Found)));
    }

    [Theory]
    [InlineData("adam")]
    [InlineData("sgd")]
    public async Task A_restored_optimizer_continues_as_if_the_rounds_were_one_task(string optimizer)
    {
        Job job = Job.Train<Continuing>().With("training.automatic", false).With("model.settings.optimizer", optimizer)
            with { LearningRate = 0.1, BatchSize = 20, Deadline = Long };
        async Task<float[]> TrainAsync(int rounds, int epochs)
        {
            RunResult result = await RunAsync(
                job.With("training.epochs", epochs) with { Rounds = rounds }, Site.FromDataset("north", new Points(0, 20)));
            using Chosen trained = result.Model.ToModule<Chosen>();
            return [.. trained.parameters().SelectMany(parameter => parameter.data<float>())];
        }

        Assert.Equal(await TrainAsync(1, 6), await TrainAsync(3, 2), (whole, parts) => Math.Abs(whole - parts) < 1e-5);
    }

    [Theory]
    [InlineData("training.epochs", 3)]
    [InlineData("training.steps-max", 4)]
    [InlineData("training.automatic", true)]
    public async Task A_scheduler_can_know_the_steps_of_each_loop_and_the_last_round(string setting, object value)
    {
        Job job = Job.Train<Counting>().With(setting, value) with { Rounds = 3, BatchSize = 7, Deadline = Long };

        RunResult result = await RunAsync(job, Site.FromDataset("north", new Points(0, 60), new Points(1, 23)));

        Assert.Equal(3, result.Round(1).Metrics["train_last"]);
        Assert.Contains(Seen, loop => loop.Round == 0);
        Assert.Contains(Seen, loop => loop.Round == 3);
        Assert.All(Seen, loop => Assert.Equal(loop.Found, loop.Expected));
    }

    [Fact]
    public async Task Each_mistake_with_a_disposed_tensor_gets_its_fix()
    {
        Assert.Contains("loss.item<float>()", await FailAsync<RunningTotal>(new Points(0, 40)));
        Assert.Matches(@"KeptInField\._first .* task\.State", await FailAsync<KeptInField>(new Points(0, 40)));
        Assert.Matches(@"LazyMask\._mask .* DetachFromDisposeScope", await FailAsync<LazyMask>(new Points(0, 40)));
        Assert.Matches(@"Caching\.GetTensor .* DetachFromDisposeScope", await FailAsync<Line>(new Caching(detaches: false)));
        Assert.Matches(@"Caching\.GetTensor .* DetachFromDisposeScope", await FailAsync<Counting>(new Caching(detaches: false)));

        Site mended = Site.FromDataset("north", new Caching(detaches: true));
        Assert.Equal(2, (await RunAsync(Job.Train<MovesTotal>() with { Rounds = 2 }, mended)).Rounds.Count);
    }

    [Fact]
    public async Task Unequal_sequences_train_and_validate_with_a_collate_function_which_the_message_asks_for()
    {
        Site[] sites = [.. Enumerable.Range(0, 2).Select(
            site => Site.FromDataset($"s{site}", new Sequences(site, 70), new Sequences(site + 9, 30)))];

        RunResult result = await RunAsync(Job.Train<Padding>() with { Rounds = 6, BatchSize = 8, LearningRate = 0.05 }, sites);

        Assert.InRange(result.Rounds[^1].ValidationLoss!.Value, 0, result.Round(1).ValidationLoss!.Value / 2);
        Assert.InRange(result.Scores["accuracy"].Value, 0.9, 1);
        Assert.Empty(Log.Warnings);
        Assert.Contains("collate function", await FailAsync<Unpadded>(new Sequences(0, 70)));
    }

    private static Tensor Loss(nn.Module<Tensor, Tensor> net, Batch batch) =>
        nn.functional.cross_entropy(net.call(batch["data"]), batch["label"]);

    private async Task<string> FailAsync<TNetwork>(utils.data.Dataset examples) =>
        (await Assert.ThrowsAsync<RunFailedException>(
            () => RunAsync(Job.Train<TNetwork>() with { Rounds = 2 }, Site.FromDataset("north", examples)))).Message;

    public sealed class Chosen : nn.Module<Tensor, Tensor>
    {
        private readonly nn.Module<Tensor, Tensor> _layer = nn.Linear(2, 2);

        public Chosen(Torch.Custom.NetworkContext context)
            : base(nameof(Chosen))
        {
            IsAdam = context.Setting<string>("optimizer") == "adam";
            RegisterComponents();
        }

        public bool IsAdam { get; }

        public override Tensor forward(Tensor input) => _layer.call(input);
    }

    public sealed class LazyMask : nn.Module<Tensor, Tensor>
    {
        private readonly nn.Module<Tensor, Tensor> _layer = nn.Linear(2, 2);
        private Tensor? _mask;

        public LazyMask()
            : base(nameof(LazyMask)) => RegisterComponents();

        public override Tensor forward(Tensor input) => _layer.call(input * (_mask ??= ones(2)));
    }

    /// <summary>Classifies a sequence by the state at its last step.</summary>
    public sealed class Reader : nn.Module<Tensor, Tensor, Tensor>
    {
        private readonly GRU _steps = nn.GRU(1, 4, batchFirst: true);
        private readonly Linear _head = nn.Linear(4, 2);

        public Reader()
            : base(nameof(Reader)) => RegisterComponents();

        public override Tensor forward(Tensor input1, Tensor input2) =>
            _head.call(_steps.call(input1).Item1[arange(input2.shape[0]), input2 - 1]);
    }

    private abstract class Scored<TModule> : TorchTrainer<TModule>
        where TModule : nn.Module<Tensor, Tensor>
    {
        public override void Evaluate(TModule module, SiteTask task)
        {
            foreach (Batch batch in task.Batches())
            {
                task.Report("loss", Loss(module, batch));
            }
        }
    }

    private class Remembering : Scored<Line>
    {
        public override void Train(Line module, SiteTask task)
        {
            Tensor rows = task.State.Find("rows") ?? zeros(1, int64);
            Seen.Enqueue((task.Site, task.Round, task.Data.Count, rows.item<long>()));
            foreach (Batch batch in task.Batches())
            {
                task.Backward(Loss(module, batch));
                task.State.Save("rows", rows + task.Data.Count);
            }

            // A masked run ends if its model stays the same.
            using IDisposable untracked = no_grad();
            module.parameters().First().add_(0.01);
        }
    }

    private sealed class DivergingOnce : Remembering
    {
        public override void Train(Line module, SiteTask task)
        {
            base.Train(module, task);
            if (task is { Site: "north", Round: 2 })
            {
                using IDisposable untracked = no_grad();
                module.parameters().First().fill_(float.NaN);
            }
        }
    }

    private sealed class Continuing : Scored<Chosen>
    {
        public override void Train(Chosen module, SiteTask task)
        {
            using optim.Optimizer optimizer = module.IsAdam
                ? optim.Adam(module.parameters(), task.LearningRate)
                : optim.SGD(module.parameters(), task.LearningRate, momentum: 0.9);
            Assert.Equal(task.Round > 1, task.State.Restore(optimizer));
            foreach (Batch batch in task.Batches())
            {
                optimizer.zero_grad();
                task.Backward(Loss(module, batch));
                optimizer.step();
            }

            task.State.Save(optimizer);
        }
    }

    private sealed class Counting : TorchTrainer<Line>
    {
        public override void Train(Line module, SiteTask task)
        {
            using var loader = utils.data.DataLoader(task.Data, 9);
            bool hasLoader = task.Round == 2;
            task.Report("last", task.RoundsMax);
            int expected = hasLoader ? task.CountSteps(loader.Count) : task.Steps;
            Loop(module, task, hasLoader ? task.Batches(loader) : task.Batches(), expected);
        }

        public override void Evaluate(Line module, SiteTask task) => Loop(module, task, task.Batches(), task.Steps);

        private static void Loop(Line module, SiteTask task, IEnumerable<Batch> batches, int expected)
        {
            int steps = 0;
            foreach (Batch batch in batches)
            {
                task.Report("loss", Loss(module, batch));
                steps++;
            }

            Seen.Enqueue((task.Site, task.Round, expected, steps));
        }
    }

    private sealed class RunningTotal : Scored<Line>
    {
        public override void Train(Line module, SiteTask task)
        {
            Tensor total = zeros(1);
            foreach (Batch batch in task.Batches())
            {
                total += Loss(module, batch);
            }

            task.Report("total", total);
        }
    }

    private sealed class MovesTotal : Scored<Line>
    {
        public override void Train(Line module, SiteTask task)
        {
            Tensor total = zeros(1);
            foreach (Batch batch in task.Batches())
            {
                total = (total + Loss(module, batch)).MoveToOuterDisposeScope();
            }

            task.Report("total", total);
        }
    }

    private sealed class KeptInField : Scored<Line>
    {
        private Tensor? _first;

        public override void Train(Line module, SiteTask task)
        {
            _first ??= module.parameters().First().detach().clone();
            foreach (Batch batch in task.Batches())
            {
                task.Backward(Loss(module, batch) + (module.parameters().First() - _first).square().sum());
            }
        }
    }

    private sealed class Caching(bool detaches) : utils.data.Dataset
    {
        private readonly ConcurrentDictionary<long, Tensor> _read = [];

        public override long Count => 40;

        public override Batch GetTensor(long index) => new()
        {
            ["data"] = _read.GetOrAdd(index, _ => detaches ? ones(2).DetachFromDisposeScope() : ones(2)),
            ["label"] = tensor(index % 2),
        };
    }

    /// <summary>The class of a sequence is the sign of its last value.</summary>
    private sealed class Sequences(int seed, int count) : utils.data.Dataset
    {
        public override long Count => count;

        public override Batch GetTensor(long index)
        {
            var random = new Random((seed * count) + (int)index);
            float[] steps = [.. Enumerable.Range(0, 2 + (int)(index % 5)).Select(_ => random.NextSingle() < 0.5 ? -1f : 1f)];
            return new() { ["data"] = tensor(steps).unsqueeze(1), ["label"] = tensor(steps[^1] > 0 ? 1L : 0L) };
        }
    }

    private class Padding : TorchTrainer<Reader>
    {
        public override void Train(Reader module, SiteTask task)
        {
            using var adam = optim.Adam(module.parameters(), task.LearningRate);
            using var loader = CreateLoader(task, shuffle: true);
            foreach ((Tensor steps, Tensor lengths, Tensor labels) in task.Batches(loader))
            {
                adam.zero_grad();
                task.Backward(nn.functional.cross_entropy(module.call(steps, lengths), labels));
                adam.step();
            }
        }

        public override void Evaluate(Reader module, SiteTask task)
        {
            using var loader = CreateLoader(task, shuffle: false);
            foreach ((Tensor steps, Tensor lengths, Tensor labels) in task.Batches(loader))
            {
                Tensor output = module.call(steps, lengths);
                task.Report("loss", nn.functional.cross_entropy(output, labels));
                task.Report("accuracy", output.argmax(1).eq(labels).to_type(float32).mean());
            }
        }

        private static DataLoader<Batch, (Tensor, Tensor, Tensor)> CreateLoader(SiteTask task, bool shuffle) =>
            new(task.Data, task.BatchSize, Pad, shuffle, seed: task.Seed);

        private static (Tensor, Tensor, Tensor) Pad(IEnumerable<Batch> items, Device device) => (
            nn.utils.rnn.pad_sequence(items.Select(item => item["data"]), batch_first: true),
            tensor(items.Select(item => item["data"].shape[0]).ToArray()),
            stack(items.Select(item => item["label"])));
    }

    private sealed class Unpadded : Padding
    {
        public override void Train(Reader module, SiteTask task) => Assert.NotEmpty(task.Batches());
    }
}
