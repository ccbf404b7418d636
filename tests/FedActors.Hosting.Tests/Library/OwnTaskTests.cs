using System.Collections.Concurrent;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Native;
using static TorchSharp.torch;
using Batch = System.Collections.Generic.Dictionary<string, TorchSharp.torch.Tensor>;

namespace FedActors.Hosting.Tests.Library;

/// <summary>What a user's loop gets from automatic training: its rows, the length of its tasks, and its scores.</summary>
public sealed class OwnTaskTests : LibraryTest
{
    private const int Rows = 84;

    private static readonly ConcurrentQueue<(string Site, int Round, long[] Rows)> Loops = new();
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    public OwnTaskTests()
    {
        Installation.RequireLibtorch();
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
        Loops.Clear();
    }

    private static Job InPairs => Job.Train<ThreeLoops>().With("training.batch-size", 2);

    [Fact]
    public async Task A_dataset_is_validated_on_rows_that_no_loop_gets_and_each_loop_has_a_new_order()
    {
        RunResult result = await RunAsync(Job.Train<ThreeLoops>() with { Rounds = 2, Deadline = Long }, CreateSites(70, 2, 2));

        ILookup<bool, long[]> loops = Loops.Where(loop => loop.Site == "s0").ToLookup(loop => loop.Round > 0, loop => loop.Rows);
        long[] heldOut = loops[false].First();
        Assert.Equal(10, heldOut.Length);
        Assert.All(loops[true], rows => Assert.Equal(Enumerable.Sequence(0L, 69, 1), rows.Distinct().Concat(heldOut).Order()));

        // From round 2, two alike sites train two epochs, each of which has every row once.
        Assert.All(loops[true].SelectMany(rows => rows.Chunk(60)), epoch => Assert.Distinct(epoch));
        Assert.Equal([60, 60, 60, 120, 120, 120], loops[true].Select(rows => rows.Length));
        Assert.Equal(6, loops[true].DistinctBy(rows => string.Join(' ', rows)).Count());
        Assert.All(result.Rounds, round => Assert.NotNull(round.ValidationLoss));
    }

    [Theory]
    [InlineData(2, "seed", 1, 3 * 72)]
    [InlineData(1, "seed", 1, 3 * 64)]
    [InlineData(1, "training.epochs", 1, 3 * 72)]
    [InlineData(1, "training.steps-max", 40, 80)]
    public async Task Unlike_sites_get_shorter_loops_unless_their_length_is_stated(int classes, string name, int value, int rows)
    {
        Job job = InPairs.With(name, value) with { Rounds = 4, Deadline = Long };

        await RunAsync(job, CreateSites(Rows, 2, classes));

        Assert.Equal(rows, Loops.Where(loop => loop is { Site: "s0", Round: 1 }).Sum(loop => loop.Rows.Length));
    }

    [Fact]
    public async Task A_straggler_with_its_own_epochs_counts_in_every_round_and_no_epoch_is_empty()
    {
        Site[] sites = CreateSites(Rows, 2, 2, 2);

        RunResult result = await SimulateAsync(InPairs with { Rounds = 5 }, [sites[0].SlowerBy(20), .. sites[1..]]);

        Assert.All(result.Rounds, round => Assert.Contains("s0", round.Contributors));
        Assert.InRange(result.Sites[0].TaskShare!.Value, 0.01, 0.7);
        Assert.All(Loops, loop => Assert.NotEmpty(loop.Rows));
    }

    [Fact]
    public async Task A_metric_of_time_major_batches_is_the_mean_over_the_rows()
    {
        RunResult result = await RunAsync(Job.Train<Padded>() with { Rounds = 1 }, CreateSites(30, 2, 2));

        Assert.All(["pair", "steps", "prepared"], name => Assert.Equal(9.5, result.Scores[name].Value, tolerance: 1e-4));
    }

