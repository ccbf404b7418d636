using System.Collections.Concurrent;
using System.Diagnostics;
using FedActors.Bench.Harness;
using Shared;

namespace FedActors.Bench.Cluster;

/// <summary>A seed node in a child process, with its log. The child exits whenever this process does.</summary>
internal sealed class SeedProcess : IDisposable
{
    // Limits memory use. No benchmark's seed node logs this many lines.
    private const int LinesMax = 2_000_000;
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(60), StopMax = TimeSpan.FromSeconds(15);

    private static readonly ConcurrentDictionary<SeedProcess, byte> Running = new();

    private readonly LineLog<SeedLine> _lines = new();
    private readonly LineLog<string> _others = new();
    private readonly WatchedProcess _process;

    private SeedProcess(string name, string configuration, string program, int? heapBytes = null)
    {
        var start = new ProcessStartInfo("dotnet", [program, "--config", configuration, "--with-parent"]);
        start.Environment.Remove(BenchChild.YoungestGeneration);
        if (heapBytes is not null)
        {
            start.Environment["DOTNET_GCHeapHardLimit"] = $"0x{heapBytes:X}";
        }

        (_process, Name) = (new WatchedProcess(start, ReadLine), name);
        Running[this] = 0;
    }

    public string Name { get; }

    public int Id => _process.Id;

    /// <summary>The address that nodes connect to. Set once the seed node is listening.</summary>
    public string Address { get; private set; } = "";

    public bool HasExited => _process.HasExited;

    public int LineCount => _lines.Count;

    /// <summary>Starts a seed node and waits until it is listening.</summary>
    public static SeedProcess Start(string name, string configuration)
    {
        SeedProcess seed = Launch(name, configuration);
        seed.AwaitServing();
        return seed;
    }

    public static SeedProcess Launch(string name, string configuration) => new(name, configuration, Programs.Seed);

    /// <summary>Starts a node without waiting for it. Nodes use the same log format as seed nodes.</summary>
    public static SeedProcess LaunchNode(string name, string configuration, int? heapBytes = null) =>
        new(name, configuration, Programs.Node, heapBytes);

    public void AwaitServing() => Address = Await("serving", StartMax).Word("address")!;

    /// <summary>Waits for the first log line with the given event name, searching from the given index.</summary>
    public SeedLine Await(string happened, TimeSpan patience, Func<SeedLine, bool>? where = null, int from = 0)
    {
        bool Fits(SeedLine line) => line.Happened == happened && where?.Invoke(line) != false;
        return _lines.Await(Fits, patience, from, () => _process.OutputEnd.IsCompleted)
            ?? throw new TimeoutException($"Process {Name} did not log '{happened}' within {patience.TotalSeconds:0.#} s. "
                + $"Its last log lines:\n{Tail()}");
    }

    public IReadOnlyList<SeedLine> Lines(string happened, int from = 0) =>
        _lines.FindAll(line => line.Happened == happened, from);

    public string Tail() => string.Join('\n', _lines.TakeLast(15).Select(line => $"  {line.Happened}: {line.Text}")
        .Concat(_others.Concat(_process.Lines).TakeLast(15).Select(line => $"  | {line}")));

    public void Signal(ProcessSignal signal)
    {
        if (!_process.Signal(signal))
        {
            throw new InvalidOperationException($"Process {Name} has exited by itself. Its last log lines:\n{Tail()}");
        }
    }

    public void Kill() => _process.Kill();

    public static void KillAll()
    {
        foreach (SeedProcess seed in Running.Keys)
        {
            seed.Kill();
        }
    }

    /// <summary>Stops the process gracefully, and kills it if it does not exit in time.</summary>
    public void Dispose()
    {
        if (!_process.TryStop(StopMax))
        {
            Console.Error.WriteLine($"bench: process {Name} did not stop within {StopMax.TotalSeconds} s and will be "
                + $"killed. Its last log lines:\n{Tail()}");
        }

        Running.TryRemove(this, out _);
        _process.Dispose();
    }

    private void ReadLine(string text)
    {
        if (SeedLine.Read(text, Stopwatch.GetTimestamp()) is not { } line)
        {
            _others.Add(text);
        }
        else if (_lines.Count < LinesMax)
        {
            _lines.Add(line);
        }
    }
}
