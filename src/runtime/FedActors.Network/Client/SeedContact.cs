namespace FedActors.Network.Client;

/// <summary>
/// Tracks whether a node is in contact with the leader, based on its latest connection attempts and requests. Thread-safe.
/// </summary>
internal sealed class SeedContact
{
    private readonly Lock _gate = new();
    private Uri? _answering;
    private volatile string? _trouble = "no seed node has answered yet";

    /// <summary>The reason why the node has no contact with the leader; null while it is in contact.</summary>
    public string? Trouble => _trouble;

    /// <summary>Incremented each time the leader is found to be unreachable.</summary>
    public int Misses { get; private set; }

    /// <summary>Raised when the leader reports a change to its runs.</summary>
    public ChangeSignal News { get; } = new();

    public void Hear(LinkEvent happened)
    {
        switch (happened)
        {
            case LinkEvent.Connected connected: Answered(connected.Seed); break;
            case LinkEvent.Silent silent: Missed(silent.Seed, "it does not answer"); break;
            case LinkEvent.Heard heard: Answered(heard.Seed); break;
            case LinkEvent.Lost { Refusal: null } lost: Missed(lost.Seed, lost.Reason); break;
            case LinkEvent.Failed failed: Missed(failed.Seed, failed.Reason); break;
            case LinkEvent.Refused refused: Refused(refused.Seed, refused.Refusal); break;
            case LinkEvent.GaveUp gaveUp: Refused(gaveUp.Seed, gaveUp.Refusal); break;
        }
    }

    /// <param name="seed">The seed node that responded; null if unknown.</param>
    public void Answered(Uri? seed = null)
    {
        lock (_gate)
        {
            (_answering, _trouble) = (seed, null);
        }
    }

    /// <param name="seed">The seed node that failed; null if all were tried.</param>
    public void Missed(Uri? seed, string reason)
    {
        lock (_gate)
        {
            // Between runs, a node tries all seed nodes in turn, so contact counts as lost only if the seed node that last
            // responded fails.
            if (seed is null || _answering is null || seed == _answering)
            {
                Misses++;
                (_answering, _trouble) = (null, seed is null ? reason : $"{seed.Text()}: {reason}");
            }
        }
    }

    private void Refused(Uri seed, Refusal refusal)
    {
        // These refusals come from a healthy leader that currently has no round for the node.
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
