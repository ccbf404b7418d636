using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using FedActors.Bench.Harness;
using Shared.Deep;
using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Bench.Deep;

/// <summary>One draw of a network's sites, which FedActors and the peers train on.</summary>
internal sealed class DeepTrial
{
    private const int Rounds = 20, FreshPerSite = 500, Slowdown = 10, Folds = 7;
    private const double DefaultRate = 0.001;

    private readonly DeepTask _task;
    private readonly int _seed;
    private readonly Job _job;
    private readonly DeepExample[][] _sites, _fresh;
    private readonly Lazy<RunResult> _calm;

    public DeepTrial(DeepTask task, Situation situation, int seed, bool usesDefaults)
    {
        var random = new Random(seed);
        (_task, _seed) = (task, seed);
        (_sites, _fresh) = (task.DrawSites(random, situation, task.Examples), task.DrawFresh(random, situation, FreshPerSite));
        _job = usesDefaults
            ? task.Job with { Seed = seed }
            : task.Job with { Seed = seed, Rounds = Rounds, LearningRate = task.LearningRate };
        _calm = new(() => task.Simulate(_job, _sites));
    }

    /// <summary>The run without faults.</summary>
    public RunResult Calm => _calm.Value;

    private double Rate => _job.LearningRate ?? DefaultRate;

    private int Batch => (int)Math.Round(Calm.Rounds[0].Metrics["train_batch"]);

    /// <summary>One site is always slow, one joins in the first half of the rounds, and one leaves in the second half.</summary>
    public RunResult RunWithFaults()
    {
        var random = new Random(_seed);
        int[] roles = [.. Enumerable.Range(0, DeepData.Sites)];
        random.Shuffle(roles);
        (int joins, int leaves) = (random.Next(4, 11), random.Next(11, 16));
        return _task.Simulate(_job, _sites, (site, number) => roles[number] switch
        {
            0 => site.SlowerBy(Slowdown),
            1 => site.Joins(joins),
            2 => site.DropsOut(leaves),
            _ => site,
        });
    }

    public double Score(RunResult result) =>
        _task.Score(_fresh, site => _task.Predict(Recommend(result, DeepTask.NameSite(site)), _fresh[site]));

    /// <summary>Trains one epoch for each round without FedActors, and keeps the best one on as many validation rows.</summary>
    public double TrainPooled()
    {
        using IDisposable scope = NewDisposeScope();
        manual_seed(_seed);
        (Tensor inputs, Tensor targets) = DeepExample.Stack([.. _sites.SelectMany(own => own)]);
        long held = inputs.shape[0] / Folds;
        Tensor[] parts = randperm(inputs.shape[0]).split([held, inputs.shape[0] - held]);
        using DeepNetwork network = _task.CreateNetwork();
        using optim.Optimizer adam = network.CreateOptimizer(Rate);
        Tensor ComputeLoss(Tensor rows) => network.ComputeLoss(network.call(inputs[rows]), targets[rows]);
        (double Loss, double Score) best = (double.MaxValue, double.NaN);
        foreach (Round _ in Calm.Rounds)
        {
            using IDisposable epoch = NewDisposeScope();
            network.train();
            foreach (Tensor rows in parts[1][randperm(parts[1].shape[0])].split(Batch))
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
                best = (loss, _task.Score(_fresh, site => network.call(DeepExample.Stack(_fresh[site]).Inputs)));
            }
        }

        return best.Score;
    }

    /// <summary>Trains each draw with the steps that its calm run has taken. Returns null if PyTorch is missing.</summary>
    public static double[]? TrainPlainFedAvg(IEnumerable<DeepTrial> trials)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("deep-networks");
        try
        {
            string[] draws = [.. trials.Select((trial, at) => trial.Export(folder.CreateSubdirectory($"{at}").FullName))];
            string script = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Deep", "plain_fedavg.py"));
            string? scores = PythonPeer.Run(script, draws);
            return scores?.Split().Select(score => double.Parse(score, CultureInfo.InvariantCulture)).ToArray();
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Returns the model that the site should use.</summary>
    private static FederatedModel Recommend(RunResult result, string site) => result.GetSiteModel(site).Recommended;

    private string Export(string folder)
    {
        void Write(string name, IEnumerable<float> values) =>
            File.WriteAllBytes(Path.Combine(folder, name), MemoryMarshal.AsBytes(values.ToArray().AsSpan()));
        IEnumerable<float> Flatten(DeepExample[][] sites) =>
            sites.SelectMany(own => own).SelectMany(each => each.Input.Concat(each.Target.Select(target => (float)target)));

        manual_seed(_seed);
        using DeepNetwork network = _task.CreateNetwork();
        Write("weights", network.parameters().SelectMany(parameter => parameter.data<float>()));
        Write("train", Flatten(_sites));
        Write("fresh", Flatten(_fresh));
        int[] steps = [.. Calm.Rounds.Select(round => (int)Math.Round(round.Metrics["train_steps"]))];
        File.WriteAllText(Path.Combine(folder, "plan.json"), JsonSerializer.Serialize(new
        {
            network = _task.Name, measure = $"{_task.Measure}", seed = _seed, rate = Rate, batch = Batch, steps,
            sites = _sites.Length, inputs = _sites[0][0].Input.Length, targets = _sites[0][0].Target.Length,
        }));
        return folder;
    }
}
