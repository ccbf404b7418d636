namespace FedActors.Export.Receivers;

/// <summary>Tracks the last round that a receiver has of each metric, so that a series never goes backwards.</summary>
internal sealed class LastRounds
{
    private readonly Dictionary<string, int> _last = [];

    /// <summary>The last round that is known to be complete, or 0. The round after it may lack some metrics.</summary>
    /// <remarks>
    /// It is based on a metric that every record has. Per-site and final-model metrics may be ahead of rounds that have not yet
    /// been read from the journal.
    /// </remarks>
    public int Whole => Math.Max(0, _last.GetValueOrDefault(RoundFigures.Updates) - 1);

    public bool IsNews(string name, int round) => round > _last.GetValueOrDefault(name);

    public void Note(string name, int round) => _last[name] = Math.Max(round, _last.GetValueOrDefault(name));
}
