namespace FedActors.Core.Runs;

/// <summary>
/// The last few attempts, so that a repeated or late update gets the answer it is due: what was counted stays counted, and
/// nothing counts twice. Bounded: the oldest attempt is forgotten first, and its updates are then too late.
/// </summary>
internal sealed class PastRounds(int attemptsMax)
{
    private readonly Queue<PastAttempt> _attempts = new();

    /// <summary>Remembers an attempt that has ended; returns the one forgotten for it, if any.</summary>
    /// <param name="committed">Its record, where it is committed.</param>
    public PastAttempt? Add(PastAttempt attempt, RoundRecord? committed)
    {
        _attempts.Enqueue(attempt);
        if (committed is not null)
        {
            SetTaken(committed);
        }

        return _attempts.Count > attemptsMax ? _attempts.Dequeue() : null;
    }

    /// <summary>Remembers a round that another aggregator has committed.</summary>
    public void Recall(RoundRecord record)
    {
        _attempts.Enqueue(PastAttempt.Of(record));
        SetTaken(record);
    }

    /// <summary>Looks a task up.</summary>
    public PastTask Find(TaskKey key, ClientId client, Incarnation incarnation) => AttemptOf(key, client, incarnation) is { } past
        ? new PastTask(true, past.IsRecalled ? null : past.Slots[key.Slot].ExamplesMax)
        : default;

    /// <summary>
    /// The work of that client for that round that counts, in whichever attempt it was asked for; null where none does.
    /// </summary>
    public TakenUpdate? TakenOf(RoundNumber round, ClientId client)
    {
        foreach (PastAttempt past in _attempts)
        {
            if (past.Round == round && past.Taken.TryGetValue(client, out TakenUpdate taken))
            {
                return taken;
            }
        }

        return null;
    }

    /// <summary>
    /// Notes that the refusal of this task has been reported; false where it had been, or where the task is not remembered.
    /// </summary>
    public bool Report(TaskKey key, ClientId client, Incarnation incarnation) =>
        AttemptOf(key, client, incarnation)?.Reported.Add(key.Slot) == true;

    private PastAttempt? AttemptOf(TaskKey key, ClientId client, Incarnation incarnation)
    {
        foreach (PastAttempt past in _attempts)
        {
            if (past.Asked(key, client, incarnation))
            {
                return past;
            }
        }

        return null;
    }

    private void SetTaken(RoundRecord record)
    {
        foreach (AcceptedUpdate update in record.Accepted)
        {
            bool isOwn = update.Key.Round == record.Round && update.Key.Attempt == record.Attempt;
            var taken = new TakenUpdate(update.Body, isOwn ? UpdateAnswer.Counted : UpdateAnswer.CountedLate);

            // With every attempt at its round, because one of them may be forgotten before the others.
            foreach (PastAttempt past in _attempts)
            {
                if (past.Round == update.Key.Round)
                {
                    past.Taken[update.Client] = taken;
                }
            }
        }
    }
}
