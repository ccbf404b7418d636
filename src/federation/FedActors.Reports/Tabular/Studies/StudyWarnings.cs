using FedActors.Analyses.Pooling;

namespace FedActors.Reports.Tabular.Studies;

/// <summary>Warnings and remarks about a study's rows and columns that apply to every analysis.</summary>
internal static class StudyWarnings
{
    /// <summary>The sentence that opens a result for which sites hold back rows; otherwise null.</summary>
    public static string? FewerRows(Participants participants) => !participants.HoldsBack ? null
        : "This result uses fewer rows than the run selected: the sites held back "
            + $"{HeldBackRows.Describe(participants.HeldBackMax)} to protect individuals.";

    public static IEnumerable<string> Of(Study study, Participants participants) =>
    [
        .. participants.Sites.Where(site => site.HoldsBack && !IsIdle(study, site.Site)).Select(site =>
            $"{site.Site} holds back {HeldBackRows.Describe(site.HeldBackMax)}: this result, alone or compared with earlier "
            + "ones, could otherwise reveal fewer people than the site's disclosure threshold (node.policy.cell-min)."),
        .. participants.Sites.Where(site => site is { Analysed: 0, Incomplete: 0 or null, HoldsBack: false }).Select(site =>
            $"{site.Site} contributes no row. If that is unexpected, check how the site spells the values in data.where."),
        .. (participants.WithRareLevels ?? []).Where(column => column == study.Label)
            .Select(label => RareClasses.InStudy(label, study.Fit.PeopleMin).ReportLeftOut().Describe())
            .Select(StudyNumbers.Capitalised),
        .. (study.Notes ?? []).Except(study.Remarks ?? []).Select(ToSentence),
    ];

    /// <summary>Returns what the run has done with its columns, as far as that needs no action.</summary>
    public static IEnumerable<string> ListRemarks(Study study, Participants participants)
    {
        string[] rare = [.. (participants.WithRareLevels ?? []).Where(column => column != study.Label)];
        return (study.Remarks ?? []).Concat(rare is [] ? [] : [DescribeRare(study, rare)]).Select(ToSentence);
    }

    /// <summary>An idle site holds back all of its rows, and has a finding of its own.</summary>
    private static bool IsIdle(Study study, string site) =>
        study.Findings?.OfType<Finding.SitesIdle>().Any(idle => idle.Sites.Contains(site)) == true;

    private static string ToSentence(string note) => $"{StudyNumbers.Capitalised(note).TrimEnd('.')}.";

    private static string DescribeRare(Study study, string[] columns) =>
        $"{Wording.NameColumns(columns)} has levels that no site may disclose, because no site has at least "
        + $"{study.Fit.PeopleMin} {study.Unit} with that level (node.policy.cell-min). These levels are treated as missing "
        + $"values. To use them, list all levels in the run file: model.trees.levels {{ \"{columns[0]}\" = [...] }}";
}
