using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;

namespace FedActors.Configuration.Tabular;

/// <summary>
/// The <c>analysis</c> and <c>analyses</c> sections, whose settings are declared by each method. The sections are written only
/// if set, so that other runs keep their identity and remain readable by earlier releases.
/// </summary>
internal static class StudySettings
{
    public const string One = "analysis", Several = "analyses", Kind = "kind", Reference = "reference", Levels = "levels";

    /// <summary>It only writes and describes, because <see cref="StudyReader"/> reads the plan.</summary>
    public static SettingSection<FederationOptions> Section { get; } =
        new SettingSection<FederationOptions>().Several((_, options) => options, Write, Describe).In(TheRun);

    /// <summary>Whether the file describes an analysis run. A file that only lists the default values does not.</summary>
    public static bool AreIn(ConfigSection root) =>
        root.Section(One).Value.Fields.Values.Any(field => field.Value.Kind != HoconKind.Null)
            || root.Section(Several).Value.Fields.Count > 0;

    private static IReadOnlyList<SettingEntry> Describe()
    {
        IReadOnlyList<IAnalysisMethod> methods = MethodCatalogue.BuiltIn.Methods;
        static SettingEntry Entry(string name, string type, string sentence) =>
            new(name, sentence, $"{type}, or null", "null", []);
        IEnumerable<SettingEntry> ofMethods =
            methods.SelectMany(method => method.Settings.Select(setting => (method.Kind, Setting: setting)))
            .GroupBy(each => each.Setting.Name).Select(same => Entry(same.Key, "value or list", string.Join(' ',
                same.GroupBy(each => each.Setting.Description)
                    .Select(alike => $"With {string.Join(" or ", alike.Select(each => each.Kind))}: {alike.Key}"))));
        return
        [
            new(One, "An analysis that the run computes instead of training a model (docs/guides/analyses.md).", "", "",
            [
                Entry(Kind, "text",
                    $"The method: {string.Join(", ", MethodCatalogue.BuiltIn.Kinds)}, or one that the seed nodes and "
                    + "sites have installed."),
                .. ofMethods,
                Entry(Reference, "section",
                    "The reference level of each categorical column, such as { smoker = never }, for all analyses of the "
                    + "run. The default is the column's first level."),
                Entry(Levels, "section",
                    "The levels of each categorical column in order, such as { stage = [I, II, III] }, for all analyses of "
                    + "the run. List a column here if one of its levels is too rare for any site to disclose."),
            ]),
            Entry(Several, "section",
                "Several named analyses on the same rows: { table1 { kind = describe }, model { kind = glm, ... } }. "
                + "Each takes the settings of the analysis section."),
        ];
    }

    private static JsonObject Write(FederationOptions options, bool isIdentity)
    {
        // For boosted trees, the plan is derived from other settings, so it is written only to the run identity, which needs
        // the plan's stopping criteria.
        if (options is not StudyOptions { Plan: var plan } || (plan.TrainsModel && !isIdentity))
        {
            return [];
        }

        static JsonArray List(IEnumerable<string> texts) => [.. texts.Select(text => (JsonNode)text)];
        static JsonObject Of(AnalysisSpec analysis) => new(analysis.Settings
            .Select(setting =>
                KeyValuePair.Create(setting.Key, setting.Value is [var one] ? one : (JsonNode?)List(setting.Value)))
            .Prepend(new(Kind, analysis.Kind)));
        bool isOne = plan.Analyses is [var only] && only.Name == only.Kind;
        JsonObject one = isOne ? Of(plan.Analyses[0]) : [];
        one[Reference] = plan.References is null ? null
            : new JsonObject(plan.References.Select(each => KeyValuePair.Create(each.Key, (JsonNode?)each.Value)));
        one[Levels] = plan.Levels is null ? null
            : new JsonObject(plan.Levels.Select(each => KeyValuePair.Create(each.Key, (JsonNode?)List(each.Value))));

        // The identity uses an array to preserve the order: stored state refers to analyses by position, and object keys would
        // be sorted.
        return new JsonObject
        {
            [One] = one,
            [Several] = isOne ? null : isIdentity
                ? new JsonArray([.. plan.Analyses.Select(analysis => new JsonObject { [analysis.Name] = Of(analysis) })])
                : new JsonObject(plan.Analyses.Select(analysis => KeyValuePair.Create(analysis.Name, (JsonNode?)Of(analysis)))),
        };
    }
}
