using FedActors.Bench.Harness;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Native;
using Microsoft.Extensions.Logging.Abstractions;
using static TorchSharp.torch;

namespace FedActors.Bench.Library;

/// <summary>The manual's loop at sites with different classes, and at one site with all their rows.</summary>
internal static class UnlikeLoopBench
{
    private const int Classes = 5, FreshPerRow = 10;

    private static readonly Fleet[] Fleets =
    [
        new("one of four sites has a class", [(200, [0, 1, 2, 3]), (200, [0, 1, 2, 3]), (200, [0, 1, 2, 3]), (200, [0, 1, 4])]),
        new("sites of 400, 200 and 100 rows", [(400, [0, 1]), (200, [1, 2, 3]), (100, [0, 4])]),
    ];

    /// <summary>The method was chosen on other data, with the random seeds 101 and 102.</summary>
    public static void Run(BenchReport report)
    {
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
        Job job = Job.Classify(nameof(Part.Kind)) with { Rounds = 25, Deadline = TimeSpan.FromHours(1) };
        (string Name, Job Job)[] loops = [("Adam", job.WithNetwork<AdamLoop>()), ("SGD", job.WithNetwork<SgdLoop>())];
        foreach (Fleet fleet in Fleets)
        {
            foreach ((string name, Job loop) in loops)
            {
                var draws = Enumerable.Range(1, report.IsQuick ? 1 : 3).Select(seed => Compare(fleet, loop, seed)).ToArray();
                string what = $"{fleet.Name}, {name}";
                report.Peer($"{what}: pooled accuracy", draws.Average(draw => draw.Pooled.Accuracy), "%");
                report.Ours(
                    $"{what}: most below it", draws.Max(draw => draw.Pooled.Accuracy - draw.Ours.Accuracy), "points", atMost: 3);
                report.Ours($"{what}: lowest recall", draws.Min(draw => draw.Ours.RecallMin), "%", atLeast: 50);
            }
        }
    }

    private static (Score Pooled, Score Ours) Compare(Fleet fleet, Job job, int seed)
    {
        var random = new Random(seed);
        Part[][] rows = [.. fleet.Sites.Select(site => Draw(random, site.Rows, site.Kinds))];
        Part[] fresh = [.. fleet.Sites.SelectMany(site => Draw(random, FreshPerRow * site.Rows, site.Kinds))];
        job = job with { Seed = seed };
        return (Train(job, [[.. rows.SelectMany(own => own)]], fresh), Train(job, rows, fresh));
    }

    private static Score Train(Job job, Part[][] rows, Part[] fresh)
    {
        var sites = new LocalFederation(rows.Select((own, at) => Site.From($"site-{at}", own))) { Logger = NullLogger.Instance };
        FederatedModel model = sites.RunAsync(job).GetAwaiter().GetResult().Model.WithModule<Sorter>();
        (string Kind, double Percent)[] hits =
            [.. fresh.Zip(model.PredictAll(fresh), (part, answer) => (part.Kind, answer.Class == part.Kind ? 100.0 : 0))];
        return new(hits.Average(hit => hit.Percent), hits.GroupBy(hit => hit.Kind).Min(same => same.Average(hit => hit.Percent)));
    }

    /// <summary>The classes lie on a circle, so each overlaps with two neighbours.</summary>
    private static Part[] Draw(Random random, int count, int[] kinds)
    {
        double Noise() => 0.3 * Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(Math.Tau * random.NextDouble());
        return [.. random.GetItems(kinds, count).Select(kind => new Part(
            Math.Cos(kind * Math.Tau / Classes) + Noise(), Math.Sin(kind * Math.Tau / Classes) + Noise(), Noise(), $"k{kind}"))];
    }

    private sealed record Fleet(string Name, (int Rows, int[] Kinds)[] Sites);

    private sealed record Score(double Accuracy, double RecallMin);

    private sealed record Part(double Width, double Height, double Weight, string Kind);

    private class AdamLoop : TorchTrainer<Sorter>
    {
        public override void Train(Sorter module, SiteTask task)
        {
            using optim.Optimizer optimizer = CreateOptimizer(module, task.LearningRate);
            foreach (Dictionary<string, Tensor> batch in task.Batches())
            {
                optimizer.zero_grad();
                task.Backward(nn.functional.cross_entropy(module.call(batch["data"]), batch["label"]));
                optimizer.step();
            }
        }

        protected virtual optim.Optimizer CreateOptimizer(Sorter module, double rate) => optim.Adam(module.parameters(), rate);
    }

    private sealed class SgdLoop : AdamLoop
    {
        protected override optim.Optimizer CreateOptimizer(Sorter module, double rate) => optim.SGD(module.parameters(), rate);
    }

    private sealed class Sorter : nn.Module<Tensor, Tensor>
    {
        private readonly nn.Module<Tensor, Tensor> _layers = nn.Sequential(nn.Linear(3, 32), nn.ReLU(), nn.Linear(32, Classes));

        public Sorter()
            : base(nameof(Sorter)) => RegisterComponents();

        public override Tensor forward(Tensor input) => _layers.call(input);
    }
}
