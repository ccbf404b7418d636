namespace FedActors.Core.Clients;

/// <summary>
/// A client's late updates whose fate is open. A late update counts in a round that may never be committed, and no later
/// aggregator asks for it, because its own round is over. So the client keeps it until a round is committed, and offers it to
/// each new leader.
/// </summary>
internal sealed class LateOffers
{
    // There is more than one only if rounds are shorter than an upload. Each is as long as the model; the oldest is dropped
    // first.
    private const int KeptMax = 4;

    private readonly List<LateOffer> _kept = [];

    /// <summary>How many were dropped for newer ones before their fate was known.</summary>
    public int Dropped { get; private set; }

    public bool Contains(TaskKey key) => IndexOf(key) >= 0;

    /// <summary>
    /// Keeps an update that has no final answer, unless it is hidden, answers a query, or costs privacy whenever it leaves.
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
                $"the late update of {_kept[0].Task.Key} is not kept any longer: {KeptMax} newer ones wait for their answer"));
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

    /// <summary>Only a later round can contain a late update. The commit of its own round may just have been delayed.</summary>
    public void OnCommitted(RoundNumber round)
    {
        if (_kept.Count > 0)
        {
            _kept.RemoveAll(offer => offer.IsCounted && offer.Task.Key.Round.Value < round.Value);
        }
    }

    /// <summary>A new session may mean a new aggregator, which has counted none of them.</summary>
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
