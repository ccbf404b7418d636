using System.Diagnostics;
using System.Globalization;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Core.Clients;
using FedActors.Federation.Programs;

namespace FedActors.Bench.Learning;

/// <summary>Measures how quickly a trainer process stops, and its stability over many tasks.</summary>
internal static class TorchLifeBench
{
    private static readonly LocalTraining OneStep = new() { StepsMax = 1 };

    /// <summary>Measures the time to stop if the parent is killed during a batch of 600, and if a task is cancelled.</summary>
    public static void Ends(BenchReport report)
    {
        double gone = Enumerable.Range(0, 3).Max(_ => SecondsAfterKill());
        report.Ours("trainer exit after its parent is killed mid-batch, worst of 3", gone, "s", atMost: 0.1);
        using var trainer = new TorchTrainer(600);
        trainer.Train(OneStep);
        double[] cancelled = [.. Enumerable.Range(0, 10).Select(_ => SecondsAfterCancel(trainer)).Order()];
        report.Ours("task cancelled, batch 10, median of 10", cancelled[5], "s", atMost: 0.1, note: string.Create(CultureInfo.InvariantCulture, $"{cancelled[0]:0.000} to {cancelled[^1]:0.000} s"));
    }

    /// <summary>
    /// Runs 1,000 tasks in one process, then repeats the first task in that process, next to another trainer and in a new
    /// process.
    /// </summary>
    public static void Tasks(BenchReport report)
    {
        using var trainer = new TorchTrainer(600);
        float[] first = [.. trainer.Train(OneStep, round: 0)];
        const int tasks = 1000;
        trainer.Seconds(tasks / 10, OneStep);
        double before = ProcessFacts.Megabytes(trainer.Process, "VmRSS");
        trainer.Seconds(tasks - (tasks / 10), OneStep);
        report.Ours($"trainer's memory after {tasks} tasks over after {tasks / 10}",
            ProcessFacts.Megabytes(trainer.Process, "VmRSS") / before, "times", atMost: 1.05,
            note: string.Create(CultureInfo.InvariantCulture, $"{before:0} MB before"));
        using var other = new TorchTrainer(600);
        Task load = Task.Run(() => other.Train(new LocalTraining()));
        bool same = trainer.Train(OneStep, round: 0).AsSpan().SequenceEqual(first);
        load.Wait();
        report.Ours("first task repeated, next to another trainer and in a new process: identical "
            + "result", same && other.Train(OneStep, round: 0).AsSpan().SequenceEqual(first) ? 1 : 0, "", atLeast: 1);
    }

    /// <summary>
    /// Checks that a module with constants gives the same result with and without continuous garbage collection on another
    /// thread.
    /// </summary>
    public static void Garbage(BenchReport report)
    {
        string assembly = $"{OwnPrograms.BuildOutputOf("My.Networks")}/My.Networks.dll";

        var local = new LocalTraining { BatchSize = 10, LearningRate = 0.001, Epochs = 1000 };
        float[][] updates = [.. new[] { "Calm", "Restless" }.Select(network =>
        {
            using var trainer = new TorchTrainer(1000, $"data.blobs {{ features = 20, classes = 3 }}, model {{ kind = module, class = {network}, assembly = \"{assembly}\" }}");
            return trainer.Train(local, round: 0);
        })];
        report.Ours($"{100 * local.Epochs:N0} steps under continuous garbage collection: identical "
            + "result", updates[0].AsSpan().SequenceEqual(updates[1]) ? 1 : 0, "", atLeast: 1);
    }

    private static double SecondsAfterKill()
    {
        using Process parent = Process.Start(new ProcessStartInfo("dotnet", [Programs.Bench, TorchTrainer.Word]) { RedirectStandardOutput = true })!;
        string trainer = parent.StandardOutput.ReadLine()!;
        Thread.Sleep(1500);
        long start = Stopwatch.GetTimestamp();
        parent.Kill();
        while (File.Exists($"/proc/{trainer}/cmdline") && File.ReadAllText($"/proc/{trainer}/cmdline").Length > 0)
        {
            Thread.Sleep(1);
        }

        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    private static double SecondsAfterCancel(TorchTrainer trainer)
    {
        using var cancellation = new CancellationTokenSource();
        long start = 0;
        using var timer = new Timer(_ =>
        {
            start = Stopwatch.GetTimestamp();
            cancellation.Cancel();
        }, null, 200, Timeout.Infinite);
        try
        {
            trainer.Train(new LocalTraining { Epochs = 1000 }, cancellation: cancellation.Token);
        }
        catch (OperationCanceledException)
        {
            return Stopwatch.GetElapsedTime(start).TotalSeconds;
        }

        throw new InvalidOperationException("The task finished before it was cancelled.");
    }
}
