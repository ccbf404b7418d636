namespace FedActors.Network.Identity;

/// <summary>
/// The authoritative record of everything that a certificate authority has issued and revoked. After a crash, the authority's
/// other files are regenerated from this index.
/// </summary>
internal sealed record AuthorityIndex
{
    internal const string FileName = "index.json";
    private const int KnownVersion = 1;

    public int Version { get; init; } = KnownVersion;

    public required string Federation { get; init; }

    /// <summary>The CRL number of the newest revocation lists.</summary>
    public required long RevocationNumber { get; init; }

    public required IReadOnlyList<IssuedRoot> Roots { get; init; }

    public required IReadOnlyList<IssuedCertificate> Certificates { get; init; }

    /// <summary>How far renewals are signed in advance; null for the default.</summary>
    public int? DaysAhead { get; init; }

    /// <summary>The revoked serial numbers whose entries were lost when the authority was restored from a backup.</summary>
    public Dictionary<string, DateTimeOffset>? RevokedUnknown { get; init; }

    [JsonIgnore]
    public IssuedRoot Current => Roots[0];

    [JsonIgnore]
    public IEnumerable<IssuedRoot> Trusted => Roots.Where(root => root.RetiredAt is null);

    public IReadOnlyList<IssuedCertificate> Of(string name) => [.. Certificates.Where(certificate => certificate.Name == name)];

    /// <summary>
    /// Returns each member's newest certificate, apart from renewals that have not begun. A renewal that was signed earlier
    /// succeeds a certificate of the same key that has expired.
    /// </summary>
    public IEnumerable<IssuedCertificate> Newest(DateTimeOffset now) =>
        from member in Certificates.Where(each => each.HasBegun(now)).GroupBy(each => each.Name)
        let last = member.Last()
        select last.RevokedAt is not null ? last
            : member.LastOrDefault(each => each.PublicKey == last.PublicKey && each.IsInForce(now)) ?? last;

    internal static AuthorityIndex Read(string directory)
    {
        string path = Path.Combine(directory, FileName);
        try
        {
            AuthorityIndex index = JsonSerializer.Deserialize(DurableFile.ReadAllBytes(path), IndexJson.Default.AuthorityIndex)
                ?? throw new JsonException("the content is null");
            return index.Version != KnownVersion ? throw new MalformedInputException(path,
                $"the file has version {index.Version}; this program supports version {KnownVersion}. Use the release that "
                + "wrote it.")
                : index.Roots.Count == 0 ? throw new JsonException("it has no root certificate")
                : index;
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new MalformedInputException(directory, "this directory contains no certificate authority. Create one with "
                + "`fedactors provision init`, or specify the directory of an existing one with --ca.");
        }
        catch (JsonException error)
        {
            throw new MalformedInputException(path, $"the file is damaged: {error.Message} Restore the authority's directory "
                + "from a backup.");
        }
    }

    internal void Write(string directory) =>
        SecretFile.WritePublic(Path.Combine(directory, FileName), JsonSerializer.Serialize(this, IndexJson.Default.AuthorityIndex) + "\n", isDurable: true);
}

/// <summary>A root certificate's entry in the authority's index.</summary>
internal sealed record IssuedRoot
{
    /// <summary>The root's number: 1 for the first, incremented with each roll-over.</summary>
    public required int Number { get; init; }

    public required string KeyFile { get; init; }

    public required string Certificate { get; init; }

    public required DateTimeOffset NotBefore { get; init; }

    /// <summary>The root's expiry time. No certificate that the root has signed is valid after this time.</summary>
    public required DateTimeOffset NotAfter { get; init; }

    /// <summary>When the root was removed from the bundle; null while it is trusted.</summary>
    public DateTimeOffset? RetiredAt { get; init; }

    /// <summary>The previous root's signature of this one.</summary>
    public string? Voucher { get; init; }
}

/// <summary>A certificate's entry in the authority's index.</summary>
internal sealed record IssuedCertificate
{
    public required string Serial { get; init; }

    [JsonConverter(typeof(JsonStringEnumConverter<PeerRole>))]
    public required PeerRole Role { get; init; }

    public required string Name { get; init; }

    /// <summary>A node's number; null for other roles.</summary>
    public int? Number { get; init; }

    public IReadOnlyList<string> Hosts { get; init; } = [];

    public required DateTimeOffset NotBefore { get; init; }

    /// <summary>The expiry time.</summary>
    public required DateTimeOffset NotAfter { get; init; }

    /// <summary>The certificate's SHA-1 thumbprint in hexadecimal, as other tools display it.</summary>
    public required string Thumbprint { get; init; }

    /// <summary>
    /// The public key (SubjectPublicKeyInfo, base64). It is stored so that the certificate can be renewed without the site
    /// generating a new key.
    /// </summary>
    public required string PublicKey { get; init; }

    public required int Root { get; init; }

    /// <summary>When the certificate was revoked; null if it was not.</summary>
    public DateTimeOffset? RevokedAt { get; init; }

    /// <summary>The operator's reason for the revocation.</summary>
    public string? RevocationReason { get; init; }

    /// <summary>The certificate as PEM if it is a renewal that was signed in advance; otherwise null.</summary>
    public string? Advance { get; init; }

    public bool HasBegun(DateTimeOffset now) => Advance is null || NotBefore + IssueRules.ClockSlack <= now;

    public bool IsInForce(DateTimeOffset now) => RevokedAt is null && now <= NotAfter;

    public string StateAt(DateTimeOffset now) =>
        RevokedAt is not null ? "revoked" : now > NotAfter ? "expired" : HasBegun(now) ? "valid" : "future";
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(AuthorityIndex))]
internal sealed partial class IndexJson : JsonSerializerContext;
