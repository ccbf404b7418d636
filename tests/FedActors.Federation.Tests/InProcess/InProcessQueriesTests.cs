using System.Runtime.InteropServices;
using FedActors.Core;
using FedActors.Core.Identity;
using FedActors.Core.Queries;
using FedActors.Core.Rounds;
using FedActors.Federation.InProcess;

namespace FedActors.Federation.Tests.InProcess;

public sealed class InProcessQueriesTests
{
    private readonly MemoryJournal _journal = new();
    private readonly MemoryModelStore _models = new();

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 3)]
    public void More_than_a_thousand_rounds_give_the_exact_sum(bool isMasked, int threads)
    {
        QueryOutcome outcome = Run(new Counting(rounds: 1100), sites: 3, isMasked, threads);

        // Site s answers s + 1 times the round.
        Assert.Equal(6L * 1100 * 1101 / 2, BitConverter.ToInt64(outcome.Result));
        Assert.Equal([1100], _journal.Read("sums").Where(QueryBlob.IsResult).Select(record => record.Round.Value));
    }

    [Fact]
    public void Queries_and_answers_of_megabytes_are_masked_and_summed() =>
        Assert.Equal(10 + 20, BitConverter.ToInt64(Run(new Counting(rounds: 2) { Length = 300_001 }, sites: 4, isMasked: true).Result));

    [Fact]
    public void Stopped_run_continues_from_its_journal_and_a_finished_one_asks_nothing()
    {
        using var stop = new CancellationTokenSource();
        var source = new Counting(rounds: 50);
        QueryOutcome stopped = Run(source, sites: 3, isMasked: true, stop: stop);
        Assert.Equal((RunEndReason.Stopped, null), (stopped.End.Reason, stopped.Result));

        Assert.Contains("use a new run name", Run(source, sites: 4, isMasked: true).End.Detail);
        Assert.Throws<MalformedInputException>(() => Run(new Counting(rounds: 50) { Length = 2 }, sites: 3, isMasked: true));
        Assert.All([1, 2], _ => Assert.Equal(6L * 50 * 51 / 2, BitConverter.ToInt64(Run(source, sites: 3, isMasked: true).Result)));
        Assert.Equal(50, _journal.Read("sums").Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Run_with_a_lagging_checkpoint_repeats_the_rounds_after_it(bool isMasked)
    {
        using var stop = new CancellationTokenSource();
        var source = new Counting(rounds: 500) { Interval = 1000 };
        int committed = Run(source, sites: 3, isMasked, stop: stop).End.CommittedRounds;

        Assert.Equal(6L * 500 * 501 / 2, BitConverter.ToInt64(Run(source, sites: 3, isMasked).Result));
        Assert.Equal(500 + committed, _journal.Read("sums").Count);
        Assert.Single(_journal.Read("sums").SkipLast(1).DistinctBy(record => record.ServerVectors));
    }

    [Fact]
    public void Two_sites_cannot_mask() =>
        Assert.Contains("Secure aggregation needs 3 or more sites", Assert.Throws<ArgumentException>(() => Run(new Counting(1), 2, isMasked: true)).Message);

    [Fact]
    public void A_rehearsal_without_the_cipher_gives_the_same_sum()
    {
        QueryOutcome outcome = Run(new Counting(rounds: 2) { Length = 9 }, sites: 60, isMasked: true, skipsPairMasks: true);

        Assert.Equal((1 + 2) * (60 * 61 / 2), BitConverter.ToInt64(outcome.Result));
    }

    private QueryOutcome Run(
        Counting source, int sites, bool isMasked, int threads = 2, CancellationTokenSource? stop = null,
        bool skipsPairMasks = false)
    {
        RunOptions run = new RunOptions { RunId = "sums", Seed = 1, RoundsMax = 1, CohortSize = 1 }
            .ForQueries(new QueryOptions([.. Enumerable.Range(0, sites).Select(site => new ClientId(site))], isMasked));
        void Observe(Instant now, RunEvent happened)
        {
            if (happened is RunEvent.RoundCommitted { Record.Round.Value: 2 })
            {
                stop?.Cancel();
            }
        }

        return InProcessQueries.Run(
            run, default, source, site => new Multiplying(site.Value + 1), threads, _journal, _models, Observe,
            stop?.Token ?? default, skipsPairMasks: skipsPairMasks);
    }

    /// <summary>
    /// A computation whose state is the round and the running total. A query starts with the round and is as long as its
    /// answer.
    /// </summary>
    private sealed class Counting(int rounds) : IQuerySource
    {
        public int Length { get; init; } = 1;

        /// <summary>The number of rounds between checkpoints.</summary>
        public int Interval { get; init; } = 1;

        public bool IsCheckpointDue(ReadOnlyMemory<byte> state) => BitConverter.ToInt64(state.Span) % Interval == 0;

        public (byte[] State, bool MayLag) Restore(byte[] checkpoint) => (checkpoint, Interval > 1);

        public Query Describe(byte[] query) => new(query, Length);

        public byte[] Start() => Bytes([1, 0]);

        public Query? Ask(ReadOnlyMemory<byte> state) => BitConverter.ToInt64(state.Span) is var round && round > rounds ? null
            : new Query(Bytes([round, .. new long[Length - 1]]), Length);

        public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total) => total.Span.ContainsAnyExcept(total.Span[0])
            ? throw new MalformedInputException("total", "its values differ.")
            : Bytes([BitConverter.ToInt64(state.Span) + 1, BitConverter.ToInt64(state.Span[8..]) + total.Span[0]]);

        public byte[] Finish(ReadOnlyMemory<byte> state) => state[8..].ToArray();

        private static byte[] Bytes(ReadOnlySpan<long> values) => MemoryMarshal.AsBytes(values).ToArray();
    }

    private sealed class Multiplying(int factor) : IQueryAnswerer
    {
        public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation) =>
            [.. Enumerable.Repeat(factor * BitConverter.ToInt64(query.Span), query.Length / sizeof(long))];
    }
}
