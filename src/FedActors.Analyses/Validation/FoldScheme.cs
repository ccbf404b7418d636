namespace FedActors.Analyses.Validation;

/// <summary>A way to divide the rows of a study into folds.</summary>
/// <param name="Folds">The name of each fold, for use in messages.</param>
/// <param name="Assign">Returns the fold of each of a site's rows.</param>
internal sealed record FoldScheme(string Name, IReadOnlyList<string> Folds, Func<ISiteData, int[]> Assign)
{
    private const int GivenFoldsMax = 50;

    /// <summary>Whether each fold is a site.</summary>
    public bool IsBySite { get; private init; }

    /// <exception cref="AnalysisException">The plan does not match the study.</exception>
    public static IEnumerable<FoldScheme> All(ValidationPlan plan, Study study, AnalysisNeeds needs)
    {
        if (plan.FoldColumn is { } name)
        {
            yield return Given(study.Column(name));
        }
        else if (plan.Folds > 0)
        {
            yield return new(DrawnName(plan.Folds), [.. Enumerable.Range(1, plan.Folds).Select(fold => $"fold {fold}")], data =>
                FoldDraw.Of(
                    RowContents.Hash(study, data), GroupsOf(data), StrataOf(study, needs, data), plan.Folds, study.Seed));
        }

        if (plan.LeaveOneSiteOut)
        {
            yield return BySite(study);
        }
    }

    public static string DrawnName(int folds) => $"{folds}-fold cross-validation";

    public static int[] GroupsOf(ISiteData data) => Array.ConvertAll(data[Study.GroupColumn].ToArray(), group => (int)group);

    /// <summary>Returns the fold of each row. The assignment is computed once and cached.</summary>
    public int[] FoldsOf(ISiteData data) => data.Cached(Assign, () => Assign(data));

    /// <summary>Returns either the fold's held-out rows or its training rows.</summary>
    public int[] RowsOf(ISiteData data, int fold, bool isHeldOut) =>
        [.. FoldsOf(data).Index().Where(row => (row.Item == fold) == isHeldOut).Select(row => row.Index)];

    private static FoldScheme Given(StudyColumn column) => column.Levels is { Count: >= 2 and <= GivenFoldsMax } levels
        ? new($"{DrawnName(levels.Count)} by the column {column.Name}", [.. levels.Select(level => $"fold {level}")],
            data => Array.ConvertAll(data[column.Name].ToArray(), fold => (int)fold))
        : throw new AnalysisException(
        $"validation.fold-column: expected 2 to {GivenFoldsMax} different values in \"{column.Name}\", found "
        + $"{column.Levels?.Count}. Specify another column, or set validation.folds instead.");

    private static FoldScheme BySite(Study study) => study.Sites.Count < 2
        ? throw new AnalysisException("validation.leave-one-site-out needs two sites or more, found one. Use validation.folds.")
        : new("leave-one-site-out validation", [.. study.Sites.Select(site => $"the fit without {site}")], data =>
            data.Permits(SitePermissions.LeaveOneSiteOut) ? [.. Enumerable.Repeat(data.Site, data.Rows)]
            : throw new DisclosureException("the site's policy does not permit leave-one-site-out validation"))
            { IsBySite = true };

    /// <summary>Returns the values to stratify the folds by, if the outcome is a class or an event.</summary>
    private static double[]? StrataOf(Study study, AnalysisNeeds needs, ISiteData data) =>
        needs.Outcome is { } name && study.Find(name) is { } outcome && data[outcome.Name].ToArray() is var values
        && (outcome.Levels is not null || values.Distinct().Take(3).Count() <= 2) ? values : null;
}
