namespace FedActors.Network.Server;

/// <summary>
/// Knows when a seed node's certificate, renewals and root end, and when those of the members that call it do. Thread-safe.
/// </summary>
internal sealed class ExpiryWatch(SiteKit kit)
{
    private const int NamesShown = 5;

    // Running nodes call every minute. A member that is off renews its kit when it starts, so it is forgotten.
    private static readonly TimeSpan RememberedFor = TimeSpan.FromHours(1), RefreshedAfter = TimeSpan.FromMinutes(1);

    // A member that was off calls with its expired certificate until it has fetched its renewal and reconnected.
    private static readonly TimeSpan TimeToRenew = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, Member> _members = new();

    /// <summary>Records the end of a certificate that a trusted root has signed.</summary>
    public void Note(PeerIdentity who, DateTimeOffset end, DateTimeOffset now)
    {
        // An open connection keeps presenting the certificate from before a renewal.
        if (!_members.TryGetValue(who.Name, out Member? known) || end > known.End
            || now - known.SeenAt > (end == known.End ? RefreshedAfter : RememberedFor))
        {
            bool isSame = known?.End == end && now - known.SeenAt <= RememberedFor;
            _members[who.Name] = new Member(who, end, isSame ? known!.FirstSeenAt : now, now);
        }
    }

    public CertificateStatus Status(DateTimeOffset now) => new(
        kit.Certificate.NotAfter.ToUniversalTime(), kit.RootEnd, (long)kit.Anchors.Bundle.Number, kit.RenewedUntil,
        Active(now).Min(member => (DateTimeOffset?)member.End));

    /// <summary>Returns what ends soon and will not renew itself, apart from <see cref="SiteKit.Warnings"/>.</summary>
    public IEnumerable<string> Warnings(DateTimeOffset now)
    {
        if (kit.RenewalWarning(now) is { } renewals)
        {
            yield return renewals;
        }

        Member[] ending = [.. Active(now).Where(member => member.End - now < SiteKit.ExpiryWarning)
            .OrderBy(member => member.End).ThenBy(member => member.Who.Name, StringComparer.Ordinal)];
        if (ending is not [])
        {
            IEnumerable<string> named = ending.Take(NamesShown)
                .Select(member => $"{member.Who.Name} {(member.End < now ? "expired" : "expires")} at {member.End:u}");
            yield return $"The certificates of these kits are not being renewed: {string.Join(", ", named)}"
                + $"{(ending.Length > NamesShown ? $", and {ending.Length - NamesShown} more" : "")}. Run "
                + "`fedactors provision publish`, which names the kits that need `fedactors provision renew`.";
        }
    }

    private IEnumerable<Member> Active(DateTimeOffset now) => _members.Select(pair => pair.Value).Where(member =>
        now - member.SeenAt <= RememberedFor && member.Who.Name != kit.Identity.Name
        && (member.End > member.FirstSeenAt || now - member.FirstSeenAt >= TimeToRenew)
        && !kit.Anchors.IsRevoked(member.Who.SerialNumber));

    private sealed record Member(PeerIdentity Who, DateTimeOffset End, DateTimeOffset FirstSeenAt, DateTimeOffset SeenAt);
}
