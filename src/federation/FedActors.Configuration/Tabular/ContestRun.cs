using FedActors.Analyses.Fitters.Contests;

namespace FedActors.Configuration.Tabular;

/// <summary>
/// The configuration rules for a run with <c>model.kind = auto</c>, which is executed as a study with one analysis.
/// </summary>
internal static class ContestRun
{
    private static readonly string[] Used =
    [
        "model.kind", "export", "data.time-column", "data.time-format", "training.automatic", "training.chosen",
        .. AutoSettings.Names.Select(name => $"model.{name}"),
        .. from name in new[] { "label", "regression", "test-share" }
           from section in new[] { "data", "data.csv", "data.sql" }
           select $"{section}.{name}",
        "model.trees.levels", "model.is-default",
    ];

    /// <param name="stated">The options as specified in the file.</param>
    /// <exception cref="HoconException">A setting is invalid.</exception>
    public static StudyOptions Create(ConfigSection root, FederationOptions stated)
    {
        FederationOptions options = stated with
        {
            Model = new() { Kind = ModelKind.Auto, Auto = stated.Model.Auto, TreeLevels = stated.Model.TreeLevels },
            Data = TreeRun.KeepSharedSplit(stated.Data),
        };
        return TreeRun.RequireValid(root, new(options, CreatePlan(options)));
    }

    /// <summary>Given a setting that analyses ignore, explains why a contest ignores it too, or returns null.</summary>
    public static string? WhyIgnored(string path) =>
        Used.Any(name => path == name || path.StartsWith($"{name}.", StringComparison.Ordinal))
        ? null
        : "has no effect with model.kind = auto, which chooses its own settings from exact sums over all sites. Remove it, "
            + "or state another kind of model.";

    private static StudyPlan CreatePlan(FederationOptions options)
    {
        AutoOptions auto = options.Model.Auto;
        DataRequest request = TreeRun.RequestOf(options.Data);
        (string Name, IReadOnlyList<string> Values)[] settings =
        [
            ("candidates", auto.Candidates), ("known", auto.Known), ("horizon", TreeRun.One(auto.Horizon)),
            ("series", TreeRun.One(auto.Series)), ("time-column", TreeRun.One(options.Data.Request.TimeColumn)),
            ("label", TreeRun.One(request.Label)), ("regression", TreeRun.One(request.Regression)),
            ("test-share", TreeRun.One(request.TestShare)),
        ];
        var values = new SortedDictionary<string, IReadOnlyList<string>>(
            settings.Where(each => each.Values.Count > 0).ToDictionary(), StringComparer.Ordinal);
        return new StudyPlan([new AnalysisSpec(StudyPlan.AutoKind, StudyPlan.AutoKind, values)])
        {
            Levels = TreeRun.LevelsOf(options), SharesHoldOut = options.Data.Split == SplitKind.Shared,
        };
    }
}
