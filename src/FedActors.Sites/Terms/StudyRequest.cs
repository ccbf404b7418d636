namespace FedActors.Sites.Terms;

/// <summary>What a run's analyses ask of one site, in the words of the methods that this site has installed.</summary>
/// <param name="Summaries">The <see cref="AnalysisNeeds.Summary"/> of each analysis of the plan.</param>
/// <param name="Required">The columns in which a row must be complete.</param>
/// <param name="Permissions">The words of <c>node.policy.permissions</c> that the analyses need.</param>
/// <param name="IsBySite">Whether sums over this site's rows alone can be read from the answers.</param>
internal sealed record StudyRequest(
    IReadOnlyList<string> Summaries, IReadOnlyList<string> Required, IReadOnlyList<string> Permissions, bool IsBySite)
{
    /// <summary>How many of the selected rows are complete at present; null if that is not known.</summary>
    public long? CompleteRows { get; init; }

    /// <summary>The sites of the latest masked study of the same rows and a common column; null if there was none.</summary>
    public IReadOnlyList<string>? EarlierSites { get; init; }

    /// <summary>Without what may change while an approval lasts.</summary>
    public StudyRequest Lasting() => this with { CompleteRows = null, EarlierSites = null };
}
