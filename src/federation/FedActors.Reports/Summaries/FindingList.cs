namespace FedActors.Reports.Summaries;

internal sealed record ListedFinding(string Kind, string Message);

/// <summary>
/// Reads a result's findings as one list. Released JSON has keys of their own for some of them, and a stored result or a seed
/// node can be of any release.
/// </summary>
internal static class FindingList
{
    public const string LeakKind = "label-leak";

    public static IEnumerable<ListedFinding> Read(ModelSummary? summary) => summary is null ? [] :
    [
        .. Describe(summary.Findings),
        .. Name("no-better-than-constant", CompareWithConstant(summary)),
        .. Name("site-badly-served", summary.SiteWarning),
        .. Name("training-problem", summary.TrainingWarning),
    ];

    /// <param name="sites">The result of training in rounds, if the run has one.</param>
    public static IEnumerable<ListedFinding> Read(CentresSummary? sites) =>
    [
        .. Read(sites?.Summary),
        .. Name(LeakKind, FindEarlyLeak(sites?.Leak, sites?.Summary)?.ToString()),
        .. Name("time-series", sites?.SeriesWarning),
        .. ParticipationReport.Findings(sites?.Participation)
            .Select(site => new ListedFinding(site.IsLeftOut ? "site-left-out" : "site-slow", $"{site.Finding}. {site.Fix}")),
    ];

    /// <summary>Returns the warning of a leak, unless the final summary has it among its findings.</summary>
    public static LeakWarning? FindEarlyLeak(LeakWarning? leak, ModelSummary? summary) =>
        summary?.Has<Finding.LabelLeak>() == true ? null : leak;

    public static IEnumerable<ListedFinding> Describe(IEnumerable<Finding>? findings) => (findings ?? []).Select(
        finding => new ListedFinding(JsonNamingPolicy.KebabCaseLower.ConvertName(finding.GetType().Name), finding.Describe()));

    private static ListedFinding[] Name(string kind, string? message) => message is null ? [] : [new(kind, message)];

    private static string? CompareWithConstant(ModelSummary summary) => summary.AgainstConstant switch
    {
        ConstantComparison.Unclear
            when summary.Privacy is { NoiseHidesLead: true } && ModelSummary.SeparatesClasses(summary.Scores) =>
            "the model tells the classes apart, but its probabilities may be no better than a constant prediction: the privacy "
            + "noise in the test score is too large to tell. Raise epsilon or data.test-share.",
        ConstantComparison.Unclear when summary.Privacy is { NoiseHidesLead: true } =>
            "the model may be no better than a constant prediction: the privacy noise in the test score is too large to tell. "
            + "Raise epsilon or data.test-share.",
        ConstantComparison.NoBetter when summary.Privacy is not null =>
            "the model is no better than a constant prediction on the test rows. Check that the declared columns can predict "
            + "the label, and that their levels are spelt as at the sites.",
        ConstantComparison.NoBetter when ModelSummary.SeparatesClasses(summary.Scores) =>
            "the model tells the classes apart, but its probabilities are no better than a constant prediction. Do not read "
            + "them as risks. Usual causes are too much training and class weights.",
        ConstantComparison.NoBetter =>
            "the model is no better than a constant prediction on the test rows. Check that the inputs can predict the label, "
            + "and that training was neither too short nor too long.",
        ConstantComparison.Unclear =>
            "the model may be no better than a constant prediction: its lead is small enough to be chance. More test rows "
            + "(data.test-share) would tell.",
        _ => null,
    };
}
