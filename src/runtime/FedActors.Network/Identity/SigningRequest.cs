using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>
/// Certificate signing requests created at a site. The private key never leaves the site, and only the operator decides the
/// certificate's content.
/// </summary>
internal static class SigningRequest
{
    public const string FileName = "site.csr";

    // The size limit, which is ten times the size of a request with a 16384-bit RSA key.
    private const int LengthMax = 64 << 10;

    /// <summary>Generates a key and a signing request for it.</summary>
    /// <param name="directory">
    /// The directory for site.key (readable only by its owner) and site.csr. It is created if missing.
    /// </param>
    /// <param name="name">The site's name, which is only a hint for the operator.</param>
    /// <exception cref="MalformedInputException">The directory already contains a key or a request.</exception>
    public static void Make(string directory, string name)
    {
        SiteNames.Require("the site's name", name, PeerRole.Node);
        FileOwner.RequireNotForeign(directory);
        foreach (string file in (string[])[SiteKit.KeyFile, FileName])
        {
            if (File.Exists(Path.Combine(directory, file)))
            {
                throw new MalformedInputException(Path.Combine(directory, file), "the file already exists and will not be "
                    + "overwritten. Specify a new directory, or send the existing signing request to the federation's "
                    + "operator.");
            }
        }

        using var files = new ResultFiles();
        files.CreateFolder(directory);
        using ECDsa key = PrivateKeys.New();
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256);
        SecretFile.AddSecret(files, Path.Combine(directory, SiteKit.KeyFile), PrivateKeys.Pem(key));
        SecretFile.AddPublic(files, Path.Combine(directory, FileName), $"{request.CreateSigningRequestPem()}\n");
        files.Commit();
    }

    /// <summary>Verifies a request's signature and returns its public key. Names in the request are ignored.</summary>
    /// <exception cref="MalformedInputException">The request is damaged or not signed by its key, or the key is too weak.</exception>
    internal static PublicKey Read(string pem)
    {
        const string Where = "the signing request";
        if (pem.Length > LengthMax)
        {
            throw new MalformedInputException(Where, $"it is {pem.Length} characters long; the limit is {LengthMax}.");
        }

        PublicKey key;
        try
        {
            if (PemText.Blocks(pem, "CERTIFICATE REQUEST") is not [{ } der])
            {
                throw new FormatException("it contains several requests; expected one");
            }

            key = CertificateRequest.LoadSigningRequest(der, HashAlgorithmName.SHA256, out int read, CertificateRequestLoadOptions.Default, RSASignaturePadding.Pkcs1).PublicKey;
            if (read != der.Length)
            {
                throw new FormatException("it has trailing bytes");
            }
        }
        catch (Exception error) when (error is FormatException or CryptographicException or NotSupportedException)
        {
            throw new MalformedInputException(Where, $"it cannot be used: {error.Message.TrimEnd('.')}. Create it with "
                + "`fedactors provision request`.");
        }

        return KeyStrength.Fault(key) is not { } weak ? key
            : throw new MalformedInputException(Where, $"{weak}; {KeyStrength.Rule}. Create the request with `fedactors "
                + "provision request`.");
    }
}
