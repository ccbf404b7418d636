namespace FedActors.Core.Metrics;

/// <summary>Something that has happened to a site, as the run's account reports it.</summary>
/// <param name="LastRound">Before <paramref name="FirstRound"/> if no round has been affected yet.</param>
internal sealed record SiteEvent(
    [property: JsonConverter(typeof(RecordConverters.Word<IncidentCause>))] IncidentCause Cause, int FirstRound, int LastRound)
{
    [JsonConverter(typeof(RecordConverters.Word<IncidentKind>))]
    public IncidentKind Kind => Incident.Classify(Cause);

    /// <summary>Whether this is still the site's state.</summary>
    public bool IsCurrent { get; init; }

    /// <summary>Null unless the node has failed, or has declined for lack of memory.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NodeFailure? Failure { get; init; }

    /// <inheritdoc cref="Incident.OverdueRounds"/>
    public int OverdueRounds { get; init; }

    [JsonIgnore]
    public bool IsOutage => Kind is IncidentKind.Silent or IncidentKind.Dropout or IncidentKind.Failed;
}
