using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

internal static class KeyStrength
{
    /// <summary>The key strength requirement, as worded in error messages.</summary>
    public const string Rule = "the key must be an elliptic curve key on P-256 or P-384, or an RSA key of 3072 to 16384 bits";
    public const string EllipticCurve = "1.2.840.10045.2.1";
    private const string Rsa = "1.2.840.113549.1.1.1";

    // The upper limit prevents a peer from using a huge key to consume seconds of CPU time per signature check.
    private const int RsaBitsMin = 3072, RsaBitsMax = 16384;

    // The DER-encoded curve OIDs. Curves given by explicit parameters are always rejected.
    private static readonly byte[] P256 = Convert.FromHexString("06082A8648CE3D030107"), P384 = Convert.FromHexString("06052B81040022");

    /// <summary>Returns a clause that describes why the key is unacceptable, or null if it is acceptable.</summary>
    public static string? Fault(PublicKey key)
    {
        try
        {
            switch (key.Oid.Value)
            {
                case EllipticCurve:
                    return IsOnNamedCurve(key) ? null : "its elliptic curve is neither P-256 nor P-384";
                case Rsa:
                    using (RSA? rsa = key.GetRSAPublicKey())
                    {
                        return rsa is { KeySize: >= RsaBitsMin and <= RsaBitsMax } ? null : $"its RSA key has {rsa?.KeySize ?? 0} bits";
                    }

                default:
                    return $"its key uses the algorithm {key.Oid.Value}";
            }
        }
        catch (CryptographicException error)
        {
            return $"its key cannot be read ({error.Message.TrimEnd('.')})";
        }
    }

    private static bool IsOnNamedCurve(PublicKey key)
    {
        ReadOnlySpan<byte> curve = key.EncodedParameters is { } parameters ? parameters.RawData : [];
        return curve.SequenceEqual(P256) || curve.SequenceEqual(P384);
    }
}
