namespace FedActors.Seed.State;

/// <summary>The site that holds the others up.</summary>
/// <param name="Seconds">How long the run waited for it alone.</param>
/// <param name="Share">Which part of the time of these rounds that was.</param>
/// <param name="Rounds">In how many rounds, the last ones.</param>
/// <param name="Last">In how many of them it was the last.</param>
internal sealed record PageDelay(int Client, double Seconds, double Share, int Rounds, int Last);

/// <summary>For whom the last rounds waited when all others were done. Used by one thread at a time.</summary>
internal sealed class RoundWaits
{
    private const int RoundsMax = 40, RecentRounds = 20, RoundsMin = 3;

    // A smaller lead over the next site is noise.
    private const double LeadShareMin = 0.1, LeadSecondsMin = 0.05;

    private readonly SortedDictionary<int, Wait> _rounds = [];
    private int _committed;

    /// <summary>A site's task has ended.</summary>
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

    /// <summary>Nobody is waited for in that round any more.</summary>
    public void Commit(int round) => _committed = round;

    public void Clear()
    {
        _rounds.Clear();
        _committed = 0;
    }

    /// <summary>Who holds the others up; null for nobody. A round with one site has no others.</summary>
    public PageDelay? Longest()
    {
        Wait[] over = [.. _rounds.Where(round => round.Key <= _committed && round.Value is { Counted: > 0, Next: > 0 }).Select(round => round.Value)];
        return over.Length < RoundsMin ? null : UsuallyLast([.. over.TakeLast(RecentRounds)]) ?? Costliest(over);
    }

    /// <summary>Of the sites that are usually last, the one that has cost most time. Rounds are counted and not weighed, so that one slow start hides nobody.</summary>
    private static PageDelay? UsuallyLast(Wait[] rounds) => rounds.Where(wait => wait.IsClear).CountBy(wait => wait.Client)
        .Where(site => IsUsual(site.Key, site.Value, rounds)).Select(site => DelayOf(site.Key, rounds)).MaxBy(delay => delay.Seconds);

    /// <summary>Whether a site was clearly last in most of the rounds that asked it, and there twice as often as any other.</summary>
    private static bool IsUsual(ClientId client, int last, Wait[] rounds)
    {
        if (last < Math.Min(RoundsMin, rounds.Length - 1))
        {
            return false;
        }

        Wait[] asked = [.. rounds.Where(wait => wait.Asked.Contains(client))];
        return 2 * last > asked.Length && asked.Where(wait => wait.IsClear && wait.Client != client).CountBy(wait => wait.Client).All(other => last >= 2 * other.Value);
    }

    /// <summary>A site that is seldom asked, or seldom slow, has to cost a second a round, or half of the time and ten seconds; and twice as much as any other.</summary>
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

    /// <param name="Client">Whose task took longest.</param>
    /// <param name="Next">How long the longest task of another one took.</param>
    private readonly record struct Wait(ClientId Client, double Longest, double Next, int Counted, List<ClientId> Asked)
    {
        /// <summary>How long the round waited for that site alone.</summary>
        public double Lead => Longest - Next;

        public bool IsClear => Lead >= Math.Max(LeadSecondsMin, LeadShareMin * Longest);
    }
}
