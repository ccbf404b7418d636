using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using FedActors.Bench.Harness;
using FedActors.Core.Aggregation;
using FedActors.Core.Edges;
using FedActors.Core.Vectors;

namespace FedActors.Bench.Aggregation;

/// <summary>
/// Measures how fast updates are added to the integer ring. The baselines are a copy-add loop with the same memory traffic and
/// the plain float32 loop that other runtimes use.
/// </summary>
internal static class ModelSumBench
{
    private const int Dimension = 25_000_000, Updates = 16, Repeats = 5, RoundUpdates = 64;
    private const long Weight = 600;
    private const float ValueMax = 1;

    private const string Unit = "GB/s of updates";

    /// <summary>Reports the best rate of the fold, the copy-add loop and the float32 loop, on 1 and 2 threads.</summary>
    public static void Throughput(BenchReport report)
    {
        float[][] updates = [.. Enumerable.Range(0, Updates).Select(slot => new GeneratedUpdate(Dimension, slot).Filled())];
        var sum = new ModelSum(Dimension, FixedPointScale.For(ValueMax, 1000, 1_000_000));
        var copy = new CopyAdd(Dimension);
        var plain = new PlainFloatSum(Dimension);
        foreach (IRangeRunner runner in (IRangeRunner[])[InlineRangeRunner.Instance, new PoolRangeRunner(2)])
        {
            double fold = double.MaxValue, limit = double.MaxValue, peer = double.MaxValue;
            for (int repeat = 0; repeat <= (report.IsQuick ? 2 : Repeats); repeat++)
            {
                sum.Reset();
                double foldSeconds = 0, limitSeconds = 0, peerSeconds = 0;
                foreach (float[] update in updates)
                {
                    // Interleave the three loops so that background load affects them equally.
                    foldSeconds += Seconds(() => sum.Fold(update, Weight, runner));
                    limitSeconds += Seconds(() => copy.Add(update, runner));
                    peerSeconds += Seconds(() => plain.Add(update, Weight, runner));
                }

                if (repeat > 0)
                {
                    // Discard the first repetition, which pages in the memory and warms up the JIT compiler.
                    fold = Math.Min(fold, foldSeconds);
                    limit = Math.Min(limit, limitSeconds);
                    peer = Math.Min(peer, peerSeconds);
                }
            }

            string threads = runner.Width == 1 ? "1 thread" : $"{runner.Width} threads";
            report.Ours($"ModelSum.Fold, {threads}", Rate(fold), Unit);
            report.Limit($"copy-add with the same memory traffic, {threads}", Rate(limit), Unit);
            report.Ours($"speed relative to copy-add, {threads}", limit / fold, "", atLeast: 0.9);
            report.Peer($"float32 loop acc += w * x, {threads}", Rate(peer), Unit, "vectorised but inexact; 12 bytes of memory "
                + "traffic per value, against 20 for the ring");
            report.Ours($"allocated per fold, {threads}", AllocatedPerFold(sum, updates, runner), "bytes", atMost: 0);
        }
    }

    /// <summary>
    /// Measures the peak memory of the process in a round of 64 updates of 25 million elements. The updates are generated in
    /// chunks, summed and applied to the model in place.
    /// </summary>
    public static void RoundMemory(BenchReport report)
    {
        long begin = Stopwatch.GetTimestamp();
        int updates = report.IsQuick ? 8 : RoundUpdates;
        var model = new float[Dimension];
        var sum = new ModelSum(Dimension, FixedPointScale.For(ValueMax, 1000, 1_000_000));
        var runner = new PoolRangeRunner(2);
        for (int slot = 0; slot < updates; slot++)
        {
            sum.Fold(new GeneratedUpdate(Dimension, slot), Weight, runner);
        }

        Close(sum, model);
        report.Limit("the model alone", Dimension * sizeof(float) / 1e6, "MB");
        report.Ours(
            $"peak resident memory, {updates} updates x 25 M", Machine.PeakResidentMegabytes(), "MB", atMost: 400,
            note: $"in {Stopwatch.GetElapsedTime(begin).TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture)} s, "
                + "including data generation");
    }

