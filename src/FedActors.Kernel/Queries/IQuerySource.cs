namespace FedActors.Core.Queries;

/// <summary>
/// The aggregator's half of a computation: it chooses each query from the exact sum of the sites' answers to the one before.
/// State, queries and the result are opaque bytes. Every method is a pure function, so a new leader continues from the stored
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

/// <summary>What one round asks of every site.</summary>
/// <param name="AnswerLength">How many int64 values each answer has.</param>
internal sealed record Query(byte[] Body, int AnswerLength)
{
    /// <summary>The greatest <see cref="AnswerLength"/>: 64 MiB an answer.</summary>
    public const int AnswerLengthMax = 1 << 23;

    /// <summary>What the round does, for progress displays, such as "glm: iteration 3".</summary>
    public string Purpose { get; init; } = "";
}
