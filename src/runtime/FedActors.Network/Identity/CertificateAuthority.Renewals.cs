using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

// Signs renewals in advance, so that the root key need not be reachable when a certificate expires.
internal sealed partial class CertificateAuthority
{
    public static readonly TimeSpan DefaultAhead = TimeSpan.FromDays(400);

    /// <summary>How long before a certificate's end its renewal begins. It exceeds the week in which kits warn.</summary>
    public static readonly TimeSpan Overlap = TimeSpan.FromDays(10);

    // The notice lets members learn a new root before it is used.
    private static readonly TimeSpan NewRootNotice = TimeSpan.FromDays(1);

    /// <summary>Signs the missing renewals for the members' current keys, and returns everything that seed nodes relay.</summary>
    /// <param name="days">How far to sign in advance, now and in future; null to keep the last choice.</param>
    public Publication SignAhead(int? days = null)
    {
        using AuthorityLock held = AuthorityLock.Take(Directory);
        AuthorityIndex index = ReadWhole();
        index = index with { DaysAhead = days ?? index.DaysAhead };
        using X509Certificate2 root = OpenRoot(index);
        List<IssuedCertificate> added = [];
        Dictionary<string, Renewal[]> renewals = [];
        DateTimeOffset lastServed = LastServed(index);
        foreach (IGrouping<string, IssuedCertificate> member in index.Certificates.GroupBy(each => each.Name))
        {
            if (RenewalsOf(index, root, [.. member], lastServed, added) is { } own)
            {
                renewals[KeyIdOf(member.Last())] = own;
            }
        }

        Save(index with { Certificates = [.. index.Certificates, .. added] });
        return new Publication(BulletinOf(index, root), renewals);
    }

    /// <summary>Takes over the revocations that this authority published before it was restored from a backup.</summary>
    /// <param name="lists">The lists in force at the seed node, which can be later than the bulletin's.</param>
    public void Recover(TrustBulletin published, string? lists = null)
    {
        using AuthorityLock held = AuthorityLock.Take(Directory);
        AuthorityIndex index = ReadWhole();
        using X509Certificate2 root = X509Certificate2.CreateFromPem(index.Current.Certificate);
        TrustBundle bundle = published.Verify(root);
        bundle = (lists is null ? null : bundle.WithLater("the seed node's revocation lists", lists)) ?? bundle;
        var revoked = bundle.Lists.Values.SelectMany(list => list.Revoked).DistinctBy(each => each.Key).ToDictionary();

        // Since the restore, the authority may have signed further renewals for a revoked key.
        HashSet<string> keys =
            [.. index.Certificates.Where(each => revoked.ContainsKey(each.Serial)).Select(each => each.PublicKey)];
        Save(index with
        {
            RevocationNumber = Math.Max(index.RevocationNumber, (long)bundle.Number) + 1,
            Certificates = [.. index.Certificates.Select(each =>
                revoked.Remove(each.Serial, out DateTimeOffset at) ? each with { RevokedAt = at }
                : each is { Advance: not null, RevokedAt: null } && keys.Contains(each.PublicKey)
                    ? each with { RevokedAt = Now } : each)],
            RevokedUnknown = revoked,
        });
    }

    /// <summary>Revokes the future renewals of a replaced key, which would otherwise stay usable for a year.</summary>
    private AuthorityIndex WithoutRenewalsOfOtherKeys(AuthorityIndex index, IssuedCertificate entry)
    {
        DateTimeOffset now = Now;
        bool IsStale(IssuedCertificate each) =>
            each.Name == entry.Name && each.PublicKey != entry.PublicKey && each.RevokedAt is null && each.NotBefore > now;
        return !index.Certificates.Any(IsStale) ? index : index with
        {
            RevocationNumber = index.RevocationNumber + 1,
            Certificates = [.. index.Certificates.Select(each =>
                IsStale(each) ? each with { RevokedAt = now, RevocationReason = "the key was replaced" } : each)],
        };
    }

    private static string KeyIdOf(IssuedCertificate certificate) => KeyDigest.Of(Convert.FromBase64String(certificate.PublicKey));

