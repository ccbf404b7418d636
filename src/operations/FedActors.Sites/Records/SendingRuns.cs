namespace FedActors.Sites.Records;

/// <summary>The runs that send an entry of the <see cref="DisclosureList"/>.</summary>
/// <param name="Name">How the manual names these runs.</param>
internal sealed record SendingRuns(string Name, Func<SiteRequest, bool> Fits)
{
    public static SendingRuns Exact { get; } =
        new("Analyses, trees and `auto`", request => request.Description.Study is { Privacy: null });

    public static SendingRuns Description { get; } = SelectKinds("`describe`", "describe");

    public static SendingRuns Formulas { get; } = SelectKinds("`glm`, `cox` and `kaplan-meier`", "glm", "cox", "kaplan-meier");

    public static SendingRuns Expressions { get; } = new(
        "Formulas and derived columns",
        request => Formulas.Includes(request) || (Exact.Includes(request) && request.Description.Data.Derive is not null));

    public static SendingRuns Glm { get; } = SelectKinds("`glm`", "glm");

    public static SendingRuns Survival { get; } = SelectKinds("`cox` and `kaplan-meier`", "cox", "kaplan-meier");

    public static SendingRuns Cox { get; } = SelectKinds("`cox`", "cox");

    public static SendingRuns Regressions { get; } = SelectKinds("`glm` and `cox`", "glm", "cox");

    public static SendingRuns Validated { get; } = Exact.Where("With `validation`", run => run.Study!.Validation is not null);

    public static SendingRuns Models { get; } = SelectKinds("Trees and `auto`", StudyPlan.TreesKind, StudyPlan.AutoKind);

    public static SendingRuns Contests { get; } = SelectKinds("`auto`", StudyPlan.AutoKind);

    public static SendingRuns Forecasts { get; } = Exact.Where("Forecasts", run => run.Study!.Forecasts);

    public static SendingRuns Comparisons { get; } = SelectKinds("The comparison of `retrain`", StudyPlan.ComparisonKind);

    public static SendingRuns Scored { get; } = new(
        "Trees, `auto`, the scoring of a saved model, and any run with `validation`",
        request => !Comparisons.Includes(request) && request.Description
            is { Validation: not null } or { Study: { Privacy: null } and ({ Validation: not null } or { HoldsOut: true }) });

    public static SendingRuns BySite { get; } = new(
        "Analyses by site", request => Exact.Includes(request) && request is
        {
            Study.IsBySite: true, Description.Protection.IsMasked: true,
        });

    public static SendingRuns Private { get; } =
        new("With `person-privacy`", request => request.Description.Study is { Privacy: not null });

    public static SendingRuns PrivateModels { get; } = Private.Where("Models with `person-privacy`", run => run.Study!.HoldsOut);

    public static SendingRuns OtherMethods { get; } = new(
        "An analysis of your own",
        request => request.Description.Study?.Analyses.Any(each => MethodCatalogue.BuiltIn.Find(each.Kind) is null) == true);

    public static SendingRuns Rounds { get; } = new("Training in rounds", request => request.Description.Study is null);

    /// <summary>Noise covers only the update, so a private run sends no test figures.</summary>
    public static SendingRuns RoundsWithoutNoise { get; } =
        Rounds.Where("Training without noise", run => run.Protection is { Privacy: null, ExamplePrivacy: null });

    private SiteMetrics? Needed { get; init; }

    public bool Includes(SiteRequest request) => Fits(request) && IsAllowedBy(request.Allowed);

    public bool IsAllowedBy(SiteMetrics allowed) => Needed is not { } any || (allowed & any) != 0;

    public SendingRuns Where(string name, Func<RunDescription, bool> holds) =>
        new(name, request => Includes(request) && holds(request.Description));

    /// <summary>Keeps the runs at sites whose policy allows at least one of these metrics.</summary>
    public SendingRuns IfAllowed(SiteMetrics any) => new(Name, Includes) { Needed = any };

    private static SendingRuns SelectKinds(string name, params string[] kinds) =>
        Exact.Where(name, run => run.Study!.Analyses.Any(each => kinds.Contains(each.Kind)));
}
