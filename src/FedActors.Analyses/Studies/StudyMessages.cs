using FedActors.Analyses.StatisticalMethods.Preparation;

namespace FedActors.Analyses.Studies;

/// <summary>The state that the seed node stores between rounds.</summary>
/// <param name="Participants">The participant counts, or null until they are final.</param>
/// <param name="Analyses">The state of each analysis of the plan; empty until the counts are final.</param>
internal sealed record StudyState(int Rounds, Participants? Participants, IReadOnlyList<JsonElement> Analyses)
{
    /// <summary>In a checkpoint, the contents of the study's <see cref="PageStore"/>; null if it is empty.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public byte[][]? Pages { get; init; }

    /// <inheritdoc cref="Study.SharesHoldOut"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SharesHoldOut { get; init; }

    /// <inheritdoc cref="Study.StaggersTrees"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool StaggersTrees { get; init; }

    /// <inheritdoc cref="Study.ForecastsFromOrigin"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ForecastsFromOrigin { get; init; }

    /// <inheritdoc cref="Study.Capabilities"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Capabilities { get; init; }

    /// <summary>Whether the run began with <see cref="Study.AuthorsFit"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasAuthorsFit { get; init; }

    /// <inheritdoc cref="Study.ScarceClasses"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? ScarceClasses { get; init; }

    /// <summary>Null if the study has fixed sites.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StudyAttendance? Attendance { get; init; }

    /// <summary>Why the present sites cannot begin the fit. The run fails with that, unless another shift is expected.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Obstacle { get; init; }

    /// <summary>The key of the page that holds the study with its newcomers; null if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Grown { get; init; }

    /// <summary>The final counts of the first sites and of each group of newcomers; null if the study has fixed sites.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RowTally>? Tallies { get; init; }

    /// <summary>The provisional counts, while sites decide whether to hold back rows; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Participants? Counted { get; init; }

    /// <summary>The totals of the run's expressions; null if the study needs none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScreeningTotals? Screening { get; init; }

    /// <summary>Records how the run begins. A resumed run must change neither its test rows nor its queries.</summary>
    public StudyState RecordChoices(Study study) => this with
    {
        SharesHoldOut = study.SharesHoldOut, StaggersTrees = study.StaggersTrees,
        ForecastsFromOrigin = study.ForecastsFromOrigin, Capabilities = study.Capabilities,
    };

    /// <summary>Returns the study with the choices and stamps with which its run began.</summary>
    public Study RestoreChoices(Study study) => study with
    {
        SharesHoldOut = SharesHoldOut, StaggersTrees = StaggersTrees,
        ForecastsFromOrigin = ForecastsFromOrigin, Capabilities = Capabilities,
    };
}

/// <summary>The query that a round sends to the sites.</summary>
/// <param name="Analyses">
/// The query of each analysis, or null for an analysis that has finished. The list is empty in the rounds that count the
/// participants.
/// </param>
/// <param name="Analysed">The total number of complete rows across all sites, or null until they have been counted.</param>
/// <param name="Incomplete">The number of incomplete rows, or null if it is withheld or has not been counted yet.</param>
internal sealed record StudyQuery(JsonElement Study, IReadOnlyList<JsonElement?> Analyses, long? Analysed, long? Incomplete)
{
    /// <summary>The sites in this sum; null if the study has fixed sites.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Attendee>? Cohort { get; init; }

    /// <summary>In a count of newcomers, the sites that have been counted before and add nothing; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Counted { get; init; }

    /// <inheritdoc cref="StudyState.Screening"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScreeningTotals? Screening { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(StudyState))]
[JsonSerializable(typeof(StudyQuery))]
internal sealed partial class StudyMessages : JsonSerializerContext;
