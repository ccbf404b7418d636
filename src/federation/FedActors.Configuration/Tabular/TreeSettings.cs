using System.Text.Json.Nodes;
using FedActors.Analyses.SavedModels.TreeModels;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Tabular;

/// <summary>
/// The <c>model.trees</c> section. It is written only for runs of boosted trees, so that earlier releases can read the settings
/// of other runs.
/// </summary>
internal static class TreeSettings
{
    public const string Name = "trees", Levels = "levels", CountPath = "model.trees.count";

    private static readonly ModelOptions Usual = new();

    private static readonly SettingSection<TreeOptions> Growth = new SettingSection<TreeOptions>()
        .Set("count", Whole(1, TreeOptions.CountMax), o => o.Count,
            "The number of trees to grow (per class, if there are three or more classes). With model.from, the new trees are "
            + "added to the earlier model. run.patience can stop training sooner. If this is unset, training.automatic "
            + "chooses up to 1,000.")
        .Set("depth", Whole(1, TreeOptions.DepthMax), o => o.Depth,
            "The maximum number of splits between a tree's root and a leaf. Each level takes one query.")
        .Set("learning-rate", Number(1e-6, 1), o => o.LearningRate,
            "The factor that scales each tree's leaf values. A lower rate needs more trees and usually gives better "
            + "predictions.")
        .Set("l2", Number(0, 1e9), o => o.L2, "The L2 penalty on leaf values (lambda in XGBoost).")
        .Set("min-gain", Number(0, 1e30), o => o.MinGain, "The minimum loss reduction required for a split (gamma in XGBoost).")
        .Set("min-child-weight", Number(0, 1e9), o => o.MinChildWeight,
            "The minimum sum of the Hessians in a leaf. Larger values prevent small leaves. For regression, the sum equals the "
            + "number of rows.")
        .Set("min-rows", Whole(1), o => o.MinRows,
            "The minimum number of training rows in a leaf. It is raised so that a leaf covers node.policy.cell-min or "
            + "data.cell-min people.")
            .Protects(Scopes.Model(ModelKind.Trees, ModelKind.Auto))
        .Set("bins", Whole(2, TreeOptions.BinsMax), o => o.Bins,
            "The maximum number of bins per numeric column. Fewer bins mean smaller messages and coarser splits.")
        .Set("row-share", Number(0.001, 1), o => o.RowShare,
            "The fraction of the training rows that each tree uses, sampled using the random seed.")
        .Set("column-share", Number(0.001, 1), o => o.ColumnShare,
            "The fraction of the features that each tree uses, sampled using the random seed.")
        .Set("increasing", Texts, o => o.Increasing,
            "Numeric columns in which a larger value must never lower the prediction. The label must be a number or have two "
            + "classes.")
        .Set("decreasing", Texts, o => o.Decreasing, "Numeric columns in which a larger value must never raise the prediction.")
        .Set("edges", ByColumn(ReadEdges, edges => new JsonArray([.. edges.Select(edge => (JsonNode)edge)])), o => o.Edges,
            "The bin edges of numeric columns in ascending order, such as { age = [30, 45, 60] }. The edges of other columns "
            + "are computed from counts summed over all sites.");

    private static readonly SettingSection<ModelOptions> Declared = new SettingSection<ModelOptions>()
        .Set(Levels, ByColumn(StudyReader.ReadLevels, Texts.Json), o => o.TreeLevels,
            "All levels of each categorical column (for the label, its classes in order), such as { region = [north, south, "
            + "islands] }. If a feature has a level that is not listed and is too rare for any site to disclose, that level "
            + "is treated as a missing value. The rows of such a class are left out.");

    private static readonly SettingSection<ModelOptions> Inner = new SettingSection<ModelOptions>()
        .With(Growth, o => o.Trees).In(Model(ModelKind.Trees))
        .With(Declared, o => o, (_, v) => v).In(Model(ModelKind.Trees, ModelKind.Auto));

    public static SettingSection<ModelOptions> Section { get; } = new SettingSection<ModelOptions>()
        .Several(
            ReadSection,
            WriteSection,
            () => [new SettingEntry(Name, "Gradient-boosted trees (docs/reference/boosted-trees.md).", "", "",
                Inner.Describe(Usual))])
            .In(TheRun);

    /// <summary>Whether the run grows trees, alone or as candidates of a contest.</summary>
    public static bool AreIn(ConfigSection root) =>
        root.Choice("model.kind", ModelKind.Softmax) is ModelKind.Trees or ModelKind.Auto;

    /// <summary>
    /// Returns the tree settings in the form that the analysis method reads, including settings that have their default values.
    /// </summary>
    public static IEnumerable<(string Name, IReadOnlyList<string> Values)> ValuesOf(TreeOptions trees) =>
        Growth.Write(trees, Usual.Trees, isIdentity: false).SelectMany(setting => setting.Value is JsonObject byColumn
            ? byColumn.Select(column => ($"{setting.Key}.{column.Key}", TextsOf(column.Value!)))
            : [(setting.Key, TextsOf(setting.Value!))]);

    private static ModelOptions ReadSection(ConfigSection model, ModelOptions options)
    {
        ModelOptions read = Inner.Read(model.Section(Name), options);
        return options.Kind switch
        {
            ModelKind.Trees => read,
            ModelKind.Auto => options with { TreeLevels = read.TreeLevels },
            _ => options,
        };
    }

    private static JsonObject WriteSection(ModelOptions options, bool isIdentity) => options switch
    {
        { Kind: ModelKind.Trees } => new() { [Name] = Inner.Write(options, Usual, isIdentity) },
        { Kind: ModelKind.Auto, TreeLevels.Count: > 0 } => new() { [Name] = Declared.Write(options, Usual, isIdentity) },
        _ => [],
    };

    private static IReadOnlyList<string> TextsOf(JsonNode value) =>
        value is JsonArray list ? [.. list.Select(each => $"{each}")] : [$"{value}"];

    private static float[] ReadEdges(ConfigSection section, string path) =>
        [.. section.Doubles(path).Select(TreeModel.FeatureValue)];

    public static SettingType<IReadOnlyDictionary<string, T>> ByColumn<T>(Func<ConfigSection, string, T> read,
        Func<T, JsonNode?> write)
        where T : class
    {
        JsonObject Json(IReadOnlyDictionary<string, T> lists) =>
            new(lists.Select(each => KeyValuePair.Create(each.Key, write(each.Value))));
        return new("section with a list for each column", (section, name, _) => Read(section.Section(name)), Json,
            lists => Json(lists).ToJsonString());

        SortedDictionary<string, T> Read(ConfigSection columns)
        {
            var lists = new SortedDictionary<string, T>(StringComparer.Ordinal);
            foreach (string column in StudyReader.Stated(columns))
            {
                string path = StudyReader.PathOf(column);
                lists[column] = StudyNeeds.For(lists, column) is null ? read(columns, path)
                    : throw columns.Error(path, "this column is listed twice with different spellings; remove one.");
            }

            return lists;
        }
    }
}
