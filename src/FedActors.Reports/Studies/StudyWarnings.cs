namespace FedActors.Reports.Studies;

/// <summary>Warnings about a study's rows and columns that apply to every analysis.</summary>
internal static class StudyWarnings
{
    public static IEnumerable<string> Of(Study study, Participants participants) =>
    [
        .. participants.Sites.Where(site => site.HoldsBack).Select(site =>
            $"{site.Site} withholds a few complete rows to protect them: this run's data differs from an earlier run's by fewer "
            + "rows than the site's disclosure threshold (node.policy.cell-min), so comparing the two results could reveal "
            + "those rows."),
        .. (participants.WithRareLevels ?? []).Select(column =>
            $"Column \"{column}\" has levels that no site may disclose, because no site has at least {study.CellMin} rows with "
            + "that level (node.policy.cell-min). These levels are treated as missing values. To use them, list all levels in "
            + $"the run file: model.trees.levels {{ \"{column}\" = [...] }}."),
        .. (study.Notes ?? []).Select(note => $"{StudyNumbers.Capitalised(note).TrimEnd('.')}."),
    ];
}
