namespace FedActors.Core.Training;

/// <summary>
/// Holds the strategy's server vectors, such as momentum, for the last committed round and for the round being closed. The
/// vectors are stored before the record that refers to them.
/// </summary>
internal sealed class ServerMemory(AggregatorPorts ports)
{
    private ModelVector? _present;
    private ModelVector? _next;
    private RoundRecord? _last;
    private int _sharedLength;
    private bool _isOverwritten;

    /// <summary>Loads the vectors of the last committed round, or initialises them.</summary>
    public void Open(int sharedLength, RoundRecord? last)
    {
        (_sharedLength, _last) = (sharedLength, last);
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
    /// Returns the vectors that the round being closed may change, float32[d] each; empty if the strategy has none. If a round
    /// closes in place, these are the present vectors, and an attempt that is not committed makes the next one load them again.
    /// </summary>
    public Span<float> Begin()
    {
        if (_isOverwritten)
        {
            _present = _next = null;
            Open(_sharedLength, _last);
        }

        _isOverwritten = ports.ClosesInPlace;
        _next = _isOverwritten ? _present : _present?.Copy();
        return _next is null ? default : _next.Values;
    }

    /// <summary>Stores the changed vectors durably and returns its digest, or null if there is none.</summary>
    public Sha256Digest? Put() => _next is null ? null : Store().Put(_next);

    /// <summary>Makes the changed vectors current, once the round is committed.</summary>
    public void Commit(RoundRecord committed) =>
        (_present, _next, _last, _isOverwritten) = (_next ?? _present, null, committed, false);

    private Core.Edges.IModelStore Store() => ports.ServerVectors ?? throw new InvariantBrokenException(
        $"The strategy {ports.Strategy.Name} has server vectors, but this aggregator has no store for them.");
}
