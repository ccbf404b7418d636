namespace FedActors.Core.Metrics;

/// <summary>What a site has given to training. The names are in a run's JSON.</summary>
internal enum ContributionKind
{
    WholeTasks,
    SmallerBatches,
    ShortenedTasks,
    LaterLayers,
    ClassSums,
    Nothing,
}

/// <summary>One way in which a site has contributed, and why it has not given more.</summary>
internal sealed record Contribution(
    [property: JsonConverter(typeof(RecordConverters.Word<ContributionKind>))] ContributionKind Kind, string Description)
{
    /// <summary>One word for programs, such as <c>memory</c>; null for whole tasks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cause { get; init; }
}
