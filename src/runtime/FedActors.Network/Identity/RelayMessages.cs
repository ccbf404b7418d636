using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>The routes by which seed nodes relay between the certificate authority and the members.</summary>
internal static class RelayPaths
{
    public const string Trust = "/v1/trust", Join = "/v1/join", Publication = "/v1/publication", Invitations = "/v1/invitations";

    public const string Revocations = "/v1/revocations";

    public const int JoinBytesMax = 8 << 10, RevocationsBytesMax = 4 << 20, PublicationBytesMax = 8 << 20;
}

/// <summary>A certificate that was signed in advance.</summary>
internal sealed record Renewal(DateTimeOffset NotBefore, DateTimeOffset NotAfter, string Certificate)
{
    /// <summary>Returns the renewal to use now. It is held back until it is valid on slow clocks too.</summary>
    public static Renewal? Due(Renewal[] all, DateTimeOffset now) =>
        all.LastOrDefault(each => each.NotBefore <= now - (IssueRules.ClockSlack / 2) && now < each.NotAfter);

    /// <summary>Returns null if the text is not a certificate.</summary>
    public static X509Certificate2? Open(string pem)
    {
        try
        {
            return X509Certificate2.CreateFromPem(pem);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <inheritdoc cref="Open(string)"/>
    public X509Certificate2? Open() => Open(Certificate);
}

/// <summary>What the authority hands to the seed nodes. It contains no secret.</summary>
/// <param name="Renewals">The renewals for each <see cref="KeyDigest"/>.</param>
/// <param name="IsPartial">Whether more renewals follow. The bulletin takes effect with the last part.</param>
internal sealed record Publication(TrustBulletin Bulletin, Dictionary<string, Renewal[]> Renewals, bool IsPartial = false)
{
    /// <summary>The file with a kit's own renewals. A seed node also relays what its file contains.</summary>
    public const string FileName = "publication.json";

    /// <summary>Returns null if the kit has no such file.</summary>
    public static Publication? ReadFrom(string kit) =>
        KitFiles.Read(kit, FileName) is { } json ? Parse(Path.Combine(kit, FileName), json) : null;

    /// <exception cref="MalformedInputException">The text is damaged.</exception>
    public static Publication Parse(string file, string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, RelayJson.Default.Publication) is { } read
                && read.Renewals.Values.All(own => own?.All(each => each is not null) == true) ? read : throw new JsonException();
        }
        catch (JsonException)
        {
            throw new MalformedInputException(file, "the file is damaged. Copy it again, or run `fedactors provision renew`.");
        }
    }

    public void WriteTo(string kit)
    {
        using var files = new ResultFiles();
        AddTo(files, kit);
        files.Commit();
    }

    public void AddTo(ResultFiles files, string kit) =>
        SecretFile.AddPublic(files, Path.Combine(kit, FileName), JsonSerializer.Serialize(this, RelayJson.Default.Publication));
}

/// <summary>What a seed node has for one member.</summary>
/// <param name="Bulletin">Null if the authority has published nothing.</param>
/// <param name="RenewedUntil">The expiry of the member's last renewal.</param>
/// <param name="RevocationList">The number of the lists in force at the seed node; null for an earlier release.</param>
/// <param name="Revocations">Those lists, unless the bulletin has them.</param>
internal sealed record TrustUpdate(TrustBulletin? Bulletin, string? Certificate = null, DateTimeOffset? RenewedUntil = null,
    long? RevocationList = null, string? Revocations = null)
{
    public static TrustUpdate Of(TrustBulletin? bulletin, Renewal[] renewals, DateTimeOffset now) =>
        new(bulletin, Renewal.Due(renewals, now)?.Certificate, renewals.LastOrDefault()?.NotAfter);
}

/// <summary>A member's revocation lists, for a seed node whose own are older.</summary>
internal sealed record RevocationOffer(string Revocations);

/// <param name="Mac">Proves to the authority that the holder of the invitation made the signing request.</param>
internal sealed record JoinRequest(string Invitation, string SigningRequest, string Mac);

/// <summary>A seed node's record of an invitation: the latest request, and the authority's answer to it.</summary>
/// <param name="Sites">With a certificate: the number of certified and invited sites. It only informs the newcomer.</param>
internal sealed record InvitationState(
    DateTimeOffset Expires, JoinRequest? Request = null, string? Certificate = null, string? Refusal = null, int? Sites = null);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Publication))]
[JsonSerializable(typeof(TrustUpdate))]
[JsonSerializable(typeof(InvitationState))]
[JsonSerializable(typeof(RevocationOffer))]
internal sealed partial class RelayJson : JsonSerializerContext;
