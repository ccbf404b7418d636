namespace FedActors.Analyses.StudyResults;

/// <summary>The result of a run of analyses. The run's last journal record refers to this result, stored as JSON.</summary>
internal sealed record StudyResult(Study Study, Participants Participants, IReadOnlyList<AnalysisResult> Analyses)
{
    /// <summary>
    /// Whether this result is the cross-validation of a trained model. If so, the participant counts include only the held-out
    /// rows.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfTraining { get; init; }

    /// <summary>Null if the study had fixed sites.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StudyAttendance? Attendance { get; init; }

    /// <summary>How far a tree run got, or null if this is a final result.</summary>
    [JsonIgnore]
    public PartialTrees? Partial => Analyses is [{ Training.Partial: var partial }] ? partial : null;

    /// <summary>
    /// Returns the result for display and export. The encoded trees are omitted, because they are stored in a separate file.
    /// </summary>
    public StudyResult WithoutTrees() => this with
    {
        Analyses = [.. Analyses.Select(
            each => StudyPlan.IsModelKind(each.Kind) ? each with { Model = null, TestedModel = null } : each)],
    };

    /// <summary>Returns the result with the model from before its refit, which has not seen the test rows.</summary>
    public StudyResult UndoRefit() => Analyses is [{ TestedModel: { } tested } only]
        ? this with { Study = Study with { Split = null }, Analyses = [only with { Model = tested, TestedModel = null }] }
        : this;
}

/// <summary>
/// The counts of analysed and excluded rows. A count is null if the disclosure threshold or a site's policy withholds it.
/// </summary>
/// <param name="Analysed">The total number of complete rows at the sites that are in the result.</param>
/// <param name="Incomplete">The number of rows that are excluded because a required value is missing.</param>
internal sealed record Participants(long? Analysed, long? Incomplete)
{
    public IReadOnlyList<SiteParticipants> Sites { get; init; } = [];

    /// <summary>Whether the result rests on fewer complete rows than the run selected.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HoldsBack => Sites.Any(site => site.HoldsBack);

    /// <summary>The most rows that the sites hold back together; null if there are none, or a stored result lacks it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? HeldBackMax => HoldsBack && Sites.All(site => site is not { HoldsBack: true, HeldBackMax: null })
        ? Sites.Sum(site => site.HeldBackMax)
        : null;

    /// <summary>The number of missing values in each required column. Columns without missing values are not listed.</summary>
    public IReadOnlyDictionary<string, long?> Missing { get; init; } = new Dictionary<string, long?>();

    /// <summary>
    /// The columns that have levels too rare for any site to disclose; null if there are none. Such levels are treated as
    /// missing values.
    /// </summary>
    public IReadOnlyList<string>? WithRareLevels { get; init; }

    /// <summary>Returns the counts of some of the sites. A total is withheld unless those sites' own counts give it.</summary>
    public Participants Restrict(IReadOnlyList<string> sites)
    {
        SiteParticipants[] kept = [.. Sites.IntersectBy(sites, each => each.Site)];
        if (kept.Length == Sites.Count)
        {
            return this;
        }

        long? AddUp(Func<SiteParticipants, long?> count) => kept.All(site => count(site) is not null) ? kept.Sum(count) : null;
        return this with
        {
            Analysed = AddUp(site => site.Analysed),
            Incomplete = Incomplete == 0 ? 0 : AddUp(site => site.Incomplete),
            Sites = kept,
            Missing = Missing.ToDictionary(column => column.Key, _ => (long?)null),
        };
    }
}

internal sealed record SiteParticipants(string Site, long? Analysed, long? Incomplete)
{
    /// <summary>
    /// Whether the site excludes some complete rows, to prevent this study from differing from an earlier one by only a few
    /// rows.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HoldsBack { get; init; }

    /// <summary>The most rows that the site holds back; null if there are none, or a stored result lacks it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? HeldBackMax { get; init; }
}
