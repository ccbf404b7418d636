namespace FedActors.Network.Server;

/// <summary>
/// Periodically closes connections whose certificates are no longer valid, and discards updates that are too old to be counted.
/// </summary>
internal sealed class SessionSweep(SeedServerOptions seed, RefusalLog refusals) : IDisposable
{
    private ITimer? _timer;

    public void Start() =>
        _timer = seed.Time.CreateTimer(_ => Sweep(), null, seed.Limits.SweepInterval, seed.Limits.SweepInterval);

    public void Dispose() => _timer?.Dispose();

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
