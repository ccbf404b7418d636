namespace FedActors.Core.Queries;

/// <summary>
/// The aggregator's side of a computation. It chooses each query from the exact sum of the answers to the previous query. The
/// state, queries and result are opaque bytes. Every method is a pure function, so a new leader can resume from the stored
/// state.
/// </summary>
internal interface IQuerySource
{
    /// <summary>The state before the first query.</summary>
    byte[] Start();

    /// <summary>The next query; null if the computation has finished.</summary>
    Query? Ask(ReadOnlyMemory<byte> state);

    /// <summary>The state after a round.</summary>
    /// <param name="total">The sum of all sites' answers to <see cref="Ask"/> of that state, modulo 2^64.</param>
    /// <exception cref="MalformedInputException">
    /// The data do not allow the computation. The run fails with this message.
    /// </exception>
    byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total);

    /// <summary>The result of a finished state.</summary>
    byte[] Finish(ReadOnlyMemory<byte> state);

    /// <summary>
    /// Whether to store this state. A source with a large state may skip rounds; a new leader then repeats the rounds after the
    /// last checkpoint.
    /// </summary>
    bool IsCheckpointDue(ReadOnlyMemory<byte> state) => true;

    /// <summary>Returns the stored form of a state, including any data that the state only refers to.</summary>
    byte[] Checkpoint(byte[] state) => state;

    /// <summary>Loads a checkpoint. Returns its state, and whether later rounds may have been committed without one.</summary>
    (byte[] State, bool MayLag) Restore(byte[] checkpoint) => (checkpoint, false);

    /// <summary>Rebuilds a committed query from its body. It is called only after a checkpoint that lags.</summary>
    Query Describe(byte[] query) => throw new NotSupportedException();
}

/// <summary>The query that one round sends to every site.</summary>
/// <param name="AnswerLength">The number of int64 values in each answer.</param>
internal sealed record Query(byte[] Body, int AnswerLength)
{
    /// <summary>The maximum <see cref="AnswerLength"/>, which is 64 MiB per answer.</summary>
    public const int AnswerLengthMax = 1 << 23;

    /// <summary>A description of the round for progress displays, such as "glm: iteration 3".</summary>
    public string Purpose { get; init; } = "";
}
