using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>
/// The certificate authority's files that are derived from its index: the root bundle and the revocation lists.
/// </summary>
internal static class AuthorityFiles
{
    public static string Roots(AuthorityIndex index) => string.Concat(index.Trusted.Select(root => root.Certificate));

    /// <summary>
    /// Writes a new index, then the derived files. The revocation lists are signed first, so a wrong passphrase changes
    /// nothing.
    /// </summary>
    public static void Save(string directory, AuthorityIndex index, string? passphrase, DateTimeOffset now)
    {
        string? lists = NewLists(directory, index, passphrase, now);
        index.Write(directory);
        Write(directory, index, lists);
    }

    /// <summary>Rewrites the derived files that are missing or outdated, and leaves the others untouched.</summary>
    public static void Repair(string directory, AuthorityIndex index, string? passphrase, DateTimeOffset now) =>
        Write(directory, index, NewLists(directory, index, passphrase, now));

    private static void Write(string directory, AuthorityIndex index, string? lists)
    {
        if (lists is not null)
        {
            SecretFile.WritePublic(Path.Combine(directory, TrustAnchors.RevocationsFile), lists, isDurable: true);
        }

        (string path, string roots) = (Path.Combine(directory, TrustAnchors.RootsFile), Roots(index));
        if (!File.Exists(path) || File.ReadAllText(path) != roots)
        {
            SecretFile.WritePublic(path, roots, isDurable: true);
        }
    }

    private static string? NewLists(string directory, AuthorityIndex index, string? passphrase, DateTimeOffset now) =>
        AreListsOf(Path.Combine(directory, TrustAnchors.RevocationsFile), index) ? null : Lists(directory, index, passphrase, now);

    private static string Lists(string directory, AuthorityIndex index, string? passphrase, DateTimeOffset now)
    {
        var text = new StringBuilder();
        Dictionary<string, DateTimeOffset> others = new(index.RevokedUnknown ?? []);
        foreach (IssuedCertificate renewal in index.Certificates
            .Where(each => each is { Advance: not null, RevokedAt: not null } && KeyUsagePeriod.AppliesTo(each.Role)))
        {
            others.TryAdd(KeyUsagePeriod.SerialOf(Convert.FromBase64String(renewal.PublicKey)), renewal.RevokedAt!.Value);
        }

        foreach (IssuedRoot trusted in index.Trusted)
        {
            using X509Certificate2 root = AuthorityKeys.Open(directory, trusted, passphrase);
            text.Append(CertificateMaker.Revocations(root, index.RevocationNumber, now,
                index.Certificates.Where(certificate => certificate.Root == trusted.Number && certificate.RevokedAt is not null),
                others));
        }

        return text.ToString();
    }

    private static bool AreListsOf(string path, AuthorityIndex index)
    {
        try
        {
            return File.Exists(path) && PemText.Blocks(File.ReadAllText(path), "X509 CRL").Select(RevocationList.Parse).ToArray() is { } lists
                && lists.Length == index.Trusted.Count() && lists.All(list => list.Number == index.RevocationNumber);
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
