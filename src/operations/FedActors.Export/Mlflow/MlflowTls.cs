using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Export.Mlflow;

/// <summary>
/// TLS settings for a tracking server that uses a private certificate authority or requires a client certificate.
/// </summary>
internal static class MlflowTls
{
    public const string ServerVariable = "MLFLOW_TRACKING_SERVER_CERT_PATH", ClientVariable = "MLFLOW_TRACKING_CLIENT_CERT_PATH";

    /// <exception cref="IOException">
    /// An environment variable refers to a file that is unreadable or has invalid contents.
    /// </exception>
    public static SslClientAuthenticationOptions Of(Func<string, string?> environment) => new()
    {
        CertificateChainPolicy = Read(environment, ServerVariable, "certificates", Trust),
        ClientCertificateContext = Read(environment, ClientVariable, "a certificate and its key", Identity),
    };

    private static T? Read<T>(Func<string, string?> environment, string variable, string wanted, Func<string, T> read)
        where T : class
    {
        try
        {
            return environment(variable) is { } file ? read(file) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new IOException($"{variable} is {environment(variable)}; expected a PEM file with {wanted}. "
                + $"{error.Message.TrimEnd('.')}");
        }
    }

    private static X509ChainPolicy Trust(string file)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.AddRange(CertificatesIn(file));
        return policy;
    }

    private static SslStreamCertificateContext Identity(string file)
    {
        // TLS on Windows works only with keys that were loaded from PKCS #12.
        using X509Certificate2 read = X509Certificate2.CreateFromPemFile(file);
        return SslStreamCertificateContext.Create(X509CertificateLoader.LoadPkcs12(read.Export(X509ContentType.Pkcs12), null), CertificatesIn(file), offline: true);
    }

    private static X509Certificate2Collection CertificatesIn(string file)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPemFile(file);
        return all.Count > 0 ? all : throw new IOException("The file contains no certificate");
    }
}
