using System.Diagnostics;
using Shared;

namespace FedActors.Bench.Cluster;

/// <summary>A node in a child process of this program, so that a benchmark can kill or suspend it.</summary>
internal sealed class LoadChild : IDisposable
{
    /// <summary>The first command-line argument that starts this program as a node.</summary>
    public const string Word = "cluster-load";

    private static readonly TimeSpan TrainMax = TimeSpan.FromSeconds(60);

    private readonly LineLog<string> _rounds = new();
    private readonly WatchedProcess _process;
    private int _awaited;

    public LoadChild(string kit, string seed, TimeSpan training) => _process = new WatchedProcess(
        new ProcessStartInfo("dotnet", [Programs.Bench, Word, kit, seed, $"{(long)training.TotalMilliseconds}"]), _rounds.Add);

    public int Id => _process.Id;

    /// <summary>The child process's entry point. Runs the node until standard input is closed.</summary>
    public static int Run(string kit, string seed, string milliseconds)
    {
        TimeSpan training = TimeSpan.FromMilliseconds(long.Parse(milliseconds, System.Globalization.CultureInfo.InvariantCulture));
        var ground = new NoOpGround(LoadPlan.Examples, training) { OnStart = (round, _) => Console.Out.WriteLine(round.Value) };
        var fleet = new LoadFleet(new LoadPlan { Kits = [kit], Seeds = [seed] }, ground);
        fleet.Nodes[0].Start();
        Console.In.ReadToEnd();
        fleet.DisposeAsync().AsTask().GetAwaiter().GetResult();
        return 0;
    }

    /// <summary>Waits until the node starts training and returns the round number.</summary>
    public int AwaitTraining()
    {
        string round = _rounds.Await(_ => true, TrainMax, from: _awaited++, () => _process.OutputEnd.IsCompleted)
            ?? throw new TimeoutException($"The node received no task within {TrainMax.TotalSeconds} s. {_process.Errors}");
        return int.Parse(round, System.Globalization.CultureInfo.InvariantCulture);
    }

    public void Signal(ProcessSignal signal)
    {
        if (!_process.Signal(signal))
        {
            throw new InvalidOperationException($"The node has exited by itself. {_process.Errors}");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _process.Dispose();
}
