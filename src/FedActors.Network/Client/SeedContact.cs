namespace FedActors.Network.Client;

/// <summary>Whether a node is in touch with the seed that leads, by the last thing that its dials and questions have met. Safe for many threads.</summary>
internal sealed class SeedContact
{
    private readonly Lock _gate = new();
    private Uri? _answering;
    private volatile string? _trouble = "no seed has answered yet";

    /// <summary>Why the node is not in touch; null while it is.</summary>
    public string? Trouble => _trouble;

    /// <summary>Rises each time that the seed which leads is found to be away.</summary>
    public int Misses { get; private set; }

    public void Hear(LinkEvent happened)
    {
        switch (happened)
        {
            case LinkEvent.Connected connected: Answered(connected.Seed); break;
            case LinkEvent.Lost { Refusal: null } lost: Missed(lost.Seed, lost.Reason); break;
            case LinkEvent.Failed failed: Missed(failed.Seed, failed.Reason); break;
            case LinkEvent.Refused refused: Refused(refused.Seed, refused.Refusal); break;
            case LinkEvent.GaveUp gaveUp: Refused(gaveUp.Seed, gaveUp.Refusal); break;
        }
    }

    /// <param name="seed">Null where it is not known which one.</param>
    public void Answered(Uri? seed = null)
    {
        lock (_gate)
        {
            (_answering, _trouble) = (seed, null);
        }
    }

    /// <param name="seed">Null where all were asked.</param>
    public void Missed(Uri? seed, string reason)
    {
        lock (_gate)
        {
            // Between two runs a node dials all seeds in turn: one that is down says nothing of the one that answers.
            if (seed is null || _answering is null || seed == _answering)
            {
                Misses++;
                (_answering, _trouble) = (null, seed is null ? reason : $"{seed.GetLeftPart(UriPartial.Authority)}: {reason}");
            }
        }
    }

    private void Refused(Uri seed, Refusal refusal)
    {
        // With these the leader says that it has no round for the node now.
        if (refusal.Reason is Reasons.RunEnded or Reasons.ScoresFirst or Reasons.ColumnsFirst)
        {
            Answered(seed);
        }
        else
        {
            Missed(seed, refusal.Detail);
        }
    }
}
