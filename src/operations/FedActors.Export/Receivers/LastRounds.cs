namespace FedActors.Export.Receivers;

/// <summary>
/// Tracks, for each metric, the last round that a receiver has stored, so that the round numbers of a series never decrease.
/// </summary>
internal sealed class LastRounds
{
    private readonly Dictionary<string, int> _last = [];

    /// <summary>
    /// The last round whose metrics are known to be fully stored, or 0. The following round may be missing some metrics.
    /// </summary>
    /// <remarks>
    /// The value is derived from the update count, which every round's record has. Per-site and final-model metrics are
    /// unsuitable, because they may be written before earlier rounds have been read from the journal.
    /// </remarks>
    public int Whole => Math.Max(0, _last.GetValueOrDefault(RoundFigures.Updates) - 1);

    public bool IsNews(string name, int round) => round > _last.GetValueOrDefault(name);

    public void Note(string name, int round) => _last[name] = Math.Max(round, _last.GetValueOrDefault(name));
}
