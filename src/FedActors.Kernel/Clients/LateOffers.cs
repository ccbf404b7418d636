namespace FedActors.Core.Clients;

/// <summary>
/// A client's late updates whose outcome is not yet known. A late update is counted in a later round, which may never be
/// committed. A new aggregator does not request the update, because the update's original round is over. The client therefore
/// keeps the update until a round is committed, and offers it to each new leader.
/// </summary>
internal sealed class LateOffers
{
    // The maximum number of pending late updates. Each is as large as the model, so the oldest is dropped beyond this limit.
    // More than one is pending only if rounds are shorter than an upload.
    private const int KeptMax = 4;

    private readonly List<LateOffer> _kept = [];

    /// <summary>The number of updates that were discarded to make room for newer ones before their outcome was known.</summary>
    public int Dropped { get; private set; }

    public bool Contains(TaskKey key) => IndexOf(key) >= 0;

    /// <summary>
    /// Keeps an update that has no final answer yet, unless it is masked, answers a query, or spends privacy budget on every
    /// upload.
    /// </summary>
    public void Keep(ClientMessage.TrainTask task, FinishedUpdate finished, bool isCounted, List<ClientEffect> effects)
    {
        if (task is not { Masked: null, Query: null, IsKept: false, Terms: null or { Privacy: null } })
        {
            return;
        }

        _kept.RemoveAll(offer => offer.Task.Key == task.Key);
        if (_kept.Count == KeptMax)
        {
            Dropped++;
            effects.Add(new ClientEffect.Report(
                $"dropped the late update of {_kept[0].Task.Key}: {KeptMax} newer updates are waiting for an answer"));
            _kept.RemoveAt(0);
        }

        _kept.Add(new LateOffer(task, finished, isCounted));
    }

    public void OnAnswer(ClientMessage.Answer answer)
    {
        int index = IndexOf(answer.Key);
        if (index >= 0 && answer.Outcome is UpdateAnswer.Counted or UpdateAnswer.CountedLate or UpdateAnswer.BodyMissing)
        {
            _kept[index] = _kept[index] with { IsCounted = answer.Outcome != UpdateAnswer.BodyMissing };
        }
        else if (index >= 0)
        {
            _kept.RemoveAt(index);
        }
    }

    /// <summary>
    /// Drops counted updates from earlier rounds. Only a later round can contain a late update; the commit message of the
    /// update's own round may merely have been delayed.
    /// </summary>
    public void OnCommitted(RoundNumber round)
    {
        if (_kept.Count > 0)
        {
            _kept.RemoveAll(offer => offer.IsCounted && offer.Task.Key.Round.Value < round.Value);
        }
    }

    /// <summary>Marks all updates as uncounted, because a new session may have a new aggregator.</summary>
    public void OnConnected()
    {
#if FEDACTORS_PLANTED_BUG
        _kept.RemoveAll(_ => PlantedBugs.Selected == PlantedBug.LentIsForgotten);
#endif
        for (int i = 0; i < _kept.Count; i++)
        {
            _kept[i] = _kept[i] with { IsCounted = false };
        }
    }

    /// <summary>Removes and returns the oldest update that must be offered again; null if there is none.</summary>
    public LateOffer? TakeUncounted()
    {
        LateOffer? next = _kept.Find(offer => !offer.IsCounted);
        if (next is not null)
        {
            _kept.RemoveAt(IndexOf(next.Task.Key));
        }

        return next;
    }

    public void Clear() => _kept.Clear();

    private int IndexOf(TaskKey key) => _kept.FindIndex(offer => offer.Task.Key == key);
}

internal sealed record LateOffer(ClientMessage.TrainTask Task, FinishedUpdate Finished, bool IsCounted);
