namespace FedActors.Simulation.Chaos;

/// <summary>
/// A test computation that exposes any bit error: each query is a hash of all earlier sums, and the lengths of queries and
/// answers vary.
/// </summary>
/// <remarks>The state consists of one byte with the number of finished rounds, followed by the hash of all sums so far.</remarks>
internal sealed class ChaosComputation(int rounds) : IQuerySource
{
    private const int AnswerLengthMax = 12;

    public int Rounds => rounds;

    /// <summary>Whether most queries are in a series, as the levels of trees are.</summary>
    public bool HasSeries { get; init; }

    public int CheckpointEvery { get; init; } = 1;

    public SimulatedComputation Among(int sites, bool isMasked) =>
        new(this, sites, site => new Site(site), isMasked) { RowsOf = _ => ChaosTask.ExamplesMax, HasFollowUps = HasSeries };

    public byte[] Start() => new byte[1 + SHA256.HashSizeInBytes];

    public Query? Ask(ReadOnlyMemory<byte> state) => state.Span[0] == rounds ? null
        : new Query([.. state.Span, .. new byte[state.Span[1] % 7]], AnswerLengthOf(state.Span))
        {
            IsInSeries = HasSeries && state.Span[3] % 16 != 1,
        };

    public bool IsCheckpointDue(ReadOnlyMemory<byte> state) => state.Span[0] % CheckpointEvery == 0;

    public (byte[] State, bool MayLag) Restore(byte[] checkpoint) => (checkpoint, CheckpointEvery > 1);

    public Query Describe(byte[] query) => new(query, AnswerLengthOf(query));

    public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total) =>
        [(byte)(state.Span[0] + 1), .. SHA256.HashData([.. state.Span, .. MemoryMarshal.AsBytes(total.Span)])];

    public byte[] Finish(ReadOnlyMemory<byte> state) => state[1..].ToArray();

    /// <summary>
    /// Returns the expected query of each round followed by the expected result, computed directly without the round protocol,
    /// masks or faults.
    /// </summary>
    public List<byte[]> Expected(int sites)
    {
        List<byte[]> blobs = [];
        byte[] state = Start();
        while (Ask(state) is { } query)
        {
            var total = new long[query.AnswerLength];
            for (int site = 0; site < sites; site++)
            {
                total = [.. total.Zip(AnswerOf(new ClientId(site), query.Body), (sum, value) => unchecked(sum + value))];
            }

            blobs.Add(query.Body);
            state = Update(state, total);
        }

        return [.. blobs, Finish(state)];
    }

    /// <summary>The values fill all 64 bits, so that sums wrap around.</summary>
    public static long[] AnswerOf(ClientId site, ReadOnlySpan<byte> query)
    {
        long hash = BitConverter.ToInt64(SHA256.HashData([.. query, .. BitConverter.GetBytes(site.Value)]));
        return [.. Enumerable.Range(1, AnswerLengthOf(query)).Select(place => unchecked(hash * place))];
    }

    private static int AnswerLengthOf(ReadOnlySpan<byte> state) => 1 + (state[2] % AnswerLengthMax);

    private sealed class Site(ClientId site) : IQueryAnswerer
    {
        public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation) => AnswerOf(site, query.Span);
    }
}
