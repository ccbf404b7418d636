using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>The trusted roots and their revocation lists, signed by the newest root so that anybody may relay them.</summary>
/// <param name="Successions">Every later root with its predecessor's signature, oldest first.</param>
internal sealed record TrustBulletin(string Roots, string Revocations, RootSuccession[] Successions, string Signature)
{
    private const string Source = "the relayed roots and revocation lists";

    public static TrustBulletin Create(X509Certificate2 root, string roots, string revocations, RootSuccession[] successions) =>
        new(roots, revocations, successions, Sign(root, TextOf(roots, revocations)));

    public static string Vouch(X509Certificate2 old, string successor) => Sign(old, TextOf(successor));

    /// <summary>A restored authority can reach the same list number again, so the revocations are compared too.</summary>
    public static bool IsOlder(TrustBundle next, TrustBundle present) => next.Number < present.Number || !next.Includes(present);

    /// <summary>Parses the content without establishing who wrote it.</summary>
    public TrustBundle Parse() => TrustBundle.Parse(Source, Roots, Source, Revocations, coversAll: true);

    /// <summary>Requires the signature of a known root, or of a successor that it vouches for.</summary>
    /// <param name="newest">The newest root that the reader trusts. An older root can no longer name a successor.</param>
    public TrustBundle Verify(X509Certificate2 newest)
    {
        foreach (RootSuccession? next in Successions)
        {
            if (next is not null && IsSigned(newest, TextOf(next.Root), next.Signature))
            {
                newest = X509Certificate2.CreateFromPem(next.Root);
            }
        }

        return IsSigned(newest, TextOf(Roots, Revocations), Signature) ? Parse() : throw new MalformedInputException(Source,
            $"they are signed neither by '{newest.Subject}' nor by a root that it vouches for. They were altered, or come "
            + "from another authority.");
    }

    private static string TextOf(string successor) => $"fedactors-successor-1\n{successor}";

    private static string TextOf(string roots, string revocations) => $"fedactors-trust-1\n{roots.Length}\n{roots}{revocations}";

    private static string Sign(X509Certificate2 root, string text)
    {
        using ECDsa key = root.GetECDsaPrivateKey()!;
        return Convert.ToBase64String(key.SignData(Encoding.UTF8.GetBytes(text), HashAlgorithmName.SHA256));
    }

    private static bool IsSigned(X509Certificate2 root, string text, string signature)
    {
        using ECDsa key = root.GetECDsaPublicKey()!;
        return System.Buffers.Text.Base64.IsValid(signature)
            && key.VerifyData(Encoding.UTF8.GetBytes(text), Convert.FromBase64String(signature), HashAlgorithmName.SHA256);
    }
}

internal sealed record RootSuccession(string Root, string Signature);