    [Fact]
    public async Task An_evaluation_that_fails_on_training_items_leaves_the_run_without_validation()
    {
        RunResult result = await RunAsync(Job.Train<OnlyForTestItems>() with { Rounds = 2 }, CreateSites(70, 2, 2));

        Assert.Equal([null, null], result.Rounds.Select(round => round.ValidationLoss));
        Assert.Equal(7, result.Scores["loss"].Value);
        Assert.Single(Log.Warnings, line => line.Contains("These are no test items", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Each_loop_of_a_manual_run_starts_again_and_gets_a_batch()
    {
        Job job = InPairs.With("training.automatic", false).With("training.steps-max", 3) with { Rounds = 1, Deadline = Long };

        await RunAsync(job, CreateSites(Rows, 2, 2));

        long[][] loops = [.. Loops.Where(loop => loop is { Site: "s0", Round: 1 }).Select(loop => loop.Rows)];
        Assert.Equal([loops[0][..6], loops[0][..2], loops[0][..2]], loops);
    }

    [Fact]
    public async Task An_own_metric_is_added_to_the_built_in_scores()
    {
        Job job = Mortality.With("training.epochs", 1) with { Rounds = 2, Deadline = Long };

        RunResult plain = await RunAsync(job.WithNetwork<PlainSgd>()), own = await RunAsync(job.WithNetwork<Extra>());

        Assert.Equal(7, own.Scores["extra"].Value);
        Assert.All(["accuracy", "auc", "loss"], name => Assert.Equal(plain.Scores[name].Value, own.Scores[name].Value));
    }

    private static Site[] CreateSites(int rows, params int[] classes) =>
        [.. classes.Select((count, site) => Site.FromDataset($"s{site}", new Numbered(rows, count), new Numbered(20, count)))];

    private sealed class Numbered(int rows, int classes) : utils.data.Dataset
    {
        public override long Count => rows;

        public override Batch GetTensor(long index) =>
            new() { ["data"] = tensor([index % classes, 1f]), ["label"] = tensor(index % classes), ["row"] = tensor(index) };
    }

    private class ThreeLoops : TorchTrainer<Line>
    {
        public override void Train(Line module, SiteTask task)
        {
            using var sgd = optim.SGD(module.parameters(), task.LearningRate);
            for (int epoch = 0; epoch < 3; epoch++)
            {
                sgd.zero_grad();
                Loop(module, task, task.Backward);
                sgd.step();
            }
        }

        public override void Evaluate(Line module, SiteTask task) => Loop(module, task, loss => task.Report("loss", loss));

        private static void Loop(Line module, SiteTask task, Action<Tensor> use)
        {
            List<long> rows = [];
            foreach (Batch batch in task.Batches())
            {
                use(nn.functional.cross_entropy(module.call(batch["data"]), batch["label"]));
                rows.AddRange(batch["row"].data<long>());
            }

            Loops.Enqueue((task.Site, task.Round, [.. rows]));
        }
    }

    /// <summary>Each row is a series that repeats its number, and later rows are longer.</summary>
    private sealed class Padded : ThreeLoops
    {
        public override void Evaluate(Line module, SiteTask task)
        {
            IEnumerable<Tensor> padded = Enumerable.Range(0, (int)task.Data.Count).Chunk(8).Select(rows =>
                nn.utils.rnn.pad_sequence([.. rows.Select(row => ones(2 + row) * task.Data.GetTensor(row)["row"])]));
            Report("pair", padded.Select(steps => (steps, steps[0])).ToList(), batch => batch.Item2);
            Report("steps", padded, steps => steps[0]);
            Report("prepared", padded.ToList(), steps => steps[0]);

            void Report<TBatch>(string name, IEnumerable<TBatch> loader, Func<TBatch, Tensor> readNumbers)
            {
                foreach (TBatch batch in task.Batches(loader))
                {
                    task.Report(name, readNumbers(batch).mean());
                }
            }
        }
    }

    private sealed class OnlyForTestItems : ThreeLoops
    {
        public override void Evaluate(Line module, SiteTask task) =>
            task.Report("loss", task.Data.Count == 20 ? 7 : throw new InvalidOperationException("These are no test items."));
    }

    private sealed class Extra : TorchTrainer<SmallNetwork>
    {
        public override void Train(SmallNetwork module, SiteTask task) => new PlainSgd().Train(module, task);

        public override void Evaluate(SmallNetwork module, SiteTask task) => task.Report("extra", 7);
    }
}
