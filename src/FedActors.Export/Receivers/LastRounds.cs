namespace FedActors.Export.Receivers;

/// <summary>The last round of each figure that a receiver has: a curve never goes back.</summary>
internal sealed class LastRounds
{
    private readonly Dictionary<string, int> _last = [];

    /// <summary>The last round that is there for sure: of the one after it some figures may be missing. 0 for none.</summary>
    /// <remarks>It goes by a figure that every record has: sites and the last model's measures may be ahead of rounds that are still to be read from the journal.</remarks>
    public int Whole => Math.Max(0, _last.GetValueOrDefault(RoundFigures.Updates) - 1);

    public bool IsNews(string name, int round) => round > _last.GetValueOrDefault(name);

    public void Note(string name, int round) => _last[name] = Math.Max(round, _last.GetValueOrDefault(name));
}
