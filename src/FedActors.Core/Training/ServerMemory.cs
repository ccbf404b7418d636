namespace FedActors.Core.Training;

/// <summary>
/// Holds the strategy's server vectors, such as momentum, for the last committed round and for the round being closed. The
/// vectors are stored before the record that refers to them.
/// </summary>
internal sealed class ServerMemory(AggregatorPorts ports)
{
    private ModelVector? _present;
    private ModelVector? _next;

    /// <summary>Loads the vectors of the last committed round, or initialises them.</summary>
    public void Open(int sharedLength, RoundRecord? last)
    {
        if (last is null || ports.Strategy.ServerVectors.Count == 0)
        {
            _present = SharedLayout.InitialServer(SharedLayout.ModelLength(sharedLength, ports.Strategy), ports.Strategy);
            return;
        }

        ModelVector stored =
            last.ServerVectors is { } digest && Store().Find(digest) is { } found ? found : throw new MalformedInputException(
            $"run {last.RunId}",
            $"round {last.Round} is committed, but the server state of its strategy {ports.Strategy.Name} "
            + $"({last.ServerVectors?.Short ?? "no digest recorded"}) is not in the store. Restore the store from a backup that "
            + "contains this state.");
        _present = SharedLayout.CompleteServer(stored, SharedLayout.ModelLength(sharedLength, ports.Strategy), ports.Strategy);
        Store().Keep(last.ServerVectors.Value);
    }

    /// <summary>
    /// Returns a working copy for the round being closed, float32[d] per vector; empty if the strategy has none.
    /// </summary>
    public Span<float> Begin()
    {
        _next = _present?.Copy();
        return _next is null ? default : _next.Values;
    }

    /// <summary>Stores the working copy durably and returns its digest, or null if there is none.</summary>
    public Sha256Digest? Put() => _next is null ? null : Store().Put(_next);

    /// <summary>Makes the working copy current, once the round is committed.</summary>
    public void Commit() => (_present, _next) = (_next ?? _present, null);

    private Core.Edges.IModelStore Store() => ports.ServerVectors ?? throw new InvariantBrokenException(
        $"The strategy {ports.Strategy.Name} has server vectors, but this aggregator has no store for them.");
}
