namespace FedActors.Seed.State;

/// <summary>The site that is slowing down the rounds.</summary>
/// <param name="Seconds">The time that the run spent waiting only for this site.</param>
/// <param name="Share">The waiting time as a fraction of the rounds' total duration.</param>
/// <param name="Rounds">The number of recent rounds considered.</param>
/// <param name="Last">The number of recent rounds in which the site finished last.</param>
internal sealed record PageDelay(int Client, double Seconds, double Share, int Rounds, int Last);

/// <summary>Tracks which site finished last in each recent round, and by what margin. Not thread-safe.</summary>
internal sealed class RoundWaits
{
    private const int RoundsMax = 40, RecentRounds = 20, RoundsMin = 3;

    // The minimum gap between the slowest and the second-slowest site. A smaller gap is treated as noise.
    private const double LeadShareMin = 0.1, LeadSecondsMin = 0.05;

    private readonly SortedDictionary<int, Wait> _rounds = [];
    private int _committed;

    /// <summary>Records the end of a site's task.</summary>
    public void Add(int round, ClientId client, double seconds, SlotOutcome outcome)
    {
        if (outcome == SlotOutcome.Declined)
        {
            return;
        }

        Wait known = _rounds.TryGetValue(round, out Wait found) ? found : new Wait(client, 0, 0, 0, []);
        known.Asked.Add(client);
        int counted = known.Counted + (outcome == SlotOutcome.Counted ? 1 : 0);
        _rounds[round] = seconds > known.Longest ? new Wait(client, seconds, known.Client == client ? known.Next : known.Longest, counted, known.Asked)
            : known with { Next = known.Client == client ? known.Next : Math.Max(known.Next, seconds), Counted = counted };
        if (_rounds.Count > RoundsMax)
        {
            _rounds.Remove(_rounds.Keys.First());
        }
    }

    /// <summary>Marks the rounds up to this one as complete.</summary>
    public void Commit(int round) => _committed = round;

    public void Clear()
    {
        _rounds.Clear();
        _committed = 0;
    }

    /// <summary>
    /// Returns the site that is slowing down the rounds, or null if there is none. Rounds with a single site are ignored.
    /// </summary>
    public PageDelay? Longest()
    {
        Wait[] over = [.. _rounds.Where(round => round.Key <= _committed && round.Value is { Counted: > 0, Next: > 0 }).Select(round => round.Value)];
        return over.Length < RoundsMin ? null : UsuallyLast([.. over.TakeLast(RecentRounds)]) ?? Costliest(over);
    }

    /// <summary>
    /// Among the sites that usually finish last, returns the one that causes the most delay. Sites qualify by the number of
    /// rounds in which they were last, not by duration, so that one slow start does not dominate.
    /// </summary>
    private static PageDelay? UsuallyLast(Wait[] rounds) => rounds.Where(wait => wait.IsClear).CountBy(wait => wait.Client)
        .Where(site => IsUsual(site.Key, site.Value, rounds)).Select(site => DelayOf(site.Key, rounds)).MaxBy(delay => delay.Seconds);

    /// <summary>
    /// Whether a site clearly finished last in most of its rounds, and at least twice as often as any other site.
    /// </summary>
    private static bool IsUsual(ClientId client, int last, Wait[] rounds)
    {
        if (last < Math.Min(RoundsMin, rounds.Length - 1))
        {
            return false;
        }

        Wait[] asked = [.. rounds.Where(wait => wait.Asked.Contains(client))];
        return 2 * last > asked.Length && asked.Where(wait => wait.IsClear && wait.Client != client).CountBy(wait => wait.Client).All(other => last >= 2 * other.Value);
    }

    /// <summary>
    /// Returns a site that causes a long total delay even though it is rarely selected or rarely slow. The delay must be at
    /// least one second per round and a fifth of the total time, or at least ten seconds and half of the total time. It must
    /// also be at least twice that of any other site.
    /// </summary>
    private static PageDelay? Costliest(Wait[] rounds)
    {
        PageDelay[] delays = [.. rounds.Select(wait => wait.Client).Distinct().Select(client => DelayOf(client, rounds)).OrderByDescending(delay => delay.Seconds)];
        PageDelay first = delays[0];
        bool isWorth = (first.Share > 0.2 && first.Seconds >= rounds.Length) || (first.Share > 0.5 && first.Seconds >= 10);
        return isWorth && delays.Skip(1).All(other => first.Seconds >= 2 * other.Seconds) ? first : null;
    }

    private static PageDelay DelayOf(ClientId client, Wait[] rounds)
    {
        Wait[] own = [.. rounds.Where(wait => wait.Client == client)];
        double seconds = own.Sum(wait => wait.Lead);
        return new PageDelay(client.Value, Math.Round(seconds, 2), Math.Round(seconds / rounds.Sum(wait => wait.Longest), 3), rounds.Length, own.Length);
    }

    /// <param name="Client">The site whose task took longest.</param>
    /// <param name="Next">The duration of the longest task of any other site.</param>
    private readonly record struct Wait(ClientId Client, double Longest, double Next, int Counted, List<ClientId> Asked)
    {
        /// <summary>The time that the round spent waiting only for the slowest site.</summary>
        public double Lead => Longest - Next;

        public bool IsClear => Lead >= Math.Max(LeadSecondsMin, LeadShareMin * Longest);
    }
}
