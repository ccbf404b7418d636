namespace FedActors.Simulation.Cluster;

/// <summary>A centre's disk: what was finished there outlives its processes.</summary>
internal sealed class SiteDisk : IFinishedUpdates
{
    private FinishedUpdate? _kept;

    /// <summary>What the centre keeps from round to round.</summary>
    public VolatileMemory Memory { get; } = new();

    /// <summary>What the centre has been told of runs, so that a leader who contradicts another is found out here too.</summary>
    public SiteMemory Seen { get; } = new(() => default);

    public void Save(FinishedUpdate update) => _kept = update;

    public FinishedUpdate? Load() => _kept;

    public void Drop() => _kept = null;
}

/// <summary>
/// A centre's memory as one training sees it: the real job may be done long before virtual time says so, and what it keeps must not be there if the
/// centre vanishes in between.
/// </summary>
internal sealed class StagedMemory(VolatileMemory memory) : ICentreMemory
{
    private readonly List<Action> _waiting = [];

    public float[]? Find(string name, RoundNumber before) => memory.Find(name, before);

    public void Save(string name, RoundNumber round, float[] values, bool isProvisional) =>
        _waiting.Add(() => memory.Save(name, round, values, isProvisional));

    public void Settle(RoundNumber round) => _waiting.Add(() => memory.Settle(round));

    /// <summary>The training has ended in virtual time too.</summary>
    public void Write()
    {
        foreach (Action write in _waiting)
        {
            write();
        }

        _waiting.Clear();
    }
}
