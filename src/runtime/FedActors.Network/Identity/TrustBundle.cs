using System.Numerics;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>An immutable snapshot of the trusted roots and their revocation lists.</summary>
internal sealed class TrustBundle
{
    /// <summary>The fault of a list that has new revocations but lacks earlier ones.</summary>
    public const string Diverged = "the list is not in force, because it lacks earlier revocations. If the authority was "
        + "restored from a backup, run `fedactors provision publish --restored`.";

    // The maximum number of trusted roots. A roll-over needs only two, so a much larger number would indicate that old roots
    // were never retired.
    private const int RootsMax = 8;

    private TrustBundle(string federation, IReadOnlyList<X509Certificate2> roots, IReadOnlyDictionary<string, RevocationList> lists) =>
        (Federation, Roots, Lists) = (federation, roots, lists);

    public string Federation { get; }

    public IReadOnlyList<X509Certificate2> Roots { get; }

    /// <summary>The revocation lists, keyed by their root's thumbprint.</summary>
    public IReadOnlyDictionary<string, RevocationList> Lists { get; }

    /// <summary>The number of the lists, which the authority writes together; 0 if there is no list.</summary>
    public BigInteger Number => Lists.Values.Select(list => list.Number).DefaultIfEmpty().Max();

    public string RootsPem => string.Concat(Roots.Select(root => $"{root.ExportCertificatePem()}\n"));

    public string ListsPem => ListsOf(Roots);

    /// <summary>Parses the roots file and the revocation lists file.</summary>
    /// <param name="lists">The content of the revocation lists file; null if the file is optional and missing.</param>
    /// <param name="coversAll">Whether every root must have a revocation list.</param>
    /// <exception cref="MalformedInputException">
    /// A file is damaged or forged, or a required revocation list is missing.
    /// </exception>
    public static TrustBundle Parse(string rootsFile, string roots, string listsFile, string? lists, bool coversAll)
    {
        X509Certificate2[] trusted;
        try
        {
            trusted = [.. PemText.Blocks(roots, "CERTIFICATE").Select(block => X509CertificateLoader.LoadCertificate(block))];
        }
        catch (Exception error) when (error is FormatException or CryptographicException)
        {
            throw new MalformedInputException(rootsFile, "this is not a bundle of root certificates: "
                + $"{error.Message.TrimEnd('.')}. Copy ca.pem from the authority again.");
        }

        string federation = Federations(rootsFile, trusted);
        return new TrustBundle(federation, trusted, lists is null ? new Dictionary<string, RevocationList>() : ReadLists(listsFile, lists, trusted, coversAll));
    }

    public string ListsOf(IEnumerable<X509Certificate2> roots) =>
        string.Concat(roots.Select(root => Lists.GetValueOrDefault(root.Thumbprint)?.Pem));

    public bool IsRevoked(string serial) => Lists.Values.Any(list => list.Revoked.ContainsKey(serial));

    /// <summary>Whether this bundle has all of another's lists and revocations, as far as it trusts their roots.</summary>
    public bool Includes(TrustBundle other) => Roots.All(root =>
        !other.Lists.TryGetValue(root.Thumbprint, out RevocationList? theirs)
        || (Lists.TryGetValue(root.Thumbprint, out RevocationList? own) && theirs.Revoked.Keys.All(own.Revoked.ContainsKey)));

    /// <summary>Returns these roots with lists from any sender, or null unless they are a complete later set.</summary>
    /// <exception cref="MalformedInputException">The lists are damaged or forged, or lack a revocation.</exception>
    public TrustBundle? WithLater(string source, string lists)
    {
        var next = new TrustBundle(Federation, Roots, ReadLists(source, lists, [.. Roots], coversAll: false));

        // Equal numbers keep the key of a root that is being retired from raising the number.
        return next.Number <= Number || next.Lists.Values.Count(list => list.Number == next.Number) < Roots.Count ? null
            : next.Includes(this) ? next : throw new MalformedInputException(source, Diverged);
    }

    public bool IsSameAs(TrustBundle other) => other.Roots.Select(root => root.Thumbprint).SequenceEqual(Roots.Select(root => root.Thumbprint))
        && other.Lists.Count == Lists.Count && other.Lists.All(pair => Lists.TryGetValue(pair.Key, out RevocationList? list) && list.IsSameAs(pair.Value));

    private static string Federations(string file, X509Certificate2[] roots)
    {
        if (roots.Length > RootsMax)
        {
            throw new MalformedInputException(file, $"the file contains {roots.Length} roots; at most {RootsMax} are allowed. "
                + "Retire old ones with `fedactors provision retire-root`.");
        }

        string[] federations = [.. roots.Select(root => FederationOf(file, root)).Distinct().Order(StringComparer.Ordinal)];
        return federations is [{ } only] ? only
            : throw new MalformedInputException(file, "its roots belong to several federations "
                + $"({string.Join(", ", federations)}); a bundle may contain the roots of only one.");
    }

    private static string FederationOf(string file, X509Certificate2 root)
    {
        string? federation = AlternativeNames.Uris(root) is [{ } uri] ? PeerUrn.Authority(uri) : null;
        string? fault = federation is null ? "it does not name a federation"
            : root.Extensions.OfType<X509BasicConstraintsExtension>().FirstOrDefault() is not { CertificateAuthority: true } ?
                "it is not a CA certificate"
            : root.PublicKey.Oid.Value != KeyStrength.EllipticCurve ? "its key is not an elliptic curve key"
            : KeyStrength.Fault(root.PublicKey);
        return fault is null ? federation!
            : throw new MalformedInputException(file, $"the root '{root.Subject}' cannot be used: {fault}. Use the ca.pem that "
                + "`fedactors provision init` created.");
    }

    private static Dictionary<string, RevocationList> ReadLists(string file, string text, X509Certificate2[] roots, bool coversAll)
    {
        const string Fix = "Copy revoked.crl from the authority again.";
        var lists = new Dictionary<string, RevocationList>(StringComparer.Ordinal);
        try
        {
            foreach (RevocationList list in PemText.Blocks(text, "X509 CRL").Select(RevocationList.Parse))
            {
                X509Certificate2[] named = [.. roots.Where(list.NamesIssuer)];
                if (named.Length > 0 && !named.Any(list.IsSignedBy))
                {
                    throw new MalformedInputException(file, $"a revocation list names '{named[0].Subject}' as its issuer, but "
                        + $"that root has not signed it: the list is forged or damaged. {Fix}");
                }

                // Ignore revocation lists from untrusted roots instead of failing, because the roots file and the lists file
                // are not replaced atomically.
                foreach (X509Certificate2 root in named.Where(list.IsSignedBy))
                {
                    if (!lists.TryAdd(root.Thumbprint, list))
                    {
                        throw new MalformedInputException(file, $"the file contains two revocation lists for '{root.Subject}'. "
                            + $"{Fix}");
                    }
                }
            }
        }
        catch (FormatException error)
        {
            throw new MalformedInputException(file, $"this is not a file of revocation lists: {error.Message}. {Fix}");
        }

        return coversAll && roots.FirstOrDefault(root => !lists.ContainsKey(root.Thumbprint)) is { } bare
            ? throw new MalformedInputException(file, $"the file contains no list for the root '{bare.Subject}', which is in "
                + "ca.pem. Copy both ca.pem and revoked.crl from the authority again.")
            : lists;
    }
}
