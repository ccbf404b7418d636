using FedActors.Analyses.Formulas;
using FedActors.Analyses.Survival;

namespace FedActors.Analyses.KaplanMeier;

/// <summary>Survival curves by group on a time grid, with the log-rank test.</summary>
internal sealed class KaplanMeierMethod : IAnalysisMethod
{
    public string Kind => "kaplan-meier";

    public IReadOnlyList<AnalysisSetting> Settings { get; } =
    [
        new("formula", "The formula: Surv(time, event) ~ group for one curve per group, or Surv(time, event) ~ 1 for a single "
            + "curve. A strata() term stratifies the log-rank test."),
        new("event", "The value in the event column that indicates an event. It can be omitted if that value is 1, yes or "
            + "true."),
        new("grid",
            "The interval width of the time grid. Times are rounded up to multiples of this width. The default is at least a "
            + "tenth of the mean follow-up time, rounded up to a convenient number."),
        new("times", "The times at which survival is tabulated."),
        new("interval", "The scale of the confidence intervals: log (the default) or log-log."),
    ];

    public AnalysisNeeds Needs(AnalysisSettings settings)
    {
        Formula formula = FormulaOf(settings);
        _ = (TimesOf(settings), IsLogLog(settings));
        string grid = TimeGrid.Read(settings) is { } stated ? $"of {stated.Width}" : "that follows from the mean time";
        AnalysisNeeds needs =
            formula.Needs($"events and censorings on a time grid {grid}, for {formula.Text}", EventOf(settings));
        string[] groups = [.. formula.Right.Columns.Except(formula.Strata).Select(column => column.Text)];
        return needs with
        {
            Categorical = [.. needs.Categorical.Union(groups)],
            Outcome = null,
            Permissions = groups.Any(name => Wording.Key(name) == Study.SiteColumn) ? SitePermissions.EventTimes
                : SitePermissions.None,
        };
    }

    public Computation Create(AnalysisSettings settings, Study study)
    {
        var frame = new ModelFrame(FormulaOf(settings), study, OutcomeKind.Binary, EventOf(settings));
        var groups = new Crossing([.. frame.Variables.Select(variable => variable.Column.AsGroups("formula")).Distinct()]);
        SiteStrata? strata = frame.Strata.Count == 0 ? null : new(frame);
        var plan = new CurvePlan(frame, groups, strata, TimeGrid.Read(settings), TimesOf(settings), IsLogLog(settings));
        return Computation.Of(new KaplanMeierComputation(plan), CurveJson.Default);
    }

    private static Formula FormulaOf(AnalysisSettings settings)
    {
        var formula = Formula.Parse(settings.Text("formula"), isSurvival: true);
        static bool IsAllowed(Expression node) => node.IsOperator("+") || node.IsCall("strata", "factor", "as.factor")
            || node is { Kind: NodeKind.Column or NodeKind.Parentheses } or { Kind: NodeKind.Number, Number: 1 };
        return formula.Right.Descendants.FirstOrDefault(node => !IsAllowed(node)) is not { } other ? formula
            : throw other.Error($"expected grouping columns joined by +, or 1 for a single curve; found {other}.");
    }

    private static string? EventOf(AnalysisSettings settings) => settings.Has("event") ? settings.Text("event") : null;

    private static bool IsLogLog(AnalysisSettings settings) =>
        settings.Choice("interval", ["log", "log-log"], "log") == "log-log";

    private static double[] TimesOf(AnalysisSettings settings) =>
        settings.Numbers("times") is var times && times.All(time => time >= 0)
        ? [.. times.Distinct().Order()]
        : throw new AnalysisException($"expected times of 0 or more, found {times.Min()}.") { Setting = "times" };
}

/// <param name="Strata">The strata of the log-rank test, or null if it is not stratified.</param>
/// <param name="Grid">The configured time grid, or null if none is set.</param>
internal sealed record CurvePlan(
    ModelFrame Frame, Crossing Groups, SiteStrata? Strata, TimeGrid? Grid, double[] Times, bool IsLogLog)
{
    public int CellMin => Frame.Study.CellMin;

    public bool IsBySite => Groups.Columns.Any(column => column.Name == Study.SiteColumn);
}
