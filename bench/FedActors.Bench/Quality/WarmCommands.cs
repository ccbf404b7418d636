using System.Diagnostics;
using System.Reflection;
using System.Text.Json;
using FedActors.Bench.Cluster;

namespace FedActors.Bench.Quality;

/// <summary>Runs the product's commands in this process, so that hundreds of runs pay for one start.</summary>
internal static class WarmCommands
{
    private static readonly Func<string[], int> Program =
        Assembly.LoadFrom(Programs.Cli).EntryPoint!.CreateDelegate<Func<string[], int>>();

    /// <returns>The standard output.</returns>
    /// <exception cref="InvalidOperationException">The command failed.</exception>
    public static string Run(params string[] arguments)
    {
        (TextWriter output, TextWriter error) = (Console.Out, Console.Error);
        using StringWriter said = new(), warned = new();
        Console.SetOut(said);
        Console.SetError(warned);
        try
        {
            return Program(arguments) == 0 ? $"{said}"
                : throw new InvalidOperationException($"{arguments[0]} failed: {$"{warned}".Trim().Split('\n')[^1]}");
        }
        finally
        {
            Console.SetOut(output);
            Console.SetError(error);
        }
    }

    /// <summary>Predicts a task's fresh rows, and returns the path of the predictions.</summary>
    public static string Predict(RunResult result, string folder)
    {
        string model = Path.Combine(folder, "model.safetensors"), predictions = Path.Combine(folder, "predictions.csv");
        result.Model.Save(model);
        File.Delete(predictions);
        Run("predict", "--model", model, "--data", Path.Combine(folder, "fresh.csv"), "--to", predictions);
        return predictions;
    }

    /// <summary>Trains with a run file, and predicts the fresh rows with the exported model.</summary>
    public static (string Predictions, int Rounds, double Seconds) Train(string file, string fresh)
    {
        string folder = Path.ChangeExtension(file, "out"), predictions = Path.Combine(folder, "predictions.csv");
        long began = Stopwatch.GetTimestamp();
        JsonElement summary = JsonElement.Parse(Run("run", file, "--out", folder, "--json"));
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        Run("predict", "--model", Path.Combine(folder, "model.safetensors"), "--data", fresh, "--to", predictions);
        return (predictions, summary.GetProperty("committedRounds").GetInt32(), seconds);
    }
}
