using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using FedActors.Bench.Harness;
using Shared.Deep;
using static TorchSharp.torch;

namespace FedActors.Bench.Deep;

/// <summary>Hands examples and initial weights to plain_fedavg.py.</summary>
internal static class PlainFedAvg
{
    /// <summary>Trains each draw with the steps that its calm run has taken. Returns null if PyTorch is missing.</summary>
    public static double[]? Train((DeepTrial Draw, RunResult Calm)[] trials)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("deep-networks");
        try
        {
            string[] draws =
                [.. trials.Select((trial, at) => Export(trial.Draw, trial.Calm, folder.CreateSubdirectory($"{at}").FullName))];
            string script = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Deep", "plain_fedavg.py"));
            string? scores = PythonPeer.Run(script, draws);
            return scores?.Split().Select(score => double.Parse(score, CultureInfo.InvariantCulture)).ToArray();
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static string Export(DeepTrial trial, RunResult calm, string folder)
    {
        void Write(string name, IEnumerable<float> values) =>
            File.WriteAllBytes(Path.Combine(folder, name), MemoryMarshal.AsBytes(values.ToArray().AsSpan()));
        IEnumerable<float> Flatten(DeepExample[][] sites) =>
            sites.SelectMany(own => own).SelectMany(each => each.Input.Concat(each.Target.Select(target => (float)target)));

        manual_seed(trial.Seed);
        using DeepNetwork network = trial.Task.CreateNetwork();
        Write("weights", network.parameters().SelectMany(parameter => parameter.data<float>()));
        Write("train", Flatten(trial.Sites));
        Write("fresh", Flatten(trial.Fresh));

        // The peer trains in the rounds in which FedActors asks for class sums.
        double usual = calm.Rounds[0].Metrics["train_steps"];
        int[] steps = [.. calm.Rounds.Select(round => (int)Math.Round(round.Metrics.GetValueOrDefault("train_steps", usual)))];
        File.WriteAllText(Path.Combine(folder, "plan.json"), JsonSerializer.Serialize(new
        {
            network = trial.Task.Name, measure = $"{trial.Task.Measure}", seed = trial.Seed, rate = trial.Rate, steps,
            batch = DeepTrial.FindBatch(calm), sites = trial.Sites.Length,
            inputs = trial.Sites[0][0].Input.Length, targets = trial.Sites[0][0].Target.Length,
        }));
        return folder;
    }
}
