namespace FedActors.Export.Receivers;

/// <summary>Tracks, for each metric, the last round that a receiver has stored, so that a series never goes backwards.</summary>
internal sealed class LastRounds
{
    private readonly Dictionary<string, int> _last = [];

    /// <summary>The last round that is known to be complete, or 0. The next round may lack some metrics.</summary>
    /// <remarks>
    /// The value is derived from a metric that every record has. Per-site and final-model metrics are unsuitable, because they
    /// may be ahead of rounds that have not yet been read from the journal.
    /// </remarks>
    public int Whole => Math.Max(0, _last.GetValueOrDefault(RoundFigures.Updates) - 1);

    public bool IsNews(string name, int round) => round > _last.GetValueOrDefault(name);

    public void Note(string name, int round) => _last[name] = Math.Max(round, _last.GetValueOrDefault(name));
}