    /// <summary>Measures the float32 loop in numpy, if numpy is installed.</summary>
    public static void NumpyPeer(BenchReport report)
    {
        string program = string.Join('\n',
            "import numpy as np, time",
            $"d, n = {Dimension}, {Updates}",
            "x = [np.full(d, 0.5, np.float32) for _ in range(n)]",
            "acc, best = np.zeros(d, np.float32), 1e9",
            $"for _ in range({(report.IsQuick ? 2 : Repeats)}):",
            "    t = time.perf_counter()",
            $"    for u in x: acc += np.float32({Weight}) * u",
            "    best = min(best, time.perf_counter() - t)",
            "print(best)");
        string? answer = PythonPeer.Run(program);
        report.Peer(
            "numpy acc += w * x, 1 thread",
            double.TryParse(answer, CultureInfo.InvariantCulture, out double seconds) ? Rate(seconds) : null,
            Unit,
            answer is null ? "python3-numpy is not installed" : null);
    }

    private static double Rate(double seconds) => (double)Updates * Dimension * sizeof(float) / seconds / 1e9;

    private static double AllocatedPerFold(ModelSum sum, float[][] updates, IRangeRunner runner)
    {
        sum.Reset();
        long before = GC.GetTotalAllocatedBytes(precise: true);
        foreach (float[] update in updates)
        {
            sum.Fold(update, Weight, runner);
        }

        return (double)(GC.GetTotalAllocatedBytes(precise: true) - before) / updates.Length;
    }

    private static double Seconds(Action fold)
    {
        long begin = Stopwatch.GetTimestamp();
        fold();
        return Stopwatch.GetElapsedTime(begin).TotalSeconds;
    }

    private static void Close(ModelSum sum, float[] model)
    {
        Span<double> mean = stackalloc double[4096];
        for (int offset = 0; offset < Dimension; offset += mean.Length)
        {
            Span<double> chunk = mean[..Math.Min(mean.Length, Dimension - offset)];
            Span<float> target = model.AsSpan(offset, chunk.Length);
            sum.MeanInto(chunk, offset, sum.TotalWeight);
            for (int i = 0; i < chunk.Length; i++)
            {
                target[i] = (float)(target[i] + chunk[i]);
            }
        }
    }

    /// <summary>
    /// The memory-bandwidth limit: reads float32 values, reads and writes int64 values, and does almost no arithmetic.
    /// </summary>
    private sealed class CopyAdd(int dimension)
    {
        // Aligned like the ring in ModelSum, so that both have the same memory access pattern.
        private readonly Memory<long> _cells = ModelSum.AlignedRing(dimension);

        public void Add(float[] update, IRangeRunner runner) => runner.Run(runner.Width, part =>
        {
            int begin = (int)((long)dimension * part / runner.Width) / 16 * 16;
            int end = part + 1 == runner.Width ? dimension / 16 * 16 : (int)((long)dimension * (part + 1) / runner.Width) / 16 * 16;
            ref int source = ref MemoryMarshal.GetReference(MemoryMarshal.Cast<float, int>(update));
            ref long target = ref MemoryMarshal.GetReference(_cells.Span);
            for (int i = begin; i < end; i += 16)
            {
                (Vector512<long> low, Vector512<long> high) = Vector512.Widen(Vector512.LoadUnsafe(ref source, (nuint)i));
                (Vector512.LoadUnsafe(ref target, (nuint)i) + low).StoreUnsafe(ref target, (nuint)i);
                (Vector512.LoadUnsafe(ref target, (nuint)i + 8) + high).StoreUnsafe(ref target, (nuint)i + 8);
            }
        });
    }

    /// <summary>The summation that other frameworks use: float32 in place, rounded at every step.</summary>
    private sealed class PlainFloatSum(int dimension)
    {
        private readonly float[] _cells = new float[dimension];

        public void Add(float[] update, float weight, IRangeRunner runner) => runner.Run(runner.Width, part =>
        {
            int begin = (int)((long)dimension * part / runner.Width), end = (int)((long)dimension * (part + 1) / runner.Width);
            Span<float> cells = _cells.AsSpan(begin..end);
            System.Numerics.Tensors.TensorPrimitives.MultiplyAdd(update.AsSpan(begin..end), weight, cells, cells);
        });
    }
}
