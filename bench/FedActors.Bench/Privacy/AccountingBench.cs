using System.Diagnostics;
using FedActors.Bench.Harness;
using FedActors.Core.Edges;
using FedActors.Core.Privacy.Accounting;
using FedActors.Federation.Tasks;
using FedActors.Security.Accounting;
using FedActors.Security.Noise;

namespace FedActors.Bench.Privacy;

/// <summary>
/// Measures the privacy accountants on the longest published configuration, and discrete noise compared with its random bytes.
/// </summary>
internal static class AccountingBench
{
    // The TensorFlow Privacy tutorial with 60 epochs. The classic conversion gives an epsilon of 3.0083.
    private const int Steps = 14_062;
    private const double Noise = 1.1, Rate = 256.0 / 60_000, Delta = 1e-5, SecondsMax = 1, DrawsMin = 1.5e6;

    public static void Accountants(BenchReport report)
    {
        PrivacyEvent[] events = [new PrivacyEvent.SampledGaussian(Noise, Rate, Steps)];
        IPrivacyAccountant ledger = new PldAccountant(), rdp = new RdpAccountant();
        ledger.Epsilon(events, Delta);
        double tight = 0, loose = 0, pldSeconds = double.MaxValue, nextSeconds = double.MaxValue, rdpSeconds = double.MaxValue;
        for (int attempt = 0; attempt < (report.IsQuick ? 2 : 5); attempt++)
        {
            // Use a new accountant each time, to measure the first query. The query for the next round is measured separately.
            pldSeconds = Math.Min(pldSeconds, Seconds(() => tight = new PldAccountant().Epsilon(events, Delta)));
            PrivacyEvent next = new PrivacyEvent.SampledGaussian(Noise, Rate, Steps + attempt + 1);
            nextSeconds = Math.Min(nextSeconds, Seconds(() => ledger.Epsilon([next], Delta)));
            rdpSeconds = Math.Min(rdpSeconds, Seconds(() => loose = rdp.Epsilon(events, Delta)));
        }

        report.Ours($"pld of {Steps} steps", pldSeconds, "s", atMost: SecondsMax, note: $"epsilon {tight:0.0000}");
        report.Ours("pld, one step more", nextSeconds * 1e3, "ms");
        report.Limit($"rdp of {Steps} steps", rdpSeconds, "s", $"epsilon {loose:0.0000}: faster, but a looser bound");
    }

    public static void Samplers(BenchReport report)
    {
        var system = new SystemRandomness();
        int draws = report.IsQuick ? 1_000_000 : 10_000_000;
        var ring = new long[draws / 10];
        double exact = Best(ring, new DiscreteGaussian(1_000_003, 7, system).AddTo), skellam = Best(ring, new Skellam(142_857, system).AddTo);
        report.Ours("discrete Gaussian, sigma 378", ring.Length / exact / 1e6, "M draws/s", atLeast: DrawsMin / 1e6);
        report.Ours("Skellam, sigma 378", ring.Length / skellam / 1e6, "M draws/s");
        report.Limit("operating system's random bytes, 32 per sample", ring.Length / Best(ring, values => Fill(system, values.Length * 32)) / 1e6, "M draws/s");
    }

    private static void Fill(ISecretRandomness randomness, int bytes)
    {
        var buffer = new byte[4096];
        for (int done = 0; done < bytes; done += buffer.Length)
        {
            randomness.Fill(buffer);
        }
    }

    private delegate void Filling(Span<long> ring);

    private static double Best(long[] ring, Filling fill) => Enumerable.Range(0, 10).Min(_ => Seconds(() => fill(ring)));

    private static double Seconds(Action action)
    {
        long begin = Stopwatch.GetTimestamp();
        action();
        return Stopwatch.GetElapsedTime(begin).TotalSeconds;
    }
}
