using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Preparation;
using FedActors.Analyses.StatisticalMethods.Survival;

namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>Cox's proportional hazards model.</summary>
internal sealed class CoxMethod : IPredictiveMethod
{
    public string Kind => "cox";

    public IReadOnlyList<AnalysisSetting> Settings { get; } =
    [
        new("formula", "The model in R's notation, such as Surv(time, event) ~ age + treatment + strata(sex)."),
        new("event", "The value in the event column that indicates an event. It can be omitted if that value is 1, yes or "
            + "true."),
        new("ties", "How tied event times are handled: efron (the default) or breslow."),
        new("robust", "Whether standard errors are robust, and clustered by data.csv.group where a site sets it. By default, "
            + "they are robust if people have several rows, or if the formula has cluster()."),
        new("baseline",
            "The baseline hazard: \"site\" (the default) gives each site its own; \"common\" shares one across all sites. "
            + "\"common\" requires the grid setting and the \"event-times\" permission from every site."),
        new("grid", "The interval width of the time grid. Times are rounded up to multiples of this width."),
    ];

    public AnalysisNeeds Needs(AnalysisSettings settings)
    {
        var formula = Formula.Parse(settings.Text("formula"), isSurvival: true);
        _ = (IsEfron(settings), TimeGrid.Read(settings));
        TimeGrid? shared = SharedGrid(settings);
        string kind = shared is null ? "stratified by site" : $"from sums for each event time on a grid of {shared.Width}";
        AnalysisNeeds needs = formula.Needs($"a Cox model, {kind}: {formula.Text}", EventOf(settings));
        return Clusters.ReadChoice(settings, formula) == StandardErrors.Robust && shared is not null
                ? throw new AnalysisException("robust errors need baseline = site.") { Setting = "baseline" }
            : formula.Start is not null && settings.Has("grid")
                ? throw new AnalysisException("Surv(start, stop, event) needs baseline = site and no grid.") { Setting = "grid" }
            : needs with { Permissions = needs.Permissions | (shared is null ? SitePermissions.None : SitePermissions.EventTimes) };
    }

    public Computation Create(AnalysisSettings settings, Study study) => Create(settings, study, isFold: false);

    public Computation CreateForFold(AnalysisSettings settings, Study study) => FrameOf(settings, study).Start is { } start
        ? throw start.Node.Error(
            "a model with start times has no concordance, so it cannot be validated. Remove the validation settings.")
        : Create(settings, study with { ChecksEvents = false }, isFold: true);

    public PredictionKind KindOfPrediction(AnalysisSettings settings) => PredictionKind.Risk;

    public Predicted Predict(AnalysisSettings settings, Study study, JsonElement model, ISiteData data)
    {
        (ModelFrame frame, CoxModel fitted) = (FrameOf(settings, PreparedModel.StudyOf(model, study)), CoxModel.Read(model));
        return new Predicted(
            new Design(frame, fitted.Coding).LinearPredictor(data, fitted.Coefficients), frame.Outcome(data), frame.Times(data));
    }

    public static ModelFrame FrameOf(AnalysisSettings settings, Study study) =>
        new(Formula.Parse(settings.Text("formula"), isSurvival: true), study, OutcomeKind.Binary, EventOf(settings));

    /// <param name="isFold">Whether the model only predicts, so that it needs no robust errors.</param>
    private static Computation Create(AnalysisSettings settings, Study study, bool isFold) =>
        PreparedModel.Of(study, known => FrameOf(settings, known), frame =>
        {
            var plan = new CoxPlan(frame, IsEfron(settings), TimeGrid.Read(settings))
            {
                Errors = isFold ? StandardErrors.Plain : Clusters.ReadChoice(settings, frame.Formula),
            };
            IComputation<CoxState, CoxQuery> fit =
                SharedGrid(settings) is { } grid ? new CommonCox(plan, grid) : new StratifiedCox(plan);
            return Computation.Of(new EventCheck(frame, fit), CoxJson.Default);
        });

    private static string? EventOf(AnalysisSettings settings) => settings.Has("event") ? settings.Text("event") : null;

    private static bool IsEfron(AnalysisSettings settings) => settings.Choice("ties", ["efron", "breslow"], "efron") == "efron";

    /// <summary>Returns the time grid of a common baseline hazard, or null if each site has its own baseline.</summary>
    private static TimeGrid? SharedGrid(AnalysisSettings settings) =>
        settings.Choice("baseline", ["site", "common"], "site") == "site" ? null
        : TimeGrid.Read(settings) ?? throw new AnalysisException(
            "a common baseline needs a time grid, because exact event times can identify individuals. Specify the grid width "
            + "in the units of the time column, such as grid = 30.") { Setting = "baseline" };
}
