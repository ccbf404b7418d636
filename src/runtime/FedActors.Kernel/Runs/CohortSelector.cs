namespace FedActors.Core.Runs;

/// <summary>Selects the members for a round, using their history from the committed rounds.</summary>
internal sealed class CohortSelector(ICohortSampler sampler, RunMembers members, SumLimits limits)
{
    // The sites' participation history. It is kept only if RoundOptions.KeepsBook is set or some members are regions, because
    // rebuilding it requires a new leader to read the whole journal.
    private ParticipationBook _book = new();
    private bool _isBookComplete;

    public void Recall(RunInput.Start start) =>
        (_book, _isBookComplete) = (start.Known ?? _book, start.Last is null || start.Known is not null);

    public void Enter(RoundOptions options, RoundRecord committed)
    {
        if (options.KeepsBook || members.HasRegions)
        {
            _book.Enter(committed);
        }
    }

    /// <summary>Selects the slots of a synchronous round.</summary>
    public PlannedSlot[] Select(
        RoundSetting setting, ReadOnlySpan<int> available, int count, int attempt, Instant now, TimeSpan deadline)
    {
        int[] cohort = DrawWillingFirst(setting, available, count, attempt);
        var slots = new PlannedSlot[cohort.Length];
        for (int slot = 0; slot < slots.Length; slot++)
        {
            var client = new ClientId(cohort[slot]);
            RegionSize? region = members.RegionOf(client);

            // A region's task always includes the last round in which the region's sum was counted, because the region records
            // that outcome in its own journal.
            bool isTold = setting.Options.TellsLastCounted || (_isBookComplete && region is not null);
            PlannedSlot planned = RoundPlanner.SlotOf(members.Roster, client) with
            {
                LastCounted = isTold ? _book.Of(client.Value).LastCounted : null,
                Region = region,
            };
            slots[slot] = region is not null ? planned
                : setting.Rules.Fit(planned, members.CapabilitiesOf(client), setting.Committed.Next, now, deadline);
        }

        return slots;
    }

    /// <param name="draw">A number that distinguishes the random draws within one round.</param>
    public int[] Draw(RoundSetting setting, ReadOnlySpan<int> candidates, int count, int draw) =>
        sampler.Sample(candidates, count, DescribeDraw(setting, draw));

    /// <summary>Returns the available members that a user's selection wants, in its order.</summary>
    public int[] AskOwn(OwnSelection own, RoundSetting setting, ReadOnlySpan<int> available) =>
        own.Choose!([.. available], DescribeDraw(setting, draw: 0), own.NameOf);

    private CohortDraw DescribeDraw(RoundSetting setting, int draw) => new(setting.Options.Seed, setting.Committed.Next, draw)
    {
        Known = setting.Options.Selection.Learns ? _book : null,
        ExamplesOf = members.Roster.ExamplesOf,
        CapabilitiesOf = members.CapabilitiesOf,
        LinkSecondsOf = setting.Rules.LinkSeconds,
    };

    /// <summary>
    /// Selects a cohort, preferring members that are expected to accept the task. Members that would decline are selected only
    /// if there are too few others.
    /// </summary>
    private int[] DrawWillingFirst(RoundSetting setting, ReadOnlySpan<int> available, int count, int attempt)
    {
        if ((limits.Unwilling.Count == 0 && members.Small.IsEmpty) || setting.Options.Selection.Kind == SelectionKind.Poisson)
        {
            return Draw(setting, available, count, attempt);
        }

        bool WouldDecline(ClientId client) => limits.Unwilling.Contains(client) || members.Small.CannotTrain(client);
        int[] all = [.. available], willing = [.. all.Where(client => !WouldDecline(new ClientId(client)))];
        int[] asked = Draw(setting, willing, Math.Min(count, willing.Length), attempt);
        return [.. asked, .. all.Except(willing).Take(count - asked.Length)];
    }
}
