namespace FedActors.Reports.Studies;

/// <summary>Warnings about a study's rows and columns that apply to every analysis.</summary>
internal static class StudyWarnings
{
    public static IEnumerable<string> Of(Study study, Participants participants) =>
    [
        .. participants.Sites.Where(site => site.HoldsBack).Select(site =>
            $"{site.Site} withholds a few complete rows. Otherwise, this run and an earlier run would differ by fewer rows than "
            + "the site's node.policy.cell-min, and comparing their results could reveal those rows."),
        .. (participants.WithRareLevels ?? []).Select(column =>
            $"Column \"{column}\" has levels that no site may disclose, because no site has at least {study.CellMin} rows with "
            + "that level (node.policy.cell-min). These levels are treated as missing values. To use them, list all levels in "
            + $"the run file: model.trees.levels {{ \"{column}\" = [...] }}."),
        .. (study.Notes ?? []).Select(note => $"{StudyNumbers.Capitalised(note).TrimEnd('.')}."),
    ];
}
