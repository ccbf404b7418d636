using System.Diagnostics;
using System.Globalization;
using FedActors.Bench.Harness;
using FedActors.Core.Aggregation;
using FedActors.Core.Aggregation.Robust;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Robust;
using FedActors.Core.Vectors;

namespace FedActors.Bench.Aggregation;

/// <summary>Measures the robust aggregation rules, compared with copying the updates and with numpy.</summary>
internal static class RobustBench
{
    private const int Small = 1_000_000, SmallUpdates = 16, Repeats = 7;
    private const int Large = 25_000_000, LargeUpdates = 64;
    private const string Unit = "GB/s of updates";

    private static readonly IRobustRule[] Rules =
        [new Median(), new TrimmedMean(0.2), new Krum(3), new MultiKrum(3), new Bulyan(3), new GeometricMedian(100, 1e-6), new CenteredClipping(null, 1), new NormClipping(null, 0)];

    /// <summary>
    /// Aggregates 16 in-memory updates of a million floats on two threads, alternating with a copy, and reports the best time.
    /// </summary>
    public static void Memory(BenchReport report)
    {
        UpdateVector[] updates = [.. Enumerable.Range(0, SmallUpdates).Select(slot => new UpdateVector(new GeneratedUpdate(Small, slot).Filled()))];
        var runner = new PoolRangeRunner(2);
        var copy = new float[SmallUpdates][];
        for (int slot = 0; slot < SmallUpdates; slot++)
        {
            copy[slot] = new float[Small];
        }

        using var stack = new UpdateStack(Small, SmallUpdates);
        double limit = double.MaxValue;
        var best = new double[Rules.Length];
        Array.Fill(best, double.MaxValue);
        for (int repeat = 0; repeat < (report.IsQuick ? 3 : Repeats); repeat++)
        {
            for (int rule = 0; rule < Rules.Length; rule++)
            {
                Fold(stack, updates, runner);
                best[rule] = Math.Min(best[rule], Seconds(() => stack.Combine(Rules[rule], 1, new RoundNumber(1), runner)));
                limit = Math.Min(limit, Seconds(() => runner.Run(SmallUpdates, slot => updates[slot].Values.CopyTo(copy[slot]))));
            }
        }

        double bytes = (double)Small * SmallUpdates * sizeof(float);
        report.Limit("copying 16 x 1 M floats, 2 threads", bytes / limit / 1e9, Unit);
        foreach ((IRobustRule rule, double seconds) in Rules.Zip(best))
        {
            report.Ours($"{rule.Name}, 16 x 1 M floats, 2 threads", bytes / seconds / 1e9, Unit, atLeast: rule is Median or TrimmedMean or Krum ? 3 : null);
        }
    }

    /// <summary>Measures Flower's numpy implementation of the rules, if numpy is installed.</summary>
    public static void Numpy(BenchReport report)
    {
        string program = string.Join('\n',
            "import numpy as np, time",
            $"x = np.random.default_rng(1).random(({SmallUpdates}, {Small}), dtype=np.float32)",
            "def krum():",
            "    d = np.array([[np.linalg.norm(a - b) ** 2 for b in x] for a in x])",
            "    return x[np.argmin(np.sort(d, axis=1)[:, 1:12].sum(axis=1))]",
            "for rule in (lambda: np.median(x, axis=0), lambda: np.sort(x, axis=0)[3:13].mean(axis=0), krum):",
            "    best = 1e9",
            $"    for _ in range({(report.IsQuick ? 1 : 3)}):",
            "        t = time.perf_counter(); rule(); best = min(best, time.perf_counter() - t)",
            "    print(best)");
        string[] answers = PythonPeer.Run(program)?.Split('\n') ?? ["", "", ""];
        foreach ((string rule, string answer) in ((string[])["median", "trimmed-mean", "krum"]).Zip(answers))
        {
            report.Peer($"numpy {rule}, 16 x 1 M floats, 1 thread",
                double.TryParse(answer, CultureInfo.InvariantCulture, out double seconds) ? (double)Small * SmallUpdates * sizeof(float) / seconds / 1e9 : null,
                Unit, answer.Length == 0 ? "python3-numpy is not installed" : null);
        }
    }

    /// <summary>
    /// Aggregates 64 updates of 25 million floats, most of which are spilled to a file. The goal is the file's read speed with
    /// bounded memory.
    /// </summary>
    public static void Disk(BenchReport report)
    {
        int updates = report.IsQuick ? 8 : LargeUpdates;
        double bytes = (double)Large * updates * sizeof(float);
        IUpdateSource[] sources = [.. Enumerable.Range(0, updates).Select(slot => new GeneratedUpdate(Large, slot))];
        var runner = new PoolRangeRunner(2);
        double limit = bytes / ReadingSeconds(sources, runner) / 1e9;
        report.Limit($"reading {updates} x 25 M floats from a file, 2 threads", limit, Unit);
        using var stack = new UpdateStack(Large, updates);
        foreach (IRobustRule rule in report.IsQuick ? [new Median(), new Krum(1)] : Rules)
        {
            double keeping = Seconds(() => Fold(stack, sources, runner)), combining = Seconds(() => stack.Combine(rule, 1, new RoundNumber(1), runner));
            string what = $"{rule.Name}, {updates} x 25 M floats, 2 threads";
            report.Ours(what, bytes / combining / 1e9, Unit, note: "after "
                + $"{keeping.ToString("0.0", CultureInfo.InvariantCulture)} s to generate, validate and write the updates");
            report.Ours($"speed relative to reading the file, {what}", bytes / combining / 1e9 / limit, "");
        }

        report.Ours($"peak resident memory, {updates} x 25 M floats", Machine.PeakResidentMegabytes(), "MB", atMost: 1000);
    }

    private static void Fold(UpdateStack stack, IReadOnlyList<IUpdateSource> updates, IRangeRunner runner)
    {
        stack.Reset();
        for (int slot = 0; slot < updates.Count; slot++)
        {
            stack.Fold(new TaskKey(new RoundNumber(1), 1, slot), updates[slot], 1, 1, runner);
        }
    }

    /// <summary>Reads every byte once, in the order and block size that the rules use.</summary>
    private static double ReadingSeconds(IUpdateSource[] updates, IRangeRunner runner)
    {
        using var file = new StackFile(Path.GetTempPath(), Large, updates.Length);
        int blocks = (Large + KeptUpdates.BlockLengthMax - 1) / KeptUpdates.BlockLengthMax;
        var buffers = new float[runner.Width][];
        void Each(Action<int, StackFile.Row, int, int> act) => runner.Run(runner.Width, part =>
        {
            buffers[part] ??= new float[KeptUpdates.BlockLengthMax];
            for (int block = blocks * part / runner.Width; block < blocks * (part + 1) / runner.Width; block++)
            {
                int offset = block * KeptUpdates.BlockLengthMax;
                for (int row = 0; row < updates.Length; row++)
                {
                    act(part, file[row], row, offset);
                }
            }
        });
        Span<float> Piece(int part, int offset) => buffers[part].AsSpan(0, Math.Min(KeptUpdates.BlockLengthMax, Large - offset));
        Each((part, place, row, offset) =>
        {
            updates[row].Read(offset, Piece(part, offset));
            place.Write(offset, Piece(part, offset));
        });
        return Seconds(() => Each((part, place, _, offset) => place.Read(offset, Piece(part, offset))));
    }

    private static double Seconds(Action work)
    {
        long begin = Stopwatch.GetTimestamp();
        work();
        return Stopwatch.GetElapsedTime(begin).TotalSeconds;
    }
}
