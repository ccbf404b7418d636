namespace FedActors.Sites.Records;

/// <summary>One line of a site's log.</summary>
/// <param name="Kind">
/// A stable identifier for programs. For requests: run or task. For decisions: run or approval. For disclosures: columns,
/// column-sums, update, test-figures, test-scores, sums, presence, key-exchange, catalogue, failure or message.
/// </param>
/// <param name="Summary">A human-readable description. It may contain operator input and data, so readers must escape it.</param>
internal sealed record SiteLogEntry(DateTimeOffset Time, SiteLogEvent Event, string Kind, string Summary)
{
    public string? Run { get; init; }

    /// <summary>Set on requests, decisions and close questions. Other entries belong to the project of their run.</summary>
    public string? Project { get; init; }

    /// <summary>The person who asked for the run, or who made the decision.</summary>
    public string? By { get; init; }

    public string? DataSet { get; init; }

    public int? Round { get; init; }

    /// <summary>
    /// The node's decision (accepted, declined or waiting) or a person's decision (approved, rejected or withdrawn).
    /// </summary>
    public string? Decision { get; init; }

    /// <summary>The size of the update in bytes.</summary>
    public long? Bytes { get; init; }

    /// <summary>The SHA-256 of an update, or of a request.</summary>
    public string? Digest { get; init; }

    /// <summary>Whether the update or sum was masked by secure aggregation.</summary>
    public bool? Masked { get; init; }

    /// <summary>What an answer to a query holds, in the words of the <see cref="DisclosureList"/>.</summary>
    public IReadOnlyList<string>? Contents { get; init; }

    /// <summary>The disclosed names and values.</summary>
    public JsonElement? Values { get; init; }

    /// <summary>Null if the entry holds no figure about the rows, if a command wrote it, or if an earlier release did.</summary>
    public ReleaseNoise? Noise { get; init; }

    /// <summary>Whether releases of a kind only serve to conduct a run.</summary>
    public static bool IsOfProtocol(string kind) => kind is "presence" or "key-exchange" or "message";
}

/// <summary>The differential privacy of a release: none, example-level, <c>person-privacy</c> or client-level.</summary>
internal enum ReleaseNoise { None, Row, Person, Site }

internal enum SiteLogEvent
{
    Request,
    Decision,

    /// <summary>Data was sent from the site.</summary>
    Release,

    /// <summary>A placeholder for an unreadable line, such as one truncated by a crash.</summary>
    Damaged,

    /// <summary>A run's rows differ by few from an earlier run's.</summary>
    CloseQuestion,
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters = [typeof(Kebab<SiteLogEvent>), typeof(Kebab<Verdict>), typeof(Kebab<ReleaseNoise>)])]
[JsonSerializable(typeof(SiteLogEntry))]
[JsonSerializable(typeof(Approval))]
internal sealed partial class SiteJson : JsonSerializerContext;
