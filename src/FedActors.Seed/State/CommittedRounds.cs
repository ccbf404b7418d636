namespace FedActors.Seed.State;

/// <summary>
/// What operators' views need of a run's journal. It follows the commits, because reading a thousand records of a thousand
/// sites takes seconds. A reader locks the part that it uses, and first reads from the journal whatever that part lacks.
/// </summary>
internal sealed class CommittedRounds
{
    // The history grows with every round, so beyond this round it is kept only for a run that somebody watches.
    private const int FollowedMax = 10_000;

    public RoundHistory History { get; } = new();

    public ParticipationBook Participation { get; } = new();

    public void Follow(RoundRecord record)
    {
        UnlessLocked(Participation, () => record.Round == Participation.Last.Next, () => Participation.Enter(record));
        UnlessLocked(History, () => record.Round.Value == History.Count + 1 && History.Count < FollowedMax,
            () => History.Enter(record));
    }

    // The aggregator must not wait for a reader, which may be waiting for the store.
    private static void UnlessLocked(object part, Func<bool> isNext, Action enter)
    {
        if (!Monitor.TryEnter(part))
        {
            return;
        }

        try
        {
            if (isNext())
            {
                enter();
            }
        }
        finally
        {
            Monitor.Exit(part);
        }
    }
}
