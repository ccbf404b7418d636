namespace FedActors.Simulation.Cluster;

/// <summary>A site's disk, which keeps finished updates across restarts of the site's process.</summary>
internal sealed class SiteDisk : IFinishedUpdates
{
    private FinishedUpdate? _kept;

    /// <summary>The state that the site keeps between rounds.</summary>
    public VolatileMemory Memory { get; } = new();

    /// <summary>
    /// The commit history that the site has seen for each run. As on a real node, it is used to detect leaders that report
    /// conflicting histories.
    /// </summary>
    public SiteMemory Seen { get; set; } = new(() => default);

    public void Save(FinishedUpdate update) => _kept = update;

    public FinishedUpdate? Load() => _kept;

    public void Drop() => _kept = null;
}

/// <summary>
/// Buffers the writes that one training task makes to the site's saved state. The actual computation may finish long before the
/// task ends in virtual time, and its writes must be discarded if the site drops out in between.
/// </summary>
internal sealed class StagedMemory(VolatileMemory memory) : ICentreMemory
{
    private readonly List<Action> _waiting = [];

    public float[]? Find(string name, RoundNumber before) => memory.Find(name, before);

    public void Save(string name, RoundNumber round, float[] values, bool isProvisional) =>
        _waiting.Add(() => memory.Save(name, round, values, isProvisional));

    public void Settle(RoundNumber round) => _waiting.Add(() => memory.Settle(round));

    /// <summary>Applies the buffered writes, once the training has ended in virtual time.</summary>
    public void Write()
    {
        foreach (Action write in _waiting)
        {
            write();
        }

        _waiting.Clear();
    }
}
