using FedActors.Analyses.Pooling;

namespace FedActors.Reports.Tabular.Studies;

/// <summary>Reads the findings of a study's result as one list.</summary>
internal static class StudyFindingList
{
    public static IEnumerable<ListedFinding> Read(StudyResult? study) =>
    [
        .. FindingList.Describe(FindRareClass(study)),
        .. FindingList.Describe(study?.Study.Findings).Union(study?.Analyses.SelectMany(Read) ?? []),
    ];

    private static Finding[] FindRareClass(StudyResult? result) =>
        result is { Study.Label: { } label, Participants.WithRareLevels: { } columns } && columns.Contains(label)
            ? [RareClasses.InStudy(label, result.Study.Fit.PeopleMin).ReportLeftOut()]
            : [];

    private static IEnumerable<ListedFinding> Read(AnalysisResult analysis) =>
    [
        .. analysis.TestSummary is { } summary ? FindingList.Read(summary) : FindingList.Describe(analysis.Findings),
        .. analysis.MethodWarnings.Select(warning => new ListedFinding("analysis", warning)),
    ];
}
