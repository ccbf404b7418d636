namespace FedActors.Core.Clients;

/// <summary>
/// A client's late updates whose outcome is not yet known. The aggregator counts a late update in a later round, but that round
/// may never be committed. After a failover, the new aggregator does not request the update, because the update's original
/// round is over. The client therefore keeps the update until the later round is committed, and offers it to each new leader.
/// </summary>
internal sealed class LateOffers
{
    // The maximum number of pending late updates. Each is as large as the model, so the oldest is dropped when this limit is
    // exceeded. Several updates are pending only if a round takes less time than an upload.
    private const int KeptMax = 4;

    private readonly List<LateOffer> _kept = [];

    /// <summary>The number of updates that were discarded to make room for newer ones before their outcome was known.</summary>
    public int Dropped { get; private set; }

    public bool Contains(TaskKey key) => IndexOf(key) >= 0;

    /// <summary>
    /// Keeps an update that has no final answer yet. An update is not kept if it is masked, if it answers a query, or if every
    /// upload of it spends privacy budget.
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
    /// Drops the counted updates that were trained for a round earlier than the given committed round. An update trained for
    /// the committed round itself is kept, because a late update can be included only in a later round.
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
