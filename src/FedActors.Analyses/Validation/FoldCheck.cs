using static FedActors.Core.Metrics.Threshold;

namespace FedActors.Analyses.Validation;

/// <summary>
/// The disclosure check that runs before any fold is fitted. Subtracting a training fold's sums from the overall sums gives the
/// sums of the held-out rows, so those rows must satisfy the disclosure threshold.
/// </summary>
/// <param name="Obstacle">Why the model cannot be validated; null if it can.</param>
internal sealed record FoldCheck(string? Obstacle)
{
    private const string SmallCells = "small cells", SingleFold = "single fold";

    public static SumLayout Layout(FoldScheme scheme) => new SumLayout()
        .Fixed(SumTopic.Folds, SmallCells).Fixed(SumTopic.Folds, SingleFold).Fixed(SumTopic.Folds, "split groups")
        .Fixed(SumTopic.Folds, "rows", scheme.Folds.Count).Fixed(SumTopic.Folds, "sites", scheme.Folds.Count);

    /// <summary>
    /// Whether sums can be attributed to the site, because they are unmasked or a category may identify the site.
    /// </summary>
    public static bool HasOwnSums(Study study, AnalysisNeeds needs, ISiteData data) => !data.IsMasked || ColumnsOf(study, needs)
        .Any(column => column.Levels is not null && column.Name != needs.Outcome && data[column.Name] is [var first, ..] values
            && !values.ContainsAnyExcept(first));

    /// <summary>
    /// Returns the reason why the site refuses this division into folds, or an empty string if the site accepts it.
    /// </summary>
    public static string Objection(FoldScheme scheme, Study study, AnalysisNeeds needs, ISiteData data)
    {
        int[] folds = scheme.FoldsOf(data), sizes = [.. data.People.CountBy(row => folds[row]).Select(fold => fold.Value)];
        return (HasOwnSums(study, needs, data) && sizes.Any(size => size < data.CellMin))
            || (!data.IsMasked && data.CellMin > 1 && !scheme.IsBySite && HasSmallCell(folds, study, needs, data)) ? SmallCells
            : data.IsMasked && sizes.Length == 1 && !data.Permits(SitePermissions.LeaveOneSiteOut) ? SingleFold : "";
    }

    public static void Answer(FoldScheme scheme, Study study, AnalysisNeeds needs, ISiteData data, SumWriter sum)
    {
        if (Objection(scheme, study, needs, data) is not "" and var objection)
        {
            sum.Integers(objection)[0] = 1;
            return;
        }

        int[] folds = scheme.FoldsOf(data), groups = FoldScheme.GroupsOf(data);
        sum.Integers("split groups")[0] = groups.Zip(folds).Distinct().Count() > groups.Distinct().Count() ? 1 : 0;
        foreach ((int fold, int people) in data.People.CountBy(row => folds[row]))
        {
            sum.Integers("rows")[fold] = people;

            // A site that permits leave-one-site-out validation may be the only site in a fold. Count it as two sites, so that
            // the fold passes the check for a single contributor.
            sum.Integers("sites")[fold] = data.Permits(SitePermissions.LeaveOneSiteOut) ? 2 : 1;
        }
    }

    public static FoldCheck Read(Study study, SumReader total)
    {
        long[] rows = total.Integers("rows");
        string? obstacle = total.Integers(SmallCells)[0] > 0
            ? $"at a site, a fold has fewer {study.Unit} than node.policy.cell-min, either in total or for one class or level. "
                + "Comparing the models fitted with and without that fold would reveal those rows. Use fewer folds"
                + (study.IsMasked ? "" : ", or use secure aggregation, which needs at least three sites")
            : total.Integers(SingleFold)[0] > 0 || (study.IsMasked && total.Integers("sites").Contains(1))
            ? "a fold would isolate rows from a single site, which would reveal that site's sums despite secure aggregation. "
                + "Spread each site's rows over the folds, or use validation.leave-one-site-out if the sites permit it"
            : rows.Any(size => IsFew(size, study.CellMin))
            ? $"a fold has fewer than {study.CellMin} {study.Unit} (node.policy.cell-min). Use fewer folds"
            : rows.Count(size => size > 0) < 2 ? "all rows are in one fold. Check data.csv.group and validation.fold-column"
            : null;
        const string SplitGroups = "validation.fold-column puts rows of one person (data.csv.group) into different folds, so the "
            + "scores would be too optimistic. Give each person one fold, or set validation.folds instead";
        return new(obstacle ?? (total.Integers("split groups")[0] > 0 ? SplitGroups : null));
    }

    private static IEnumerable<StudyColumn> ColumnsOf(Study study, AnalysisNeeds needs) => needs.Columns.Select(study.Column)
        .Concat(study.Columns.Where(column => needs.UsesAllColumns && !column.IsAuxiliary && column.Name != Study.SiteColumn));

    private static bool HasSmallCell(int[] folds, Study study, AnalysisNeeds needs, ISiteData data) =>
        ColumnsOf(study, needs).Any(column =>
            data[column.Name].ToArray() is var values && (column.Levels is not null || values.Distinct().Take(3).Count() <= 2)
            && data.People.CountBy(row => (values[row], folds[row])).Any(cell => cell.Value < data.CellMin));
}
