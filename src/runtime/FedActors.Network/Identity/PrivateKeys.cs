using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

internal static class PrivateKeys
{
    public static ECDsa New() => ECDsa.Create(ECCurve.NamedCurves.nistP256);

    public static string Pem(AsymmetricAlgorithm key) => $"{key.ExportPkcs8PrivateKeyPem()}\n";

    /// <summary>Combines a PEM certificate and its PEM private key.</summary>
    /// <exception cref="CryptographicException">The key does not match the certificate.</exception>
    public static X509Certificate2 Join(string certificate, string key)
    {
        var joined = X509Certificate2.CreateFromPem(certificate, key);
        if (!OperatingSystem.IsWindows())
        {
            return joined;
        }

        // TLS on Windows does not accept ephemeral keys.
        using (joined)
        {
            return X509CertificateLoader.LoadPkcs12(joined.Export(X509ContentType.Pkcs12), null);
        }
    }

    /// <summary>Whether this system can create such a key and export it, as <see cref="Join"/> needs.</summary>
    public static bool AreSupported()
    {
        try
        {
            using ECDsa key = New();
            using X509Certificate2 trial = new CertificateRequest("CN=trial", key, HashAlgorithmName.SHA256)
                .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
            Join(trial.ExportCertificatePem(), Pem(key)).Dispose();
            return true;
        }
        catch (Exception error) when (error is CryptographicException or PlatformNotSupportedException)
        {
            return false;
        }
    }

    /// <summary>Whether the PEM text is the private key for the given public key.</summary>
    public static bool IsKeyOf(string pem, PublicKey key)
    {
        try
        {
            using AsymmetricAlgorithm own = key.Oid.Value == KeyStrength.EllipticCurve ? ECDsa.Create() : RSA.Create();
            own.ImportFromPem(pem);
            return own.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(key.ExportSubjectPublicKeyInfo());
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            return false;
        }
    }
}
