namespace FedActors.Network.Server;

/// <summary>
/// Periodically closes connections that are dead or whose certificates are no longer valid, and discards updates that are too
/// old to be counted.
/// </summary>
internal sealed class SessionSweep(SeedServerOptions seed, RefusalLog refusals) : IDisposable
{
    private ITimer? _timer, _liveness;

    public void Start()
    {
        _timer = seed.Time.CreateTimer(_ => Sweep(), null, seed.Limits.SweepInterval, seed.Limits.SweepInterval);
        TimeSpan interval = TimeSpan.FromSeconds(Math.Min(1, seed.Limits.PingTimeout.TotalSeconds / 4));
        _liveness = seed.Time.CreateTimer(_ => CheckLiveness(interval), null, interval, interval);
    }

    public void Dispose()
    {
        _timer?.Dispose();
        _liveness?.Dispose();
    }

    private void CheckLiveness(TimeSpan interval)
    {
        try
        {
            foreach (NodeSession session in seed.Lanes.Hubs.SelectMany(hub => hub.Open))
            {
                if (session.Liveness.Check() && seed.Time.GetUtcNow() - session.HeardAt > interval)
                {
                    session.Terms?.Aggregator.Tell(new RunInput.Transferring(session.Client, session.Incarnation));
                }
                else if (session.Liveness.HasTimedOut)
                {
                    session.Cut();
                }
            }
        }
        catch (Exception error)
        {
            refusals.Failed("the periodic check for dead sessions", error);
        }
    }

    private void Sweep()
    {
        try
        {
            foreach (SessionHub hub in seed.Lanes.Hubs)
            {
                foreach (NodeSession session in hub.Open.Where(session => !session.IsClosing))
                {
                    IsValid(session.Peer, refusal => session.Refuse(refusal, refusals));
                }

                if (hub.NotLeading is null)
                {
                    hub.Spool.DropBefore(hub.Tasks.OldestRound);
                }
            }

            seed.Cluster.Recheck(member =>
                IsValid(member, refusal => seed.Cluster.NoteRefusal(member.Identity, refusal.Reason, refusal.Detail)));
        }
        catch (Exception error)
        {
            // An exception in a timer callback would crash the process. The next sweep retries.
            refusals.Failed("the periodic check of sessions", error);
        }
    }

    private bool IsValid(Peer peer, Action<Refusal> refuse)
    {
        CertificateVerdict verdict = seed.Kit.Anchors.Check(peer.Certificate, expected: null, seed.Time.GetUtcNow());
        if (!verdict.IsTrusted)
        {
            // A session can outlive its certificate or root. The node then reconnects with its renewed certificate.
            refuse(new Refusal(verdict.Reason, verdict.Sentence, Retryable: verdict.Reason != Reasons.CertificateRevoked));
            if (verdict.Reason == Reasons.CertificateRevoked)
            {
                seed.Cluster.Revoked?.Invoke(peer.Identity);
            }
        }

        return verdict.IsTrusted;
    }
}
