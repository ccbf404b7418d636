using System.Security.Cryptography.X509Certificates;

namespace FedActors.Sites.Terms;

/// <summary>A site's statement with its signature. Seed nodes relay it, but can neither make nor change it.</summary>
/// <param name="Text">The statement as a <see cref="SignedText"/>.</param>
/// <param name="Key">The digest of the key that has signed it.</param>
internal sealed record SignedStatement(SiteStatement Statement, string Text, string Key)
{
    private static ReadOnlySpan<byte> Label => "fedactors site statement 1\n"u8;

    public static SignedStatement Sign(SiteStatement statement, X509Certificate2 certificate)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(statement, AgreementJson.Default.SiteStatement);
        return new(statement, SignedText.Sign(Label, body, certificate), KeyDigest.Of(certificate));
    }

    /// <summary>Returns null if the text is damaged or forged. The caller must still compare the key with the site's.</summary>
    public static SignedStatement? Open(string text)
    {
        try
        {
            return SignedText.Open(Label, text) is var (body, _, key)
                && JsonSerializer.Deserialize(body, AgreementJson.Default.SiteStatement) is { } statement
                ? new(statement, text, key) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>What a site sends to the seed nodes.</summary>
/// <param name="Signed">The <see cref="SignedStatement.Text"/>; null to ask only for the answer.</param>
internal sealed record StatementUpload(string? Signed = null);

/// <summary>The answer to a <see cref="StatementUpload"/>.</summary>
/// <param name="Removed">The key digest of each revoked site.</param>
internal sealed record StatementReceipt(IReadOnlyDictionary<string, string> Removed);

/// <summary>What a seed node relays about one site. A node believes only what it can verify.</summary>
/// <param name="Certificate">The certificate with which the site last connected.</param>
internal sealed record SiteEvidence(string Site, byte[] Certificate)
{
    /// <inheritdoc cref="SignedStatement.Text"/>
    public string? Statement { get; init; }

    /// <summary>Tells a node that its revocation list may be out of date.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRevoked { get; init; }
}
