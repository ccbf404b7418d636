using System.Numerics;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>
/// Chooses the newest valid roots, lists, certificate and renewals from a kit and from the files that its owner offers. Unlike
/// relayed roots, offered roots need no signature, because whoever can offer them can also replace the kit.
/// </summary>
/// <param name="source">The directory of the offered files, for messages.</param>
/// <param name="isStart">Whether the offered files may belong to another member.</param>
internal sealed class KitMerge(string source, KitFiles offered, bool isStart)
{
    /// <summary>The first fault in the offered files. Files that are merely older are no fault.</summary>
    public string? Problem { get; private set; }

    /// <param name="listsCopy">The kit's copy of the newest lists that were in force.</param>
    public KitFiles Into(KitFiles own, string? listsCopy)
    {
        using X509Certificate2? mine = Open(own.Certificate, own.Key);
        using X509Certificate2? theirs = Open(offered.Certificate, offered.Key ?? own.Key);
        if (theirs is null && offered.Certificate is not null)
        {
            Report(SiteKit.CertificateFile, $"it is damaged, or does not belong to {SiteKit.KeyFile}. Supply one complete kit.");
        }

        bool isOther = mine is not null && theirs is not null && MemberOf(mine) != MemberOf(theirs);
        if (isOther && !isStart)
        {
            Report(SiteKit.CertificateFile,
                $"it belongs to {MemberOf(theirs!)}, not to {MemberOf(mine!)}. To change this process's identity, restart it.");
            return own;
        }

        bool isSeed = (theirs ?? mine) is { } any && MemberOf(any).Role == PeerRole.Seed;
        TrustBundle? stored = Parse(own.Roots, own.Lists, isSeed);
        string? roots = Parse(own.Roots, null, false) is null ? offered.Roots : own.Roots;
        TrustBundle? present = Newest([Parse(roots, own.Lists, isSeed), Parse(roots, listsCopy, isSeed)]);
        if (NewestBundle(own, present, isSeed) is not { } bundle)
        {
            return own;
        }

        bool takes = Trusts(bundle, theirs) && (isOther || mine is null || IsNewer(theirs!, mine, own, bundle));
        if (!takes && isOther)
        {
            return Trusts(Parse(offered.Roots, null, false), theirs) ? Into(KitFiles.None, null) : Untrusted(own);
        }

        if (!takes && !Trusts(bundle, mine))
        {
            return Untrusted(own);
        }

        if (theirs is not null && !Trusts(bundle, theirs) && !Trusts(Parse(offered.Roots, null, false), theirs))
        {
            Untrusted(own);
        }

        KitFiles next = stored?.IsSameAs(bundle) == true ? own
            : own with { Roots = bundle.RootsPem, Lists = bundle.Lists.Count == 0 ? null : bundle.ListsPem };
        next = takes ? next with { Certificate = offered.Certificate, Key = offered.Key ?? own.Key } : next;
        return next with { Renewals = NewestRenewals(own, takes ? theirs! : mine!, takes) };
    }

    private static PeerIdentity MemberOf(X509Certificate2 certificate) =>
        PeerIdentity.Read(certificate)! with { SerialNumber = "" };

    private static bool Trusts(TrustBundle? bundle, X509Certificate2? certificate) =>
        bundle is not null && certificate is not null && new ExaminedCertificate(certificate, bundle).HasTrustedChain;

    /// <summary>
    /// The latest root decides, so that a new authority replaces an old one. Its name tells apart roots of the same second. With
    /// equal lists, a bundle with fewer roots is the one after a retirement.
    /// </summary>
    private static TrustBundle? Newest(IEnumerable<TrustBundle?> bundles) => bundles.OfType<TrustBundle>()
        .OrderByDescending(bundle => bundle.Roots.Max(root => root.NotBefore))
        .ThenByDescending(bundle => bundle.Roots.Max(root => new BigInteger(root.SubjectName.RawData, true, true)))
        .ThenByDescending(bundle => bundle.Number).ThenBy(bundle => bundle.Roots.Count).FirstOrDefault();

