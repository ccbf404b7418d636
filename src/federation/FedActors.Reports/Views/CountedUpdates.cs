namespace FedActors.Reports.Views;

/// <summary>Remembers from which round on each site's rows are in a network.</summary>
internal sealed class CountedUpdates
{
    // A site's first update, and each later one that has more rows than all before it.
    private readonly SortedDictionary<int, List<(int Round, AcceptedUpdate Update)>> _sites = [];

    // The last round up to which a site has counted in every round.
    private readonly Dictionary<int, int> _unbrokenUntil = [];

    public CountedUpdates(params IEnumerable<RoundRecord> records)
    {
        foreach (RoundRecord record in records)
        {
            Enter(record);
        }
    }

    public void Enter(RoundRecord record)
    {
        foreach (AcceptedUpdate update in record.Accepted)
        {
            if (_unbrokenUntil.GetValueOrDefault(update.Client.Value) == record.Round.Value - 1)
            {
                _unbrokenUntil[update.Client.Value] = record.Round.Value;
            }

            if (!_sites.TryGetValue(update.Client.Value, out List<(int Round, AcceptedUpdate Update)>? known))
            {
                _sites[update.Client.Value] = [(record.Round.Value, update)];
            }
            else if (update.Examples > known[^1].Update.Examples)
            {
                known.Add((record.Round.Value, update));
            }
        }
    }

    /// <summary>Returns each site's largest update that is in a round's model.</summary>
    public AcceptedUpdate[] ListUpTo(int round) =>
        [.. _sites.Values.Select(site => site.FindLast(each => each.Round <= round).Update).OfType<AcceptedUpdate>()];

    /// <summary>Like <see cref="ListUpTo"/>, for the sites that have counted in every round up to this one.</summary>
    public AcceptedUpdate[] ListThroughout(int round) =>
        Array.FindAll(ListUpTo(round), update => _unbrokenUntil.GetValueOrDefault(update.Client.Value) >= round);
}
