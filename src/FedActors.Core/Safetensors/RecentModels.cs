namespace FedActors.Core.Safetensors;

/// <summary>
/// Decides which of a run's models a store retains: the initial one, the most recent committed ones and, separately, the most
/// recent uncommitted ones.
/// </summary>
internal sealed class RecentModels
{
    private readonly List<Sha256Digest> _stored = [];
    private readonly List<Sha256Digest> _committed = [];
    private readonly int _keptMax;
    private Sha256Digest? _first;
    private IReadOnlyList<Sha256Digest> _finalists = [];

    /// <summary>Creates the retention state for a new or resumed run.</summary>
    /// <param name="keptMax">
    /// The number of committed models to retain besides the initial one; at least 2. The same limit applies separately to
    /// uncommitted models.
    /// </param>
    /// <param name="first">The run's initial model; null to use the first model that is stored.</param>
    public RecentModels(int keptMax, Sha256Digest? first = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(keptMax, 2);
        (_keptMax, _first) = (keptMax, first);
    }

    public IReadOnlyList<Sha256Digest> Touch(Sha256Digest digest)
    {
        _first ??= digest;
        return _first == digest || _committed.Contains(digest) ? [] : MoveToEnd(_stored, digest);
    }

    public IReadOnlyList<Sha256Digest> Commit(Sha256Digest digest)
    {
        _stored.Remove(digest);
        return _first == digest ? [] : MoveToEnd(_committed, digest);
    }

    /// <summary>Marks the committed models that the run may export. They are retained until others replace them.</summary>
    public IReadOnlyList<Sha256Digest> Prefer(IReadOnlyList<Sha256Digest> finalists)
    {
        Sha256Digest[] gone = [.. _finalists.Except(finalists).Except(_committed).Except(_stored).Where(old => old != _first)];
        _finalists = finalists;
        return gone;
    }

    private Sha256Digest[] MoveToEnd(List<Sha256Digest> models, Sha256Digest digest)
    {
        models.Remove(digest);
        models.Add(digest);
        int surplus = Math.Max(0, models.Count - _keptMax);
        Sha256Digest[] gone = [.. models[..surplus].Except(_finalists)];
        models.RemoveRange(0, surplus);
        return gone;
    }
}
