namespace FedActors.Runs.Tabular;

/// <summary>Keeps the failure of an analysis as an object, because the end of a run has it only as a sentence.</summary>
internal sealed class WatchedSource(IQuerySource source) : IQuerySource
{
    /// <summary>The last failure, or null.</summary>
    public AnalysisFailedException? Failure { get; private set; }

    public byte[] Start() => Watch(source.Start);

    public Query? Ask(ReadOnlyMemory<byte> state) => Watch(() => source.Ask(state));

    public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total) => Watch(() => source.Update(state, total));

    public byte[] Regroup(ReadOnlyMemory<byte> state, IReadOnlyList<Attendee> cohort) =>
        Watch(() => source.Regroup(state, cohort));

    public byte[] Finish(ReadOnlyMemory<byte> state) => Watch(() => source.Finish(state));

    public bool IsCheckpointDue(ReadOnlyMemory<byte> state) => Watch(() => source.IsCheckpointDue(state));

    public byte[] Checkpoint(byte[] state) => Watch(() => source.Checkpoint(state));

    public (byte[] State, bool MayLag) Restore(byte[] checkpoint) => Watch(() => source.Restore(checkpoint));

    public Query Describe(byte[] query) => Watch(() => source.Describe(query));

    private T Watch<T>(Func<T> step)
    {
        try
        {
            return step();
        }
        catch (AnalysisFailedException failure)
        {
            Failure = failure;
            throw;
        }
    }
}
