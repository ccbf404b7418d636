using System.Security.Cryptography.X509Certificates;

namespace FedActors.Sites.Terms;

/// <summary>A body, its signer's certificate and the signature in base64, joined by dots. Anybody may relay it.</summary>
internal static class SignedText
{
    /// <param name="label">Names the kind of body, so that a signature cannot be used for another kind.</param>
    public static string Sign(ReadOnlySpan<byte> label, byte[] body, X509Certificate2 certificate)
    {
        byte[] text = [.. label, .. body];
        using ECDsa? curve = certificate.GetECDsaPrivateKey();
        using RSA? rsa = certificate.GetRSAPrivateKey();
        byte[] signature = curve?.SignData(text, HashAlgorithmName.SHA256)
            ?? rsa!.SignData(text, HashAlgorithmName.SHA256, RSASignaturePadding.Pss);
        return string.Join('.', new[] { body, certificate.RawData, signature }.Select(Convert.ToBase64String));
    }

    /// <summary>Returns null unless the enclosed certificate's key has signed the body. It may be untrusted.</summary>
    public static (byte[] Body, byte[] Certificate, string Key)? Open(ReadOnlySpan<byte> label, string signed)
    {
        try
        {
            if (Array.ConvertAll(signed.Split('.'), Convert.FromBase64String) is not [var body, var raw, var signature])
            {
                return null;
            }

            using X509Certificate2 signer = X509CertificateLoader.LoadCertificate(raw);
            return IsSigned([.. label, .. body], signer.PublicKey, signature) ? (body, raw, KeyDigest.Of(signer)) : null;
        }
        catch (Exception error) when (error is FormatException or CryptographicException)
        {
            return null;
        }
    }

    private static bool IsSigned(byte[] text, PublicKey key, byte[] signature)
    {
        using ECDsa? curve = key.GetECDsaPublicKey();
        using RSA? rsa = key.GetRSAPublicKey();
        return curve?.VerifyData(text, signature, HashAlgorithmName.SHA256)
            ?? rsa?.VerifyData(text, signature, HashAlgorithmName.SHA256, RSASignaturePadding.Pss) ?? false;
    }
}