    private static X509Certificate2? Open(string? certificate, string? key)
    {
        try
        {
            return certificate is not null && key is not null && PemText.Blocks(certificate, "CERTIFICATE") is [_]
                && PemText.Blocks(key, "PRIVATE KEY") is [_] && X509Certificate2.CreateFromPem(certificate) is var opened
                && PrivateKeys.IsKeyOf(key, opened.PublicKey) && PeerIdentity.Read(opened) is not null ? opened : null;
        }
        catch (Exception error) when (error is FormatException or CryptographicException)
        {
            return null;
        }
    }

    /// <summary>A secret may get only a new list or only new roots, so both are also tried with the kit's other file.</summary>
    private TrustBundle? NewestBundle(KitFiles own, TrustBundle? present, bool isSeed)
    {
        TrustBundle?[] given =
        [
            Parse(offered.Roots ?? own.Roots, offered.Lists, isSeed && offered.Lists is not null, isReported: true),
            Parse(own.Roots, offered.Lists, isSeed),
        ];
        TrustBundle? newest = Newest(given.Prepend(present).Append(Parse(offered.Roots, present?.ListsPem, isSeed))
            .Where(each => each is not null && (!isSeed || each.Lists.Count == each.Roots.Count))
            .Where(each => present is null || each!.Includes(present)));
        if (offered.Lists is not null && given.All(each => each is not { Lists.Count: > 0 }))
        {
            Report(TrustAnchors.RevocationsFile, "no trusted root has signed it. Copy it from the authority again.");
        }

        if (given.Any(each => each is not null && newest?.Includes(each) == false))
        {
            Report(TrustAnchors.RevocationsFile, TrustBundle.Diverged);
        }

        return newest;
    }

    private bool IsNewer(X509Certificate2 theirs, X509Certificate2 mine, KitFiles own, TrustBundle bundle)
    {
        bool isSameKey = KeyDigest.Of(theirs) == KeyDigest.Of(mine);

        // The authority revokes the future renewals of a key when it certifies the next key.
        bool IsReplaced(X509Certificate2 each, KitFiles files) => !isSameKey
            && RenewalsOf(files.Renewals, each) is [.., var last] && last.Open() is { } renewal
            && bundle.IsRevoked(renewal.SerialNumber);
        (bool, bool, bool, bool, DateTime) Rank(X509Certificate2 each, KitFiles files) => (
            Trusts(bundle, each), !bundle.IsRevoked(each.SerialNumber), !IsReplaced(each, files),
            each.Issuer == bundle.Roots[0].Subject, isSameKey ? each.NotAfter : each.NotBefore);
        return Rank(theirs, offered).CompareTo(Rank(mine, own)) >= (isSameKey ? 1 : 0);
    }

    private string? NewestRenewals(KitFiles own, X509Certificate2 certificate, bool isOffered) =>
        RenewalsOf(offered.Renewals, certificate, isReported: true) is [.., var given]
        && (isOffered || RenewalsOf(own.Renewals, certificate) is not [.., var kept] || given.NotAfter > kept.NotAfter)
            ? offered.Renewals : own.Renewals;

    private Renewal[]? RenewalsOf(string? json, X509Certificate2 certificate, bool isReported = false) => json is null ? null
        : Try(() => Publication.Parse(PathOf(Publication.FileName), json), isReported)?.Renewals
            .GetValueOrDefault(KeyDigest.Of(certificate));

    private TrustBundle? Parse(string? roots, string? lists, bool coversAll, bool isReported = false) =>
        roots is null || (coversAll && lists is null) ? null : Try(() => TrustBundle.Parse(
            PathOf(TrustAnchors.RootsFile), roots, PathOf(TrustAnchors.RevocationsFile), lists, coversAll), isReported);

    private T? Try<T>(Func<T> read, bool isReported)
        where T : class
    {
        try
        {
            return read();
        }
        catch (MalformedInputException error)
        {
            Problem ??= isReported ? error.Message : null;
            return null;
        }
    }

    private KitFiles Untrusted(KitFiles own)
    {
        Report(SiteKit.CertificateFile, $"no root in {TrustAnchors.RootsFile} has signed it. Supply the files from "
            + "`fedactors provision renew`.");
        return own;
    }

    private void Report(string file, string fault) => Problem ??= $"{PathOf(file)}: {fault}";

    private string PathOf(string file) => Path.Combine(source, file);
}
