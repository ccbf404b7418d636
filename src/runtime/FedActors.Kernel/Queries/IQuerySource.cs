namespace FedActors.Core.Queries;

/// <summary>
/// The aggregator's side of a computation. It chooses each query from the exact sum of the answers to the previous query. The
/// state, queries and result are opaque bytes. Every method is a pure function, so a new leader can resume from the stored
/// state.
/// </summary>
internal interface IQuerySource
{
    /// <summary>Returns the state before the first query.</summary>
    byte[] Start();

    /// <summary>Returns the next query, or null if the computation has finished.</summary>
    Query? Ask(ReadOnlyMemory<byte> state);

    /// <summary>Returns the state after a round.</summary>
    /// <param name="total">
    /// The sum, modulo 2^64, of all sites' answers to the query that <see cref="Ask"/> returned for this state.
    /// </param>
    /// <exception cref="MalformedInputException">
    /// The computation cannot be performed on the sites' data. The run fails with this exception's message.
    /// </exception>
    byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total);

    /// <summary>
    /// Returns the state in which other sites answer, or in which they do other shares of the work. It replaces the state's
    /// query, which has no sum. Called only if the run's sites may change.
    /// </summary>
    byte[] Regroup(ReadOnlyMemory<byte> state, IReadOnlyList<Attendee> cohort) => throw new NotSupportedException();

    /// <summary>Returns the result of a finished computation, given its final state.</summary>
    byte[] Finish(ReadOnlyMemory<byte> state);

    /// <summary>
    /// Whether to store this state as a checkpoint. A computation with a large state may skip checkpoints; a new leader then
    /// replays the rounds after the last checkpoint.
    /// </summary>
    bool IsCheckpointDue(ReadOnlyMemory<byte> state) => true;

    /// <summary>Returns a self-contained checkpoint of a state, including any external data that the state refers to.</summary>
    byte[] Checkpoint(byte[] state) => state;

    /// <summary>
    /// Loads a checkpoint. Returns the stored state, and a flag that is true if rounds may have been committed after this
    /// checkpoint.
    /// </summary>
    (byte[] State, bool MayLag) Restore(byte[] checkpoint) => (checkpoint, false);

    /// <summary>
    /// Rebuilds a committed query from its body. Called only if the restored checkpoint is older than the last committed round.
    /// </summary>
    Query Describe(byte[] query) => throw new NotSupportedException();
}

/// <summary>The query that one round sends to every site.</summary>
/// <param name="AnswerLength">The number of int64 values in each site's answer.</param>
internal sealed record Query(byte[] Body, int AnswerLength)
{
    /// <summary>The maximum <see cref="AnswerLength"/>, which corresponds to 64 MiB per answer.</summary>
    public const int AnswerLengthMax = 1 << 23;

    /// <summary>A description of the round for progress displays, such as "glm: iteration 3".</summary>
    public string Purpose { get; init; } = "";

    /// <summary>Whether the query is one of a long series, in which one round may send several.</summary>
    public bool IsInSeries { get; init; }

    /// <summary>Whether a site answers with the share of the work that its <see cref="Attendee.Stride"/> gives.</summary>
    public bool IsSampled { get; init; }

    /// <summary>Whether the model has been fitted. The run waits here for a shift that is owed its turn.</summary>
    public bool IsScoring { get; init; }
}
