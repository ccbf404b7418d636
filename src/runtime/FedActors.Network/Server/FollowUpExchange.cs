namespace FedActors.Network.Server;

/// <summary>
/// Sends one aggregator's follow-up queries on the sites' sessions, and adds each answer on the thread that received it.
/// </summary>
/// <param name="clock">The aggregator's clock.</param>
internal sealed class FollowUpExchange(SessionHub hub, bool isMasked, Func<Instant> clock)
{
    // A round sends follow-ups only for this long, which bounds the delay of a pause and the work that a failover loses.
    private static readonly TimeSpan RoundTimeMax = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();
    private readonly QuerySum _sum = new(isMasked);
    private readonly RoundFrames _frames = new();
    private InlineAllowance _allowance;
    private Pending? _pending;

    /// <summary>How long to wait for the answers. The next round then reports the slow site, and waits for it.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <inheritdoc cref="FollowUpSum"/>
    public ReadOnlyMemory<long> Sum(RoundPlan round, int number, Query query)
    {
        Instant began = clock();
        long bytes = sizeof(long) * (query.AnswerLength + 1L);
        if (number == 1)
        {
            _allowance = _allowance.After(sizeof(long) * (long)round.Query!.AnswerLength, began - round.StartedAt);
        }

        if (began - round.StartedAt > RoundTimeMax || number > WireMessage.FollowUp.NumberMax
            || query.Body.Length > WireMessage.FollowUp.QueryBytesMax || bytes > Math.Max(_allowance.Bytes, EnclosedBody.BytesMax)
            || SessionsOf(round, bytes) is not { } sessions)
        {
            return default;
        }

        lock (_gate)
        {
            _sum.Open(query.AnswerLength);
            _pending = new Pending(round, number, [.. sessions]);
        }

        for (int slot = 0; slot < sessions.Length; slot++)
        {
            sessions[slot].SendNow(SessionFrames.Of(new WireMessage.FollowUp(round.KeyOf(slot), number, query.Body), _frames));
        }

        bool isComplete = WaitForAnswers() == sessions.Length;
        _allowance = isComplete ? _allowance.After(bytes, clock() - began) : default;
        return isComplete ? _sum.Values : default;
    }

    /// <summary>Adds an answer, unless it is late or repeated. An unusable answer ends the follow-up.</summary>
    public void Take(NodeSession session, WireMessage.FollowUpAnswer answer)
    {
        lock (_gate)
        {
            if (_pending is not var (round, number, missing) || !round.Has(answer.Key) || answer.Number != number
                || missing[answer.Key.Slot] != session)
            {
                return;
            }

            missing[answer.Key.Slot] = null;
            if (answer.Values.Length % sizeof(long) != 0
                || _sum.Add(MemoryMarshal.Cast<byte, long>(answer.Values.Span), round.Keys) is not null
                || _sum.Count == missing.Length)
            {
                End();
            }
        }
    }

    /// <summary>Stops waiting for the answer of a session that has ended.</summary>
    public void Leave(NodeSession session)
    {
        lock (_gate)
        {
            if (_pending?.Missing.Contains(session) == true)
            {
                End();
            }
        }
    }

    /// <summary>Returns the sessions by slot, or null if one of them cannot answer.</summary>
    private NodeSession[]? SessionsOf(RoundPlan round, long answerBytes)
    {
        var sessions = new NodeSession[round.Slots.Count];
        for (int slot = 0; slot < sessions.Length; slot++)
        {
            if (hub.Find(round.Slots[slot].Client) is not { AnswersFollowUps: true, IsClosing: false } session
                || session.Terms?.FollowUps != this || session.Incarnation != round.Slots[slot].Incarnation
                || session.AnswerBytesMax < answerBytes || session.Peer.Quota.UploadBytes.Take(0) > TimeSpan.Zero)
            {
                return null;
            }

            sessions[slot] = session;
        }

        return sessions;
    }

    /// <returns>The number of answers in the sum.</returns>
    private int WaitForAnswers()
    {
        lock (_gate)
        {
            if (_pending is not null)
            {
                Monitor.Wait(_gate, Timeout);
            }

            _pending = null;
            return _sum.Count;
        }
    }

    private void End()
    {
        _pending = null;
        Monitor.Pulse(_gate);
    }

    /// <param name="Missing">The sessions that have not answered, by slot.</param>
    private sealed record Pending(RoundPlan Round, int Number, NodeSession?[] Missing);
}
