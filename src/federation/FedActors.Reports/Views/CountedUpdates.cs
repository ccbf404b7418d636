namespace FedActors.Reports.Views;

/// <summary>Remembers from which round on each site's rows are in a network.</summary>
internal sealed class CountedUpdates
{
    // A site's first update, and each later one that has more rows than all before it.
    private readonly SortedDictionary<int, List<(int Round, AcceptedUpdate Update)>> _sites = [];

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
}
