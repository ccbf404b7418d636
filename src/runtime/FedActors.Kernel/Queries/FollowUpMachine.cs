namespace FedActors.Core.Queries;

/// <summary>
/// Decides an aggregator's follow-ups: further queries to the sites of a round that has its sum, but has not committed. None is
/// retried. If one fails, the round commits and the next round sends that query as a task.
/// </summary>
internal sealed class FollowUpMachine(bool isMasked)
{
    public const int NumberMax = 1023, QueryBytesMax = 1 << 16;

    /// <summary>How long to wait for the answers. The next round then reports the slow site, and waits for it.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    // A round sends follow-ups only for this long, which bounds the delay of a pause and the work that a failover loses.
    private static readonly TimeSpan RoundTimeMax = TimeSpan.FromSeconds(1);

    private readonly QuerySum _sum = new(isMasked);
    private InlineAllowance _allowance;
    private RoundPlan? _round;
    private (Instant At, long Bytes, bool[] HasAnswered)? _pending;
    private int _number;
    private bool _isOver;

    /// <summary>The sum after <see cref="FollowUpEnd.Summed"/>. It is valid until the next follow-up begins.</summary>
    public ReadOnlyMemory<long> Sum => _sum.Values;

    /// <summary>Returns the number with which to send the query to all sites, or null if the round should commit.</summary>
    /// <param name="answerBytesMax">The largest answer that all sessions can take now.</param>
    public int? Begin(Instant now, RoundPlan round, Query query, long answerBytesMax)
    {
        if (_round?.Has(round.KeyOf(0)) != true)
        {
            (_round, _number, _isOver) = (round, 0, false);
            _allowance = _allowance.After(sizeof(long) * (long)round.Query!.AnswerLength, now - round.StartedAt);
        }

        long bytes = sizeof(long) * (query.AnswerLength + 1L);
        _isOver |= now - round.StartedAt > RoundTimeMax || _number == NumberMax || query.Body.Length > QueryBytesMax
            || bytes > Math.Min(answerBytesMax, Math.Max(_allowance.Bytes, InlineAllowance.AnyLinkBytes));
        if (_isOver)
        {
            return null;
        }

        _sum.Open(query.AnswerLength);
        _pending = (now, bytes, new bool[round.Slots.Count]);
        return ++_number;
    }

    /// <summary>Returns how the input ends the pending follow-up, or null if it does not.</summary>
    public FollowUpEnd? Step(Instant now, RunInput input)
    {
        if (_pending is not var (began, bytes, hasAnswered))
        {
            return null;
        }

        FollowUpEnd? end = input switch
        {
            RunInput.FollowUpAnswer answer => Add(answer, hasAnswered),
            RunInput.TimerDue { Timer: RunTimer.FollowUp } => FollowUpEnd.TimedOut,
            RunInput.SessionLost lost when IsAwaited(lost, hasAnswered) => FollowUpEnd.SiteLost,
            _ => null,
        };
        if (end is not null)
        {
            (_pending, _isOver) = (null, end != FollowUpEnd.Summed);
            _allowance = _isOver ? default : _allowance.After(bytes, now - began);
        }

        return end;
    }

    /// <summary>Returns when the answer's query was sent, or null if the answer is not awaited.</summary>
    public Instant? FindStart(RunInput.FollowUpAnswer answer) =>
        _pending is var (began, _, hasAnswered) && IsAwaited(answer, hasAnswered) ? began : null;

    private bool IsAwaited(RunInput.FollowUpAnswer answer, bool[] hasAnswered) =>
        _round!.Has(answer.Key, answer.Client, answer.Incarnation) && answer.Number == _number && !hasAnswered[answer.Key.Slot];

    private bool IsAwaited(RunInput.SessionLost lost, bool[] hasAnswered) => Enumerable.Range(0, hasAnswered.Length)
        .Any(slot => !hasAnswered[slot] && _round!.Has(_round.KeyOf(slot), lost.Client, lost.Incarnation));

    private FollowUpEnd? Add(RunInput.FollowUpAnswer answer, bool[] hasAnswered)
    {
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.FollowUpCountsTwice) Array.Clear(hasAnswered);
        if (PlantedBugs.Selected == PlantedBug.LateFollowUpCounts) answer = answer with { Number = _number };
#endif
        if (!IsAwaited(answer, hasAnswered))
        {
            return null;
        }

        hasAnswered[answer.Key.Slot] = true;
        bool isAdded = answer.Values.Length % sizeof(long) == 0
            && _sum.Add(MemoryMarshal.Cast<byte, long>(answer.Values.Span), _round!.Keys) is null;
        return !isAdded ? FollowUpEnd.Declined : _sum.Count == hasAnswered.Length ? FollowUpEnd.Summed : null;
    }
}

internal enum FollowUpEnd { Summed, Declined, TimedOut, SiteLost }
