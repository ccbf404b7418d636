using System.Diagnostics;
using FedActors.Bench.Harness;
using FedActors.Core.Compression;
using FedActors.Core.Edges;
using FedActors.Core.Randomness;

namespace FedActors.Bench.Compression;

/// <summary>Measures compressing and decompressing an update on one core, compared with copying it twice.</summary>
internal static class CompressionBench
{
    private const int Dimension = 10_000_000, Piece = 2048;

    private const string Unit = "GB/s of float32";

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);

    /// <summary>Reports the encoding and decoding speed and the relative size for each compression method.</summary>
    public static void Run(BenchReport report)
    {
        float[] update = Filled(), read = new float[Dimension];
        int repeats = report.IsQuick ? 2 : 7;
        report.Limit("copying the update twice", Rate(Best(repeats, () =>
        {
            update.CopyTo(read, 0);
            read.CopyTo(update, 0);
        })), Unit);
        foreach ((string what, UpdateCompression compression, double? atLeast) in (IReadOnlyList<(string, UpdateCompression, double?)>)
        [
            ("int8", new() { Values = ValueCode.Int8 }, 2),
            ("int4", new() { Values = ValueCode.Int4 }, 2),
            ("rotation and int4", new() { Values = ValueCode.Int4, Rotation = true }, 0.8),
            ("rotation and sign", new() { Values = ValueCode.Sign, Rotation = true }, null),
            ("top-k 1 %", new() { TopShare = 0.01, ErrorFeedback = true }, 0.5),
            ("top-k 10 % and int8", new() { TopShare = 0.1, Values = ValueCode.Int8, ErrorFeedback = true }, null),
        ])
        {
            var plan = new CodePlan(compression, UpdateParts.Model(Dimension));
            CodedUpdate? coded = null;
            double encode = Best(repeats, () => coded = UpdateEncoder.Encode(plan, update, 1));
            double decode = Best(repeats, () => Decode(coded!, read));
            report.Ours($"{what}: encode and decode", Rate(encode + decode), Unit, atLeast: atLeast, note: $"encode alone {Rate(encode):0.00}, decode alone {Rate(decode):0.00}");
            report.Ours($"{what}: file", 100.0 * coded!.Length / Dimension / sizeof(float), "% of float32");
        }
    }

    private static void Decode(CodedUpdate coded, float[] values)
    {
        IUpdateSource source = coded.Open();

        // Read in the chunk size that the aggregator uses.
        for (int at = 0; at < values.Length; at += Piece)
        {
            source.Read(at, values.AsSpan(at, Math.Min(Piece, values.Length - at)));
        }
    }

    private static double Best(int repeats, Action action)
    {
        // The JIT compiler needs a few tenths of a second to produce optimised code, and longer on a busy machine.
        for (long begin = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(begin) < WarmUp;)
        {
            action();
        }

        double best = double.MaxValue;
        for (int i = 0; i < repeats; i++)
        {
            long begin = Stopwatch.GetTimestamp();
            action();
            best = Math.Min(best, Stopwatch.GetElapsedTime(begin).TotalSeconds);
        }

        return best;
    }

    private static double Rate(double seconds) => (double)Dimension * sizeof(float) / seconds / 1e9;

    private static float[] Filled()
    {
        var random = new SeededRandom(1, 0, 0, RandomPurpose.World);
        var update = new float[Dimension];
        for (int i = 0; i < update.Length; i++)
        {
            update[i] = (float)random.NextGaussian();
        }

        return update;
    }
}
