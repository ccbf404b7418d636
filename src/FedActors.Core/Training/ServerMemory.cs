namespace FedActors.Core.Training;

/// <summary>
/// The vectors that a strategy's server keeps from round to round, such as momentum: those of the last committed round, and those
/// that the round being closed would leave. They are stored before the record that names them.
/// </summary>
internal sealed class ServerMemory(AggregatorPorts ports)
{
    private ModelVector? _present;
    private ModelVector? _next;

    /// <summary>Reads what the last committed round left, or begins.</summary>
    public void Open(int sharedLength, RoundRecord? last)
    {
        if (last is null || ports.Strategy.ServerVectors.Count == 0)
        {
            _present = SharedLayout.InitialServer(SharedLayout.ModelLength(sharedLength, ports.Strategy), ports.Strategy);
            return;
        }

        _present = last.ServerVectors is { } digest && Store().Find(digest) is { } found ? found : throw new MalformedInputException(
            $"run {last.RunId}",
            $"round {last.Round} is committed, but what its strategy {ports.Strategy.Name} remembers ({last.ServerVectors?.Short ?? "nothing is named"}) is not in the store. Restore the store from a copy that has it.");
        Store().Keep(last.ServerVectors.Value);
    }

    /// <summary>
    /// A copy for the round being closed to change, float32[d] for each vector; empty where the strategy keeps none.
    /// </summary>
    public Span<float> Begin()
    {
        _next = _present?.Copy();
        return _next is null ? default : _next.Values;
    }

    /// <summary>Stores that copy durably; null where there is none.</summary>
    public Sha256Digest? Put() => _next is null ? null : Store().Put(_next);

    /// <summary>The round is committed.</summary>
    public void Commit() => (_present, _next) = (_next ?? _present, null);

    private Core.Edges.IModelStore Store() => ports.ServerVectors ?? throw new InvariantBrokenException($"The strategy {ports.Strategy.Name} has vectors to keep, and this aggregator no place for them.");
}
