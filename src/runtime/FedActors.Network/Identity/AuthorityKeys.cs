using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>Reads and writes the authority's private keys, optionally encrypted with a passphrase.</summary>
internal static class AuthorityKeys
{
    // The OWASP recommendation for PBKDF2 with SHA-256. One derivation takes about a quarter of a second.
    private const int Iterations = 600_000;
    private const string Encrypted = "ENCRYPTED PRIVATE KEY";

    private static readonly PbeParameters Protection = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, Iterations);

    /// <summary>Returns the file name of a root's key; ca.key for the first root.</summary>
    public static string FileOf(int root) => root == 1 ? "ca.key" : $"ca-{root}.key";

    public static void Write(string path, ECDsa key, string? passphrase) => SecretFile.WriteSecret(
        path, passphrase is null ? PrivateKeys.Pem(key) : $"{key.ExportEncryptedPkcs8PrivateKeyPem(passphrase, Protection)}\n");

    /// <summary>Loads a root certificate from the index together with its private key.</summary>
    /// <exception cref="MalformedInputException">The key is missing, cannot be decrypted, or belongs to another root.</exception>
    public static X509Certificate2 Open(string directory, IssuedRoot root, string? passphrase)
    {
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(root.Certificate);
        using ECDsa key = Read(Path.Combine(directory, root.KeyFile), certificate, passphrase);
        return certificate.CopyWithPrivateKey(key);
    }

    private static ECDsa Read(string path, X509Certificate2 root, string? passphrase)
    {
        string text = Text(path);
        bool isEncrypted = text.Contains(Encrypted, StringComparison.Ordinal);
        if (isEncrypted && passphrase is null)
        {
            throw new MalformedInputException(path, "the key is protected by a passphrase. Set the passphrase in the "
                + $"environment variable {CertificateAuthority.PassphraseVariable}.");
        }

        ECDsa key = ECDsa.Create();
        try
        {
            if (isEncrypted)
            {
                key.ImportFromEncryptedPem(text, passphrase);
            }
            else
            {
                key.ImportFromPem(text);
            }

            return new PublicKey(key).ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(root.PublicKey.ExportSubjectPublicKeyInfo()) ? key
                : throw new MalformedInputException(path, $"the key does not belong to the root '{root.Subject}'. Restore the authority's directory from a backup.");
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            key.Dispose();
            throw new MalformedInputException(path, isEncrypted
                ? $"the passphrase in {CertificateAuthority.PassphraseVariable} does not decrypt the key."
                : "this is not a private key. Restore the authority's directory from a backup.");
        }
    }

    private static string Text(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(path, $"the authority's key cannot be read: {error.Message}");
        }
    }
}
