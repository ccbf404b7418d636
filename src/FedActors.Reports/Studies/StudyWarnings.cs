namespace FedActors.Reports.Studies;

/// <summary>What a reader must know about a study's rows and columns, whatever the analysis.</summary>
internal static class StudyWarnings
{
    public static IEnumerable<string> Of(Study study, Participants participants) =>
    [
        .. participants.Sites.Where(site => site.HoldsBack).Select(site =>
            $"{site.Site} holds back a few complete rows, because its rows would otherwise differ from those of an earlier run by "
            + "fewer than its node.policy.cell-min."),
        .. (study.Notes ?? []).Select(note => $"{StudyNumbers.Capitalised(note).TrimEnd('.')}."),
    ];
}
