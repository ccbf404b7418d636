using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Preparation;
using FedActors.Analyses.StatisticalMethods.Survival;

namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

/// <summary>Survival curves by group on a time grid, with the log-rank test.</summary>
internal sealed class KaplanMeierMethod : IAnalysisMethod
{
    private const string Name = "kaplan-meier";

    public string Kind => Name;

    public IReadOnlyList<AnalysisSetting> Settings { get; } =
    [
        new("formula", "The formula: Surv(time, event) ~ group for one curve per group, or Surv(time, event) ~ 1 for a single "
            + "curve. A strata() term stratifies the log-rank test. If the event is a category of three or more values, the "
            + "result is the cumulative incidence of each."),
        new("event", "The value in the event column that indicates an event. It can be omitted if that value is 1, yes or "
            + "true."),
        new("grid",
            "The interval width of the time grid. Times are rounded up to multiples of this width. By default, it is the finest "
            + "round width that gives at most 500 intervals or, without masks, a tenth of the mean follow-up time."),
        new("times", "The times at which survival is tabulated."),
        new("censored", "For competing events: the value that means no event. It can be omitted if it is 0 or \"censored\"."),
        new("start-time", "With Surv(start, stop, event): estimate survival from this time on. Earlier events are ignored."),
        new("interval", "The scale of the confidence intervals: log (the default) or log-log."),
        new("robust", "Whether the intervals and the log-rank test are robust, and clustered by data.csv.group where a site "
            + "sets it. By default, they are robust if people have several rows."),
    ];

    /// <summary>Whether a plan has curves whose intervals take the round for clustered errors.</summary>
    public static bool ClustersCurves(StudyPlan plan, bool peopleRepeat) => plan.Privacy is null && plan.Analyses
        .Where(analysis => analysis.Kind == Name).Select(analysis => new AnalysisSettings(analysis.Settings))
        .Any(settings => Clusters.ReadChoice(settings, FormulaOf(settings)).AreRobust(isNeeded: peopleRepeat));

    public AnalysisNeeds Needs(AnalysisSettings settings)
    {
        Formula formula = FormulaOf(settings);
        _ = (TimesOf(settings), IsLogLog(settings), Clusters.ReadChoice(settings, formula));
        string grid = TimeGrid.Read(settings) is { } stated ? $"of {stated.Width}" : "that follows from the mean time";
        AnalysisNeeds needs =
            formula.Needs($"events and censorings on a time grid {grid}, for {formula.Text}", EventOf(settings));
        string[] groups =
            [.. formula.Right.Columns.Except(formula.Strata).Except(formula.Computed.SelectMany(term => term.Columns))
            .Select(column => column.Text)];
        return needs with
        {
            Categorical = [.. needs.Categorical.Union(groups)],
            Outcome = null,
            Permissions = needs.Permissions | (formula.Right.Columns.Except(formula.Strata)
                .Any(column => Wording.Key(column.Text) == Study.SiteColumn)
                ? SitePermissions.EventTimes : SitePermissions.None),
        };
    }

    public Computation Create(AnalysisSettings settings, Study study)
    {
        Formula formula = FormulaOf(settings);
        var outcome = new Variable(formula.Outcome, study);
        bool competes = formula.Event is null && EventOf(settings) is null && outcome.Levels is { Count: > 2 };
        RequireOnlyWith("censored", competes, "an event with three or more values, as in Surv(time, factor(status))");
        RequireOnlyWith("start-time", formula.Start is not null, "Surv(start, stop, event)");
        if ((competes ? formula.Start : null) is not null
            || (formula.Strata.Count > 0 && (competes || formula.Start is not null)))
        {
            throw formula.Outcome.Error(
                "curves support only one of competing events, start times and strata(). Remove the others.");
        }

        var frame = new ModelFrame(formula, study, competes ? OutcomeKind.Causes : OutcomeKind.Binary, EventOf(settings));
        var groups = new Crossing(
            [.. frame.Variables.Select(variable => variable.Column.AsGroups("formula")).Distinct()], frame.Variables);
        SiteStrata? strata = frame.Strata.Count == 0 ? null : new(frame);
        var plan = new CurvePlan(frame, groups, strata, TimeGrid.Read(settings), TimesOf(settings), IsLogLog(settings))
        {
            Censored = competes ? CensoredOf(settings, outcome) : null, StartTime = settings.Number("start-time", 0),
            Errors = Clusters.ReadChoice(settings, formula),
        };
        return PreparedModel.Of(study, _ => frame, _ => Computation.Of(new KaplanMeierComputation(plan), CurveJson.Default));

        void RequireOnlyWith(string setting, bool holds, string what)
        {
            if (settings.Has(setting) && !holds)
            {
                throw new AnalysisException($"this setting applies only to {what}. Remove it.") { Setting = setting };
            }
        }
    }

    private static int CensoredOf(AnalysisSettings settings, Variable outcome) => outcome.LevelOf(
        settings.Has("censored") ? settings.Text("censored")
        : outcome.Levels!.Where(level => Wording.Key(level) is "0" or "censored").ToArray() is [var only] ? only
        : throw outcome.Node.Error(
            $"{outcome.Label} has competing events ({outcome.Examples}). For their cumulative incidence, name "
            + $"the value that means no event in the setting \"censored\". For one event, write {outcome.Label} == \"value\"."),
        problem => new AnalysisException(problem) { Setting = "censored" });

    private static Formula FormulaOf(AnalysisSettings settings)
    {
        var formula = Formula.Parse(settings.Text("formula"), isSurvival: true);
        static bool IsAllowed(Expression node) => node.IsOperator("+") || node.IsCall("strata", "factor", "as.factor")
            || node is { Kind: NodeKind.Column or NodeKind.Parentheses } or { Kind: NodeKind.Number, Number: 1 };
        static Expression? Other(Expression node) =>
            node.IsCall("I", "cut", "ifelse", "is.na") && Variable.NeedsPermission(node) ? null
            : IsAllowed(node) ? node.Parts.Select(Other).FirstOrDefault(part => part is not null) : node;
        return Other(formula.Right) is not { } other ? formula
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

    /// <summary>With competing events, the level that means no event; otherwise null.</summary>
    public int? Censored { get; init; }

    /// <summary>The names of the competing events, or one empty name.</summary>
    public string[] Causes =>
        Censored is null ? [""] : [.. Frame.Response.Variable.Levels!.Where((_, level) => level != Censored)];

    public double StartTime { get; init; }

    public StandardErrors Errors { get; init; }

    public bool IsBySite =>
        Frame.Variables.SelectMany(variable => variable.Inputs).Any(column => column.Name == Study.SiteColumn);

    /// <summary>Returns the rows of each of a site's strata, with each group's counts. Without strata, there are none.</summary>
    public IEnumerable<(int[] Rows, LifeTable[] Tables)> TabulateStrata(ISiteData data, int[] groups, CurveRow[] rows)
    {
        foreach (var stratum in (Strata?.Of(data) ?? []).Index().GroupBy(row => row.Item, row => row.Index))
        {
            var ends = stratum.ToLookup(row => groups[row], row => (rows[row].Exit, rows[row].Cause >= 0));
            yield return ([.. stratum], [.. Enumerable.Range(0, Groups.Count).Select(group => LifeTable.Of(ends[group]))]);
        }
    }
}
