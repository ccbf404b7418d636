namespace FedActors.Core.Runs;

/// <summary>
/// Handles an update whose round no longer accepts updates: repeats the earlier answer, refuses the update, adds it to the open
/// round, or queues it for the next round. No update counts twice, and every update is answered.
/// </summary>
internal sealed class LateUpdates(RoundOptions options)
{
    private const int FailedAttemptsKept = 8;

    private readonly PastRounds _past = new(options.LatenessMax > 0 ? options.LatenessMax + FailedAttemptsKept : 2);
    private readonly List<LateUpdate> _waiting = [];

    // The last round that asked for class sums. Neither its answers nor earlier updates belong in a later sum.
    private int _summedIn;

    /// <summary>
    /// Records an attempt that has ended. Returns the attempt whose updates can no longer be counted as a result, or null if
    /// there is none.
    /// </summary>
    public PastAttempt? Remember(RoundMachine ended)
    {
        _summedIn = ended.Plan.AsksForSums ? ended.Plan.Round.Value : _summedIn;
        var attempt = new PastAttempt(ended.Plan.Round, ended.Plan.Attempt, ended.Plan.Slots);
        PastAttempt? forgotten = _past.Add(attempt, ended.Phase == RoundPhase.Committed ? ended.Record : null);
        return options.LatenessMax == 0 ? attempt : forgotten;
    }

    /// <summary>
    /// Records a round that another aggregator committed, so that late updates for that round can still be counted, but never
    /// twice.
    /// </summary>
    public void Recall(RoundRecord record)
    {
        _summedIn = Math.Max(_summedIn, record.Control?.LastLayer?.SummedIn ?? 0);
        _past.Recall(record);
    }

    /// <summary>
    /// Whether the client may continue a task from an earlier round, because the task's update would still count and has not
    /// been offered yet.
    /// </summary>
    public bool Expects(TaskKey key, ClientId client, Incarnation incarnation, RoundMachine? open, RoundNumber committed) =>
        MayCount(key.Round, open, committed) && !_waiting.Exists(late => late.Key == key && late.Client == client)
            && _past.Find(key, client, incarnation).WasAsked && TakenOf(open, key.Round, client) is null;

    /// <summary>
    /// Returns the final answer to a late update, or null if the late-update policy allows the update to be counted.
    /// </summary>
    /// <param name="open">The open round, or null between rounds.</param>
    /// <param name="announced">The number of examples that the site currently reports.</param>
    public UpdateAnswer? FinalAnswer(LateUpdate late, RoundMachine? open, RoundNumber committed, long announced)
    {
        PastTask task = IsOf(open, late.Key) ? OpenTask(open!, late) : _past.Find(late.Key, late.Client, late.Incarnation);

        // An update that was counted in a failed attempt has already been validated. The update stays valid even if its
        // original attempt has since been evicted from the history.
        if (!task.WasAsked && !late.WasCounted)
        {
            return late.Key.Round.Value <= committed.Value ? UpdateAnswer.RefusedLate : UpdateAnswer.RefusedUnknownTask;
        }

        if (TakenOf(open, late.Key.Round, late.Client) is { } taken)
        {
            return taken.Body == late.Note.Body ? taken.Answer : UpdateAnswer.RefusedSecond;
        }

        if (!late.WasCounted && late.Note.Validate(task.ExamplesMax ?? announced) is not null)
        {
            return UpdateAnswer.RefusedInvalid;
        }

        return MayCount(late.Key.Round, open, committed) && !IsAskedAgain(late, open) ? null : UpdateAnswer.RefusedLate;
    }

    /// <summary>
    /// Whether this is the first time the task's update is refused. Repeated offers are answered each time but reported only
    /// once.
    /// </summary>
    public bool IsNews(LateUpdate late) => _past.Report(late.Key, late.Client, late.Incarnation);

    /// <summary>Whether an eligible late update can be added to the open round now.</summary>
    public static bool FitsInto(RoundMachine? open, LateUpdate late) =>
        open is { Phase: RoundPhase.Collecting, HasRoom: true } && !IsOf(open, late.Key);

    /// <summary>
    /// Queues a late update for the next round. The queue holds at most as many updates as a round has slots; an update that
    /// does not fit is not lost, because its sender offers it again. An update that was counted in a failed attempt is always
    /// queued, because it will not be offered again. The capacity of that attempt's sum limits the number of such updates.
    /// </summary>
    public void Wait(LateUpdate late)
    {
        int same = _waiting.FindIndex(waiting => waiting.Key.Round == late.Key.Round && waiting.Client == late.Client);
        if (same >= 0)
        {
            _waiting[same] = late.WasCounted ? late : _waiting[same];
        }
        else if (late.WasCounted || _waiting.Count < options.SelectedMax)
        {
            _waiting.Add(late);
        }
    }

    /// <summary>
    /// Whether the client has a queued update that it will not offer again. The body of such an update must be kept.
    /// </summary>
    public bool Holds(ClientId client) => _waiting.Exists(waiting => waiting.Client == client && waiting.WasCounted);

    /// <summary>
    /// Dequeues all queued updates. Previously counted updates come first, so that no other update takes their place in the
    /// sum.
    /// </summary>
    public IReadOnlyList<LateUpdate> TakeWaiting()
    {
        LateUpdate[] waiting = _waiting.Count == 0 ? [] : [.. _waiting.OrderByDescending(late => late.WasCounted)];
        _waiting.Clear();
        return waiting;
    }

    private bool MayCount(RoundNumber round, RoundMachine? open, RoundNumber committed) =>
        options.LatenessMax > 0 && committed.Value + 1 - round.Value <= options.LatenessMax
        && round.Value > _summedIn && open is not { Plan.AsksForSums: true };

    /// <summary>
    /// Returns the client's update for the given round if it has already been counted, either in a committed round or in the
    /// open one.
    /// </summary>
    private TakenUpdate? TakenOf(RoundMachine? open, RoundNumber round, ClientId client) =>
        _past.TakenOf(round, client)
        ?? (open?.Carried.Find(round, client) is { } carried ? new TakenUpdate(carried.Body, UpdateAnswer.CountedLate) : null);

    private static bool IsOf(RoundMachine? round, TaskKey key) =>
        round is not null && round.Plan.Round == key.Round && round.Plan.Attempt == key.Attempt;

    /// <summary>
    /// Whether the open attempt requests the same work as the late update, so that accepting the update would count the work
    /// twice.
    /// </summary>
    private static bool IsAskedAgain(LateUpdate late, RoundMachine? open)
    {
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.LateCountsAgain) return false;
#endif
        return open is not null && open.Plan.Round == late.Key.Round && !IsOf(open, late.Key) && open.Asks(late.Client);
    }

    private static PastTask OpenTask(RoundMachine round, LateUpdate late) =>
        round.Plan.Has(late.Key, late.Client, late.Incarnation)
        ? new PastTask(true, round.Plan.Slots[late.Key.Slot].ExamplesMax)
        : default;
}
