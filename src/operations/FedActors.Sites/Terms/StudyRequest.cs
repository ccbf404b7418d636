namespace FedActors.Sites.Terms;

/// <summary>What a run's analyses request from one site, as described by the methods installed at that site.</summary>
/// <param name="Summaries">The <see cref="AnalysisNeeds.Summary"/> of each analysis of the plan.</param>
/// <param name="Required">The columns in which a row must have no missing values.</param>
/// <param name="Permissions">The entries of <c>node.policy.permissions</c> that the analyses require.</param>
/// <param name="IsBySite">Whether this site's own sums can be derived from the answers.</param>
internal sealed record StudyRequest(
    IReadOnlyList<string> Summaries, IReadOnlyList<string> Required, IReadOnlyList<string> Permissions, bool IsBySite)
{
    /// <summary>The number of selected rows that are currently complete; null if unknown.</summary>
    public long? CompleteRows { get; init; }

    /// <summary>
    /// The sites of the latest study with secure aggregation that has the same rows as this study and shares a column with it;
    /// null if there was none.
    /// </summary>
    public IReadOnlyList<string>? EarlierSites { get; init; }

    /// <summary>Whether the run may use the site's permission <c>own-sums</c>. An approval without it does not cover that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RevealsOwnSums { get; init; }

    /// <summary>Returns a copy without the fields that may change while an approval remains valid.</summary>
    public StudyRequest Lasting() => this with { CompleteRows = null, EarlierSites = null };
}
