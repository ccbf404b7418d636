using System.Diagnostics;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using Shared;

namespace FedActors.Bench.Python;

/// <summary>
/// Sends successive PyTorch scripts to one standing cluster that trusts their sender. It has two sites, because more on one
/// machine would wait for each other's imports.
/// </summary>
internal static class RunCodeBench
{
    private const string Imports = "import torch", Mark = "the task has arrived";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static void Run(BenchReport report)
    {
        if (PythonPeer.RunWith(ScriptFederation.Python, $"{Imports}, safetensors", []) is null)
        {
            report.Skip("successive scripts", "FEDACTORS_PYTHON needs PyTorch and safetensors");
            return;
        }

        using var folder = new BenchCluster();
        string Site(string name, int rows) => $"{name}="
            + folder.Write($"{name}.csv", "x,y\n" + string.Concat(Enumerable.Range(0, rows).Select(i => $"{i % 37},{i % 2}\n")));
        Execute(folder, "init", "--to", "study", "--no-run", Site("a", 200), Site("b", 150), "--port", $"{FreePorts.Take()}",
            "--set", $"trainer.python={ScriptFederation.Python}", "--set", "node.log.format=json");
        string kits = Path.Combine(folder.Path, "study", "kits");
        File.AppendAllText($"{kits}/seed-1/seed.conf", "\nseed-node.log.format = json");
        using SeedProcess seed = SeedProcess.Start("seed-1", $"{kits}/seed-1/seed.conf");
        using SeedProcess node = SeedProcess.LaunchNode("a", $"{kits}/a/node.conf");
        using SeedProcess other = SeedProcess.LaunchNode("b", $"{kits}/b/node.conf");

        Trial[] all = [.. Enumerable.Range(1, report.IsQuick ? 3 : 10).Select(number => Train(folder, node, number))];
        double Median(Func<Trial, double> seconds) => all[1..].Select(seconds).Order().ElementAt((all.Length - 1) / 2);
        report.Ours("models that come from their own script", all.Count(trial => trial.IsOwn), "models", atLeast: all.Length);
        report.Limit("the script's own start", Median(trial => trial.Own), "s");
        report.Ours("from start of an edited script to its submission", Median(trial => trial.Submitted), "s");
        report.Ours("from start to the first task", Median(trial => trial.FirstTask), "s");
        report.Ours("more than the script's own start", Median(trial => trial.FirstTask - trial.Own), "s", atMost: 2,
            note: "includes a second start of the script, which makes the initial model");
    }

    private static Trial Train(BenchCluster folder, SeedProcess node, int number)
    {
        folder.Write("train.py", $"""
            {Imports}, fedactors
            model = torch.nn.Linear(fedactors.features, fedactors.classes)
            for task in fedactors.tasks(model):
                print("{Mark}")
                for x, y in task.batches():
                    task.backward(torch.nn.functional.cross_entropy(model(x), y))
                model.bias.data.fill_({number})
            """);
        long began = Stopwatch.GetTimestamp();
        PythonPeer.RunWith(ScriptFederation.Python, $"{Imports}, os; torch.nn.Linear(1, 2); os._exit(0)", []);
        (double own, int from, began) = (Stopwatch.GetElapsedTime(began).TotalSeconds, node.LineCount, Stopwatch.GetTimestamp());
        string run = $"script-{number}", model = Path.Combine(folder.Path, $"{run}.safetensors");

        // The momentum of automatic training would move the bias by which a model is recognised.
        Execute(folder, "start", "--model", "train.py", "--label", "y", "--set", $"name={run}", "--set", "run.rounds=2",
            "--set", "training.automatic=false");
        double submitted = Stopwatch.GetElapsedTime(began).TotalSeconds;
        long arrived = node.Await("trainer", Patience, line => line.Text.Contains(Mark, StringComparison.Ordinal), from).At;
        node.Await("model", Patience, line => line.Word("run") == run && line.Word("round") == "2", from);
        Execute(folder, "model", "export", "--run", run, "--to", model);
        string? bias = PythonPeer.RunWith(ScriptFederation.Python,
            "import sys, safetensors.numpy as s; print('%.3f' % s.load_file(sys.argv[1])['bias'][0])", [model]);
        return new(own, submitted, Stopwatch.GetElapsedTime(began, arrived).TotalSeconds, bias == $"{number}.000");
    }

    private static void Execute(BenchCluster folder, params string[] arguments)
    {
        using Process command = Process.Start(new ProcessStartInfo("dotnet", [Programs.Cli, .. arguments])
        {
            WorkingDirectory = folder.Path, RedirectStandardOutput = true, RedirectStandardError = true,
            Environment = { ["FEDACTORS_KIT"] = "study/kits/operator" },
        })!;
        command.BeginOutputReadLine();
        string errors = command.StandardError.ReadToEnd();
        command.WaitForExit();
        if (command.ExitCode != 0)
        {
            throw new InvalidOperationException($"{arguments[0]} exited with code {command.ExitCode}:\n{errors}");
        }
    }

    private sealed record Trial(double Own, double Submitted, double FirstTask, bool IsOwn);
}
