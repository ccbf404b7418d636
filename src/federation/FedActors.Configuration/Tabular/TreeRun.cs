using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Configuration.Tabular;

/// <summary>
/// The configuration rules for a run with <c>model.kind = trees</c>. The run is executed as a study with one analysis, whose
/// settings are derived from the settings common to all models.
/// </summary>
internal static class TreeRun
{
    private const string Label = "label", From = "from", Weights = "class-weights";
    private const int ChosenCountMax = 1000;

    private static readonly string[] Used =
    [
        "model.kind", "model.trees", "model.from", "training.class-weights", "run.best-by", "run.best-direction", "run.patience",
        "run.target", "export", "data.time-column", "data.time-format", "training.chosen",
        .. new[] { Label, "regression", "test-share" }
            .SelectMany(name => new[] { $"data.{name}", $"data.csv.{name}", $"data.sql.{name}" }),
    ];

    /// <param name="stated">The options as specified in the file.</param>
    /// <exception cref="HoconException">A setting is not supported for trees.</exception>
    public static StudyOptions Create(ConfigSection root, FederationOptions stated)
    {
        bool choosesCount = stated is { IsAutomatic: true, Run.BestBy: null, PersonPrivacy: null }
            && (stated.Chosen.Contains(TreeSettings.CountPath) || !root.HasValue(TreeSettings.CountPath));
        FederationOptions options = stated with
        {
            Model = new()
            {
                Kind = ModelKind.Trees, Trees = stated.Model.Trees, TreeLevels = stated.Model.TreeLevels,
                From = stated.Model.From is { } from ? EarlierModels.Identify(from) : null,
                FromSplit = stated.Model.FromSplit,
            },
            Data = KeepSharedSplit(stated.Data),
        };
        return RequireValid(root, new(options, PlanOf(options, choosesCount)));
    }

    /// <exception cref="HoconException">The method that fits the model rejects one of its settings.</exception>
    public static StudyOptions RequireValid(ConfigSection root, StudyOptions study)
    {
        try
        {
            _ = StudyNeeds.Of(study.Plan, study.Methods);
            return study;
        }
        catch (AnalysisException error)
        {
            throw root.Error(PathOf(root, error.Setting), error.Message);
        }
    }

    /// <summary>Returns the setting path in the run file that corresponds to a setting of the boosted-tree method.</summary>
    public static string PathOf(ConfigSection root, string? setting) => setting switch
    {
        null => "model.kind",
        From => "model.from",
        _ when AutoSettings.Names.Contains(setting) => $"model.{setting}",
        Weights => $"training.{Weights}",
        "best-by" or "patience" or "target" => $"run.{setting}",
        Label or "regression" or "test-share" => root.HasValue($"data.{setting}") ? $"data.{setting}" : $"data.csv.{setting}",
        _ when setting.StartsWith(TreeOptions.EdgesPrefix, StringComparison.Ordinal) =>
            $"model.trees.edges.{StudyReader.PathOf(setting[TreeOptions.EdgesPrefix.Length..])}",
        _ => $"model.trees.{setting}",
    };

    /// <summary>
    /// Given a setting that analyses ignore, explains why trees ignore it too. Returns null if the setting does affect trees.
    /// </summary>
    public static string? WhyIgnored(string path, StudyPlan plan)
    {
        if (path == "training.automatic")
        {
            return plan.ChoosesTrees ? null : "has no effect, because " + (plan.Privacy is null
                ? "model.trees.count or run.best-by already decides the number of trees."
                : "the privacy budget does not pay for validation scores. The run grows model.trees.count trees.");
        }

        bool IsUnder(string name) => path == name || path.StartsWith($"{name}.", StringComparison.Ordinal);
        return Used.Any(IsUnder) ? null : "has no effect with model.kind = trees. " + path.Split('.') switch
        {
            ["run", "rounds"] => "Set the number of trees in model.trees.count.",
            ["run", "target-accuracy" or "target-loss"] => "Use run.best-by and run.target.",
            ["training", "learning-rate"] => "Set model.trees.learning-rate.",
            [.., "missing-values"] => "Trees handle missing values themselves: each split learns which branch to send them to.",
            [.., "standardise"] => "Trees do not depend on the scale of a column.",
            ["data", "split"] => "Only data.split = shared applies to trees.",
            ["partition", "test-share"] => "Set the test fraction in data.test-share.",
            _ => "Trees are grown from exact sums over all sites in every round. Their settings are in model.trees.",
        };
    }

    /// <summary>If the sites hold the tables, each site's own settings supply the values that the run does not specify.</summary>
    public static DataRequest RequestOf(DataOptions data) => data.IsTable
        ? new DataRequest { Label = data.Label, Regression = data.IsRegression, TestShare = data.TestShare }
        : data.RequestForSites;

    /// <summary>The other splits apply only to training in rounds.</summary>
    public static DataOptions KeepSharedSplit(DataOptions data) =>
        data.Split == SplitKind.Shared ? data : data with { Split = default };

    /// <summary>Returns a value in the form of an analysis's setting.</summary>
    public static IReadOnlyList<string> One(object? value) => value switch
    {
        null => [],
        bool flag => [flag ? "true" : "false"],
        _ => [$"{value}"],
    };

    private static StudyPlan PlanOf(FederationOptions options, bool choosesCount)
    {
        (DataRequest request, RunOptions run) = (RequestOf(options.Data), options.Run);
        (string Name, IReadOnlyList<string> Values)[] settings =
        [
            .. TreeSettings.ValuesOf(
                choosesCount ? options.Model.Trees with { Count = ChosenCountMax } : options.Model.Trees),
            ("automatic", choosesCount ? ["true"] : []),
            (Label, One(request.Label)), ("regression", One(request.Regression)), ("test-share", One(request.TestShare)),
            ("best-by", One(run.BestBy?.Name())), ("patience", One(run.Patience > 0 ? run.Patience : null)),
            ("target", One(run.Target)),
            (From, One(options.Model.From is { } from ? EarlierModels.PublicNameOf(from) : null)),
            (Weights, run.Local.ClassWeights is not { } weights ? [] : weights.IsBalanced ? ["balanced"]
                : [.. weights.Numbers.SelectMany(weight => One(weight))]),
        ];
        var values = new SortedDictionary<string, IReadOnlyList<string>>(
            settings.Where(
                each => each.Values.Count > 0 || each.Name.StartsWith(TreeOptions.EdgesPrefix, StringComparison.Ordinal))
                .ToDictionary(), StringComparer.Ordinal);
        return new StudyPlan([new AnalysisSpec(StudyPlan.TreesKind, StudyPlan.TreesKind, values)])
        {
            Validation = options.Validation, Levels = LevelsOf(options), SharesHoldOut = options.Data.Split == SplitKind.Shared,
        };
    }

    /// <summary>
    /// Returns the declared levels of the categorical columns. As for other models, <c>data.csv.categories</c> can specify the
    /// order of the classes.
    /// </summary>
    public static SortedDictionary<string, IReadOnlyList<string>>? LevelsOf(FederationOptions options)
    {
        var levels = new SortedDictionary<string, IReadOnlyList<string>>(options.Model.TreeLevels.ToDictionary(),
            StringComparer.Ordinal);
        if (options.Data is { IsTable: true, IsRegression: false, Label: { } label } && StudyNeeds.For(levels, label) is null
            && StudyNeeds.For(options.Data.Csv.Table.Categories, label) is { } classes)
        {
            levels[label] = classes;
        }

        return levels.Count == 0 ? null : levels;
    }
}
