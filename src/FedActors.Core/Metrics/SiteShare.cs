namespace FedActors.Core.Metrics;

/// <summary>Compares a site's share of the data with its share of the work that is in the model.</summary>
/// <param name="DataShare">Null if the site has not disclosed its number of rows.</param>
/// <param name="WorkShare">The site's share of a round's counted work, averaged over the committed rounds.</param>
/// <param name="Missed">The committed rounds that the site could have contributed to, but did not.</param>
/// <param name="TaskShare">The mean share of its task that the site completed; null if it was never counted.</param>
internal sealed record SiteShare(
    int Centre, string Name, double? DataShare, double WorkShare, int Counted, int Missed, double? TaskShare)
{
    /// <summary><see cref="Missed"/>, and the failed attempts that lacked the site.</summary>
    [JsonIgnore]
    public int MissedAttempts { get => Math.Max(field, Missed); init; }

    /// <summary>Whether the site is missing from most rounds.</summary>
    public bool IsLeftOut { get; init; }

    /// <summary>One word, such as computing, link, absence, refusal or memory; null if there is no finding.</summary>
    public string? Cause { get; init; }

    /// <summary>Why the site is slow; null unless it is a straggler in a cluster now.</summary>
    [JsonConverter(typeof(RecordConverters.Word<SlowCause>))]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SlowCause? SlowCause { get; init; }

    public string? Finding { get; init; }

    public string? Fix { get; init; }

    /// <summary>What the site has given to training in rounds, and why; null in a study.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Contribution>? Gave { get; init; }

    /// <summary>What has happened to the site, oldest first; null if nothing has.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SiteEvent>? Events { get; init; }

    /// <summary>The event that describes the site now; null if it takes part normally.</summary>
    [JsonIgnore]
    public SiteEvent? State => Events?.LastOrDefault(each => each.IsCurrent);

    /// <summary>Whether this round is the first one that an event of this kind has affected.</summary>
    public bool Begins(IncidentKind kind, int round) =>
        Events?.Any(each => each.Kind == kind && each.FirstRound == round) == true;

    /// <inheritdoc cref="Incident.ExplainOverdue"/>
    public IncidentKind ExplainOverdue(int round) => Incident.ExplainOverdue(
        [.. (Events ?? []).Select(each => new Incident(each.Cause, each.FirstRound, each.LastRound))], round);
}
