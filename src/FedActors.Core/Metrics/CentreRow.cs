namespace FedActors.Core.Metrics;

/// <summary>
/// One site's row in the summary of a finished run: its participation, the last model's results on its data, and its
/// contribution.
/// </summary>
internal sealed record CentreRow
{
    public required int Centre { get; init; }

    /// <summary>The site's name; null if the site has only a number.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }

    /// <summary>The round of the evaluated model, if sites evaluate asynchronously; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Round { get; init; }

    public required long Examples { get; init; }

    public required int Asked { get; init; }

    public required int Counted { get; init; }

    /// <summary>The number of rounds that closed while the site was still working.</summary>
    public required int Late { get; init; }

    /// <summary>The number of rounds in which the site disconnected, left the run or declined its task.</summary>
    public required int Vanished { get; init; }

    /// <summary>The number of rounds that closed while the site was silent for an unknown cause.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Silent { get; init; }

    /// <summary>The site's tasks that gave no update in time, for any cause.</summary>
    [JsonIgnore]
    public int Missed => Late + Silent + Vanished;

    /// <summary>The number of the site's updates that failed validation.</summary>
    public required int Refused { get; init; }

    /// <summary>The last model's accuracy on the site's examples, in [0, 1]; null if not measured.</summary>
    public double? Accuracy { get; init; }

    /// <summary>The last model's loss on the site's examples; null if not measured.</summary>
    public double? Loss { get; init; }

    /// <summary>The number of test rows that the site evaluated; null if the site does not disclose the number.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? TestRows { get; init; }

    /// <summary>
    /// The last model's overall metrics on the site's examples, in addition to accuracy and loss; null if unknown.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelMetrics? Metrics { get; init; }

    /// <summary>The metrics that the site's script reported for the last model, keyed by name; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetrics { get; init; }

    /// <summary>
    /// The accuracy of the site's personal model on the same examples; null if the strategy has no personal models.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? PersonalAccuracy { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? PersonalLoss { get; init; }

    /// <summary>
    /// The total reduction in test loss due to the site's updates, measured by leaving each update out of its round; null
    /// unless requested.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? LossGain { get; init; }

    /// <summary>
    /// The total gain in test accuracy from the site's updates; null unless requested, or if the model has no accuracy.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? AccuracyGain { get; init; }

    /// <summary>Creates a site's row with participation counts but no metrics.</summary>
    public static CentreRow Of(int centre, long examples, Participation part) => new()
    {
        Centre = centre,
        Examples = examples,
        Asked = part.Asked,
        Counted = part.Counted,
        Late = part.Late,
        Vanished = part.Vanished,
        Refused = part.Refused,
    };

    /// <summary>The journal calls every missed deadline late. This moves those that an outage explains.</summary>
    public CentreRow Correct(IReadOnlyList<SiteEvent> events)
    {
        int CountOverdue(IncidentKind kind) => events.Where(each => each.Kind == kind).Sum(each => each.OverdueRounds);
        int lost = Math.Min(Late, CountOverdue(IncidentKind.Dropout));
        int silent = Math.Min(Late - lost, CountOverdue(IncidentKind.Silent));
        return this with { Late = Late - lost - silent, Vanished = Vanished + lost, Silent = silent };
    }
}
