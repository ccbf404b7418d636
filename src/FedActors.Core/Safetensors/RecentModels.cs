namespace FedActors.Core.Safetensors;

/// <summary>
/// Which models of a run a store keeps: the first one for good, the last committed ones, and, apart from these, the last that were stored
/// without being committed.
/// </summary>
internal sealed class RecentModels
{
    private readonly List<Sha256Digest> _stored = [];
    private readonly List<Sha256Digest> _committed = [];
    private readonly int _keptMax;
    private Sha256Digest? _first, _best;

    /// <summary>A run without models, or one that goes on.</summary>
    /// <param name="keptMax">How many of either kind besides the first, 2 or more.</param>
    /// <param name="first">The run's first model; null where the first one stored will be it.</param>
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

    /// <summary>A committed model is the best so far: it stays until another one is.</summary>
    public IReadOnlyList<Sha256Digest> Prefer(Sha256Digest digest)
    {
        Sha256Digest? before = _best;
        _best = digest;
        return before is not { } old || old == digest || old == _first || _committed.Contains(old) || _stored.Contains(old) ? [] : [old];
    }

    private Sha256Digest[] MoveToEnd(List<Sha256Digest> models, Sha256Digest digest)
    {
        models.Remove(digest);
        models.Add(digest);
        int surplus = Math.Max(0, models.Count - _keptMax);
        Sha256Digest[] gone = [.. models[..surplus].Where(old => old != _best)];
        models.RemoveRange(0, surplus);
        return gone;
    }
}
