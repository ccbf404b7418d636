using System.Diagnostics;

namespace FedActors.Bench.Cluster;

/// <summary>A node in a child process of this program, so that a benchmark can kill or suspend it.</summary>
internal sealed class LoadChild : IDisposable
{
    /// <summary>The first command-line argument that starts this program as a node.</summary>
    public const string Word = "cluster-load";

    private static readonly TimeSpan TrainMax = TimeSpan.FromSeconds(60);

    private readonly Process _process;
    private readonly Lock _reading = new();

    public LoadChild(string kit, string seed, TimeSpan training) => _process = Process.Start(new ProcessStartInfo("dotnet",
        [Programs.Bench, Word, kit, seed, $"{(long)training.TotalMilliseconds}"])
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
    })!;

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
        lock (_reading)
        {
            Task<string?> line = _process.StandardOutput.ReadLineAsync();
            return line.Wait(TrainMax) && line.Result is { } round
                ? int.Parse(round, System.Globalization.CultureInfo.InvariantCulture)
                : throw new TimeoutException($"The node received no training task within {TrainMax.TotalSeconds} s.");
        }
    }

    public void Signal(int signal) => ProcessFacts.Signal(Id, signal);

    /// <inheritdoc/>
    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            _process.WaitForExit();
        }

        _process.Dispose();
    }
}
