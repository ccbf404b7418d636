using FedActors;
using TorchSharp;
using static TorchSharp.torch;

namespace Shared.Deep;

/// <summary>One draw of a network's sites, which FedActors and the peers train on.</summary>
internal sealed class DeepTrial
{
    private const int Rounds = 20, FreshPerSite = 500, Slowdown = 10, Folds = 7;
    private const double DefaultRate = 0.001;

    private static readonly string[] FindingsOnScale = ["normalisation", "clipped"];

    private readonly Job _job;
    private readonly Lazy<RunResult> _calm;

    public DeepTrial(DeepTask task, Situation situation, int seed, bool usesDefaults)
    {
        var random = new Random(seed);
        (Task, Seed) = (task, seed);
        (Sites, Fresh) = (task.DrawSites(random, situation, task.Examples), task.DrawFresh(random, situation, FreshPerSite));
        _job = usesDefaults
            ? task.Job with { Seed = seed }
            : task.Job with { Seed = seed, Rounds = Rounds, LearningRate = task.LearningRate };
        _calm = new(() => task.Simulate(_job, Sites));
    }

    public DeepTask Task { get; }

    public int Seed { get; }

    public DeepExample[][] Sites { get; }

    public DeepExample[][] Fresh { get; }

    /// <summary>The run without faults.</summary>
    public RunResult Calm => _calm.Value;

    public double Rate => _job.LearningRate ?? DefaultRate;

    public static int FindBatch(RunResult result) => (int)Math.Round(result.Rounds[0].Metrics["train_batch"]);

    /// <summary>Whether a finding is about normalisation or clipping.</summary>
    public static bool ConcernsScale(RunFinding finding) => FindingsOnScale.Any(finding.Kind.Contains);

    public RunResult RunWithFaults() => Task.Simulate(_job, Sites, DrawFaults(Rounds));

    /// <summary>One site is always slow, one joins in the first half of the rounds, and one leaves in the second half.</summary>
    public Func<Site, int, Site> DrawFaults(int rounds)
    {
        var random = new Random(Seed);
        int[] roles = [.. Enumerable.Range(0, DeepData.Sites)];
        random.Shuffle(roles);
        (int joins, int leaves) = (random.Next(4, 11) * rounds / Rounds, random.Next(11, 16) * rounds / Rounds);
        return (site, number) => roles[number] switch
        {
            0 => site.SlowerBy(Slowdown),
            1 => site.Joins(joins),
            2 => site.DropsOut(leaves),
            _ => site,
        };
    }

    /// <summary>Scores the model that the result recommends to each site.</summary>
    public double Score(RunResult result) =>
        Task.Score(Fresh, site => Task.Predict(result.GetSiteModel(DeepTask.NameSite(site)).Recommended, Fresh[site]));

    /// <summary>Trains one epoch for each round without FedActors, and keeps the best one on as many validation rows.</summary>
    public double TrainPooled(RunResult calm)
    {
        using IDisposable scope = NewDisposeScope();
        manual_seed(Seed);
        (Tensor inputs, Tensor targets) = DeepExample.Stack([.. Sites.SelectMany(own => own)]);
        long held = inputs.shape[0] / Folds;
        Tensor[] parts = randperm(inputs.shape[0]).split([held, inputs.shape[0] - held]);
        using DeepNetwork network = Task.CreateNetwork();
        using optim.Optimizer adam = network.CreateOptimizer(Rate);
        Tensor ComputeLoss(Tensor rows) => network.ComputeLoss(network.call(inputs[rows]), targets[rows]);
        (double Loss, double Score) best = (double.MaxValue, double.NaN);
        foreach (Round _ in calm.Rounds)
        {
            using IDisposable epoch = NewDisposeScope();
            network.train();
            foreach (Tensor rows in parts[1][randperm(parts[1].shape[0])].split(FindBatch(calm)))
            {
                using IDisposable step = NewDisposeScope();
                adam.zero_grad();
                ComputeLoss(rows).backward();
                adam.step();
            }

            network.eval();
            double loss = ComputeLoss(parts[0]).ToDouble();
            if (loss < best.Loss)
            {
                best = (loss, Task.Score(Fresh, site => network.call(DeepExample.Stack(Fresh[site]).Inputs)));
            }
        }

        return best.Score;
    }
}
