namespace FedActors.Core.Runs;

/// <summary>
/// The most recent attempts at rounds, kept so that a repeated or late update gets a consistent answer and is never counted
/// twice. The history is bounded: the oldest attempt is evicted first, and updates for an evicted attempt are refused as too
/// late.
/// </summary>
internal sealed class PastRounds(int attemptsMax)
{
    private readonly Queue<PastAttempt> _attempts = new();

    /// <summary>Records an attempt that has ended. Returns the attempt that was evicted to make room, if any.</summary>
    /// <param name="committed">The attempt's record, if it was committed.</param>
    public PastAttempt? Add(PastAttempt attempt, RoundRecord? committed)
    {
        _attempts.Enqueue(attempt);
        if (committed is not null)
        {
            SetTaken(committed);
        }

        return _attempts.Count > attemptsMax ? _attempts.Dequeue() : null;
    }

    /// <summary>Records a round that another aggregator committed.</summary>
    public void Recall(RoundRecord record)
    {
        _attempts.Enqueue(PastAttempt.Of(record));
        SetTaken(record);
    }

    public PastTask Find(TaskKey key, ClientId client, Incarnation incarnation) => AttemptOf(key, client, incarnation) is { } past
        ? new PastTask(true, past.IsRecalled ? null : past.Slots[key.Slot].ExamplesMax)
        : default;

    /// <summary>Returns the client's counted update for the given round, from any attempt, or null if there is none.</summary>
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

    /// <summary>Marks the task's refusal as reported. Returns false if it was already reported or the task is unknown.</summary>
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

            // Record the update in every attempt of the same round, because one attempt may be evicted before the others.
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
