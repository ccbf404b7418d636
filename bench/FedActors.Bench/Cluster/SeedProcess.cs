using System.Collections.Concurrent;
using System.Diagnostics;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Cluster;

/// <summary>A seed node in a child process, with its log. The child exits whenever this process does.</summary>
internal sealed class SeedProcess : IDisposable
{
    // Limits memory use. No benchmark's seed node logs this many lines.
    private const int LinesMax = 2_000_000;
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(60), StopMax = TimeSpan.FromSeconds(15);

    private static readonly ConcurrentDictionary<SeedProcess, byte> Running = new();

    private readonly Process _process;
    private readonly List<SeedLine> _lines = [];
    private readonly List<string> _others = [];
    private bool _isOver;

    private SeedProcess(Process process, string name)
    {
        (_process, Name) = (process, name);
        Running[this] = 0;
        new Thread(() => Follow(process.StandardOutput)) { IsBackground = true }.Start();
        new Thread(() => Follow(process.StandardError)) { IsBackground = true }.Start();
    }

    public string Name { get; }

    public int Id => _process.Id;

    /// <summary>The address that nodes connect to. Set once the seed node is listening.</summary>
    public string Address { get; private set; } = "";

    public bool HasExited => _process.HasExited;

    public int LineCount
    {
        get
        {
            lock (_lines)
            {
                return _lines.Count;
            }
        }
    }

    /// <summary>Starts a seed node and waits until it is listening.</summary>
    public static SeedProcess Start(string name, string configuration)
    {
        SeedProcess seed = Launch(name, configuration);
        seed.AwaitServing();
        return seed;
    }

    public static SeedProcess Launch(string name, string configuration) => Launch(name, configuration, Programs.Seed);

    /// <summary>Starts a node without waiting for it. Nodes use the same log format as seed nodes.</summary>
    public static SeedProcess LaunchNode(string name, string configuration) => Launch(name, configuration, Programs.Node);

    private static SeedProcess Launch(string name, string configuration, string program)
    {
        var start = new ProcessStartInfo("dotnet", [program, "--config", configuration, "--with-parent"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment.Remove(BenchChild.YoungestGeneration);
        return new SeedProcess(Process.Start(start)!, name);
    }

    public void AwaitServing() => Address = Await("serving", StartMax).Word("address")!;

    /// <summary>Waits for the first log line with the given event name, searching from the given index.</summary>
    public SeedLine Await(string happened, TimeSpan patience, Func<SeedLine, bool>? where = null, int from = 0)
    {
        long began = Stopwatch.GetTimestamp();
        lock (_lines)
        {
            for (int i = from; ;)
            {
                for (; i < _lines.Count; i++)
                {
                    if (_lines[i].Happened == happened && where?.Invoke(_lines[i]) != false)
                    {
                        return _lines[i];
                    }
                }

                TimeSpan left = patience - Stopwatch.GetElapsedTime(began);
                if (left <= TimeSpan.Zero || (_isOver && _process.HasExited))
                {
                    throw new TimeoutException($"Process {Name} did not log '{happened}' within {patience.TotalSeconds:0.#} s. "
                        + $"Its last log lines:\n{Tail()}");
                }

                Monitor.Wait(_lines, left < TimeSpan.FromSeconds(1) ? left : TimeSpan.FromSeconds(1));
            }
        }
    }

    public IReadOnlyList<SeedLine> Lines(string happened, int from = 0)
    {
        lock (_lines)
        {
            return [.. _lines.Skip(from).Where(line => line.Happened == happened)];
        }
    }

    public string Tail()
    {
        lock (_lines)
        {
            return string.Join('\n', _lines.TakeLast(15).Select(line => $"  {line.Happened}: {line.Text}").Concat(_others.TakeLast(15).Select(line => $"  | {line}")));
        }
    }

    public void Signal(int signal) => ProcessFacts.Signal(Id, signal);

    public void Kill()
    {
        _process.Kill();
        _process.WaitForExit();
    }

    public static void KillAll()
    {
        foreach (SeedProcess seed in Running.Keys.Where(seed => !seed.HasExited))
        {
            seed.Kill();
        }
    }

    /// <summary>Stops the process gracefully, and kills it if it does not exit in time.</summary>
    public void Dispose()
    {
        if (!_process.HasExited)
        {
            Signal(ProcessFacts.Continue);
            Signal(ProcessFacts.Terminate);
            if (!_process.WaitForExit(StopMax))
            {
                Console.Error.WriteLine($"bench: process {Name} did not stop within {StopMax.TotalSeconds} s and will be "
                    + $"killed. Its last log lines:\n{Tail()}");
                Kill();
            }
        }

        Running.TryRemove(new KeyValuePair<SeedProcess, byte>(this, 0));
        _process.Dispose();
    }

    private void Follow(StreamReader output)
    {
        while (output.ReadLine() is { } text)
        {
            long now = Stopwatch.GetTimestamp();
            SeedLine? line = SeedLine.Read(text, now);
            lock (_lines)
            {
                if (line is null)
                {
                    _others.Add(text);
                }
                else if (_lines.Count < LinesMax)
                {
                    _lines.Add(line);
                }

                Monitor.PulseAll(_lines);
            }
        }

        lock (_lines)
        {
            _isOver = true;
            Monitor.PulseAll(_lines);
        }
    }
}
