namespace FedActors.Security.Masks;

/// <summary>
/// Encrypts and decrypts a <see cref="SealedShare"/> with AES-256-GCM. Each key is used only once, so a zero nonce is safe.
/// </summary>
internal static class ShareSeal
{
    public const int PlainLength = 2 * SecretShare.Length;

    private const int TagLength = SealedShare.Length - PlainLength, NonceLength = 12;

    public static byte[] Seal(ReadOnlySpan<byte> key, ReadOnlySpan<byte> label, ReadOnlySpan<byte> plain)
    {
        Invariant.Require(plain.Length == PlainLength);
        var bytes = new byte[SealedShare.Length];
        using var aead = new AesGcm(key, TagLength);
        aead.Encrypt(stackalloc byte[NonceLength], plain, bytes.AsSpan(0, PlainLength), bytes.AsSpan(PlainLength), label);
        return bytes;
    }

    /// <summary>Decrypts a share. Returns false if authentication with the given key and label fails.</summary>
    public static bool Open(ReadOnlySpan<byte> key, ReadOnlySpan<byte> label, ReadOnlySpan<byte> bytes, Span<byte> plain)
    {
        if (bytes.Length != SealedShare.Length)
        {
            return false;
        }

        using var aead = new AesGcm(key, TagLength);
        try
        {
            aead.Decrypt(stackalloc byte[NonceLength], bytes[..PlainLength], bytes[PlainLength..], plain, label);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            // A modified, replayed or misdirected share is invalid input from the sender or the server, so return false instead
            // of throwing.
            return false;
        }
    }
}