    private TrustBulletin BulletinOf(AuthorityIndex index, X509Certificate2 root)
    {
        RootSuccession[] successions = [.. index.Roots.Reverse().Where(each => each.Voucher is not null)
            .Select(each => new RootSuccession(each.Certificate, each.Voucher!))];
        string lists = File.ReadAllText(Path.Combine(Directory, TrustAnchors.RevocationsFile));
        return TrustBulletin.Create(root, AuthorityFiles.Roots(index), lists, successions);
    }

    private DateTimeOffset Horizon(AuthorityIndex index) =>
        new[] { Now + (index.DaysAhead is { } days ? TimeSpan.FromDays(days) : DefaultAhead), index.Current.NotAfter }.Min();

    /// <summary>
    /// Returns the time at which a certificate must be valid to be renewed for the first time. If even the seed nodes' have
    /// expired, the whole federation has stopped, and the members whose certificates ended with theirs were not meant to leave.
    /// </summary>
    private DateTimeOffset LastServed(AuthorityIndex index) =>
        index.Certificates.Where(each => each is { Role: PeerRole.Seed, RevokedAt: null })
            .Max(each => (DateTimeOffset?)each.NotAfter) is { } end && end < Now ? end - Overlap : Now;

    /// <summary>Returns the usable renewals of a member's newest key, or null if the key is not renewed.</summary>
    /// <param name="added">Receives the renewals that were missing and have now been signed.</param>
    private Renewal[]? RenewalsOf(AuthorityIndex index, X509Certificate2 root, IssuedCertificate[] member,
        DateTimeOffset lastServed, List<IssuedCertificate> added)
    {
        IssuedCertificate[] own = [.. member.Where(each => each.PublicKey == member[^1].PublicKey)];
        if (!IsRenewed(own, lastServed))
        {
            return null;
        }

        IssuedCertificate[] signed = [.. Extend(index, root, own)];
        added.AddRange(signed);
        return [.. own.Concat(signed).Where(each => each.Advance is not null && IsUsable(index, each, Now))
            .Select(each => new Renewal(each.NotBefore, each.NotAfter, each.Advance!))];
    }

    /// <summary>A certificate that was issued for a short time, or was left to expire, is meant to end.</summary>
    private static bool IsRenewed(IssuedCertificate[] own, DateTimeOffset lastServed) => own.All(each => each.RevokedAt is null)
        && (own.Any(each => each.Advance is not null)
            || (own[^1].IsInForce(lastServed) && own[^1].NotAfter - own[^1].NotBefore >= IssueOrder.DefaultLifetime));

    private static bool IsUsable(AuthorityIndex index, IssuedCertificate certificate, DateTimeOffset at) =>
        certificate.IsInForce(at) && index.Trusted.Any(root => root.Number == certificate.Root);

    private IEnumerable<IssuedCertificate> Extend(AuthorityIndex index, X509Certificate2 root, IssuedCertificate[] own)
    {
        (IssuedCertificate last, IssuedRoot current, DateTimeOffset now) = (own[^1], index.Current, Now);
        var key = PublicKey.CreateFromSubjectPublicKeyInfo(Convert.FromBase64String(last.PublicKey), out _);
        DateTimeOffset horizon = Horizon(index);
        DateTimeOffset covered = !own.Any(each => each.HasBegun(now) && IsUsable(index, each, now + NewRootNotice)) ? now
            : own.Where(each => each.Root == current.Number).Select(each => each.NotAfter)
                .DefaultIfEmpty(now + NewRootNotice + Overlap).Max();
        while (covered < horizon)
        {
            DateTimeOffset from = covered - Overlap > now ? covered - Overlap : now;
            covered = from + IssueOrder.DefaultLifetime < current.NotAfter ? from + IssueOrder.DefaultLifetime : current.NotAfter;
            var terms = new MemberTerms(
                index.Federation, last.Role, last.Name, last.Number, last.Hosts, from - IssueRules.ClockSlack, covered);
            using X509Certificate2 certificate = CertificateMaker.Member(root, key, terms with { RenewedUntil = horizon });
            yield return last with
            {
                Serial = certificate.SerialNumber, Thumbprint = certificate.Thumbprint, Root = current.Number,
                NotBefore = terms.NotBefore, NotAfter = covered, Advance = $"{certificate.ExportCertificatePem()}\n",
            };
        }
    }
}
