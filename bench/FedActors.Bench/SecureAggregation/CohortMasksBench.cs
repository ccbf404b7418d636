using FedActors.Bench.Harness;
using FedActors.Core.Identity;
using FedActors.Core.Queries;
using FedActors.Core.Rounds;
using FedActors.Federation.InProcess;

namespace FedActors.Bench.SecureAggregation;

/// <summary>
/// Measures the time that masking adds to a round in one process. There is no site computation, network or disk, so the ratio
/// is an upper bound for real rounds.
/// </summary>
internal static class CohortMasksBench
{
    private const int Sites = 10;

    public static void Run(BenchReport report)
    {
        // A regression's score, information matrix and deviance, at 15 integers per value.
        foreach (int terms in (int[])[10, 50])
        {
            int length = 15 * (terms + (terms * (terms + 1) / 2) + 1), rounds = report.IsQuick ? 300 : 1000;
            double Best(bool isMasked) => Enumerable.Range(0, 3).Min(_ => Milliseconds(Sites, length, rounds, isMasked));
            double plain = Best(isMasked: false), masked = Best(isMasked: true);
            report.Ours($"processor time of a plain round, {Sites} sites, {terms} terms", plain, "ms");
            report.Ours("processor time of a masked round", masked, "ms", note: $"{(masked - plain) / Sites:0.000} ms more for each site");
        }
    }

    /// <summary>Each site masks with every other, so its own time grows with their number.</summary>
    public static void RunLargeCohorts(BenchReport report)
    {
        // An answer of a contest on a narrow table.
        const int Length = 5000, Rounds = 10;
        Milliseconds(Sites, Length, Rounds, isMasked: true);
        foreach (int sites in report.IsQuick ? (int[])[30] : [30, 100, 300])
        {
            double first = Milliseconds(sites, Length, rounds: 1, isMasked: true);
            double later = ((Rounds * Milliseconds(sites, Length, Rounds, isMasked: true)) - first) / (Rounds - 1);
            report.Ours($"{sites} sites: a site's processor time for a masked answer of 40 kB", later / sites, "ms",
                note: $"{first / sites:0} ms for the first, which agrees on the keys");
        }
    }

    private static double Milliseconds(int sites, int length, int rounds, bool isMasked)
    {
        RunOptions run = new RunOptions { RunId = "masks", Seed = 1, RoundsMax = 1, CohortSize = 1 }
            .ForQueries(new QueryOptions([.. Enumerable.Range(0, sites).Select(site => new ClientId(site))], isMasked));
        TimeSpan before = Environment.CpuUsage.TotalTime;
        QueryOutcome outcome = InProcessQueries.Run(
            run, default, new Idle(length, rounds), _ => new Idle(length, rounds), threads: 1, new MemoryJournal(), new MemoryModelStore(),
            observe: null, CancellationToken.None);
        return outcome.Result is null ? throw new InvalidOperationException(outcome.End.Detail)
            : (Environment.CpuUsage.TotalTime - before).TotalMilliseconds / rounds;
    }

    private sealed class Idle(int length, int rounds) : IQuerySource, IQueryAnswerer
    {
        public byte[] Start() => BitConverter.GetBytes(0);

        public Query? Ask(ReadOnlyMemory<byte> state) => BitConverter.ToInt32(state.Span) < rounds ? new Query(state.ToArray(), length) : null;

        public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total) => BitConverter.GetBytes(BitConverter.ToInt32(state.Span) + 1);

        public byte[] Finish(ReadOnlyMemory<byte> state) => [];

        public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation) => new long[length];
    }
}
