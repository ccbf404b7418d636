namespace FedActors.Sites.Records;

/// <summary>One line of a site's log.</summary>
/// <param name="Kind">
/// A stable word for programs. Requests: run, task. Decisions: run, approval. Releases: columns, column-sums, update, test-figures,
/// test-scores, sums, presence, key-exchange, message.
/// </param>
/// <param name="Summary">The entry in words. It may quote operators and data, so readers must escape it.</param>
internal sealed record SiteLogEntry(DateTimeOffset Time, SiteLogEvent Event, string Kind, string Summary)
{
    public string? Run { get; init; }

    public string? DataSet { get; init; }

    public int? Round { get; init; }

    /// <summary>accepted, declined or waiting; of a person: approved, rejected or withdrawn.</summary>
    public string? Decision { get; init; }

    /// <summary>The size of an update.</summary>
    public long? Bytes { get; init; }

    /// <summary>The SHA-256 of an update, or of a request.</summary>
    public string? Digest { get; init; }

    /// <summary>Whether an update or sum left under masks.</summary>
    public bool? Masked { get; init; }

    /// <summary>The names and figures that left.</summary>
    public JsonElement? Values { get; init; }
}

internal enum SiteLogEvent
{
    Request,
    Decision,

    /// <summary>Something left the site.</summary>
    Release,

    /// <summary>Stands for a line that cannot be read, such as one that a crash has cut off.</summary>
    Damaged,
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true, Converters = [typeof(Kebab<SiteLogEvent>), typeof(Kebab<Verdict>)])]
[JsonSerializable(typeof(SiteLogEntry))]
[JsonSerializable(typeof(Approval))]
internal sealed partial class SiteJson : JsonSerializerContext;
