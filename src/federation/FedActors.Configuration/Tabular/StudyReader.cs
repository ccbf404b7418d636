using static FedActors.Configuration.Tabular.StudySettings;

namespace FedActors.Configuration.Tabular;

/// <summary>
/// Reads the analyses of a run. If an analysis method is not installed locally, its settings are kept for the seed nodes to
/// validate.
/// </summary>
internal static class StudyReader
{
    private const int NameLengthMax = 60;

    private static readonly string[] Common = [Kind, Reference, Levels];

    /// <summary>Returns null if the file has no analyses.</summary>
    public static StudyPlan? Read(ConfigSection root, FederationOptions options)
    {
        ConfigSection one = root.Section(One), several = root.Section(Several);
        foreach (string unset in one.Value.Fields.Where(field => field.Value.Value.Kind == HoconKind.Null)
            .Select(field => field.Key))
        {
            one.HasValue(PathOf(unset));
        }

        if (!AreIn(root))
        {
            return null;
        }

        if (TreeSettings.AreIn(root))
        {
            throw root.Error(several.Value.Fields.Count > 0 ? Several : One,
                "a run cannot both compute analyses and train trees. Remove this section; to declare the levels of categorical "
                + "columns for trees, use model.trees.levels.");
        }

        (string Name, ConfigSection Section)[] named =
            [.. Stated(several).Select(name => (RequireName(several, name), several.Section(PathOf(name))))];
        if (named.Length > 0 && Stated(one).FirstOrDefault(name => name is not (Reference or Levels)) is { } stray)
        {
            throw one.Error(PathOf(stray),
                $"this setting cannot be combined with the \"{Several}\" section; move it into one of the analyses, for example "
                + $"{Several}.{named[0].Name}.{stray}.");
        }

        AnalysisSpec[] analyses = named.Length == 0 ? [ReadOne(one, null, options.Methods)]
            : [.. named.Select(each => ReadOne(each.Section, each.Name, options.Methods))];
        ConfigSection[] sections = [one, .. named.Select(each => each.Section)];
        return new StudyPlan(analyses)
        {
            Validation = options.Validation,
            References = ByColumn(sections, Reference, (section, path) => section.RequiredString(path), (a, b) => a == b),
            Levels = ByColumn(sections, Levels, ReadLevels, Enumerable.SequenceEqual),
        };
    }

    /// <summary>Checks that every method in the plan is installed in this process.</summary>
    /// <exception cref="HoconException">A method is not installed.</exception>
    public static void RequireInstalled(ConfigSection root, StudyOptions options)
    {
        foreach (AnalysisSpec analysis in options.Plan.Analyses)
        {
            Check(SectionOf(root, analysis.Name), analysis, options.Methods);
        }
    }

    /// <summary>The section of the file that describes an analysis.</summary>
    public static ConfigSection SectionOf(ConfigSection root, string analysis) =>
        root.Section(Several).HasValue(PathOf(analysis)) ? root.Section(Several).Section(PathOf(analysis)) : root.Section(One);

    /// <summary>Converts an analysis method's error into a configuration error that points to the offending setting.</summary>
    public static HoconException Place(ConfigSection section, AnalysisException error) =>
        section.Error(PathOf(error.Setting ?? Kind), error.Message);

    public static string PathOf(string key) => $"\"{JsonEncodedText.Encode(key)}\"";

    public static IEnumerable<string> Stated(ConfigSection section) =>
        section.Value.Fields.Keys.Where(key => section.HasValue(PathOf(key)));

    private static string RequireName(ConfigSection several, string name) =>
        name.Length is > 0 and <= NameLengthMax && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_')
            && several.Value.Fields.Keys.Count(other => other.Equals(name, StringComparison.OrdinalIgnoreCase)) == 1 ? name
        : throw several.Error(
            PathOf(name),
                $"the analysis name is used in file names, so it must consist of 1 to {NameLengthMax} letters, digits, hyphens "
                + "or underscores, and must be unique ignoring case.");

    private static AnalysisSpec ReadOne(ConfigSection section, string? name, MethodCatalogue methods)
    {
        string kind = section.HasValue(Kind) ? section.RequiredString(Kind) : throw section.Error(
            Kind, $"this setting is required; choose one of {string.Join(", ", methods.Kinds)}.");
        if (kind is StudyPlan.TreesKind or StudyPlan.AutoKind)
        {
            throw section.Error(
                Kind, $"{kind} {(kind == StudyPlan.TreesKind ? "are" : "is")} a model, not an analysis. Set model.kind = {kind} "
                + "and data.label instead.");
        }

        IAnalysisMethod? method = methods.Find(kind);
        var values = new SortedDictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);
        foreach (string key in Stated(section).Except(Common))
        {
            if (method is not null && !StudyPlan.IsScoringKind(kind) && method.Settings.All(setting => setting.Name != key))
            {
                throw Unknown(section, key, method, methods);
            }

            values[key] = section.HasList(PathOf(key)) ? section.Strings(PathOf(key)) : [section.String(PathOf(key), "")];
        }

        var analysis = new AnalysisSpec(name ?? kind, kind, values);
        return method is null ? analysis : Check(section, analysis, methods);
    }

    private static AnalysisSpec Check(ConfigSection section, AnalysisSpec analysis, MethodCatalogue methods)
    {
        try
        {
            _ = StudyNeeds.Of(analysis, methods);
            return analysis;
        }
        catch (AnalysisException error)
        {
            throw Place(section, error);
        }
    }

    private static HoconException Unknown(ConfigSection section, string key, IAnalysisMethod method, MethodCatalogue methods)
    {
        string[] allowed = [.. method.Settings.Select(setting => setting.Name).Concat(Common).Order(StringComparer.Ordinal)];
        string[] others =
            [.. methods.Methods.Where(other => other.Settings.Any(setting => setting.Name == key)).Select(other => other.Kind)];
        string hint = others.Length > 0 ? $" It belongs to {string.Join(" and ", others)}."
            : Names.Nearest(key, allowed) is { } near ? $" Did you mean '{near}'?" : "";
        return section.Error(
            PathOf(key),
            $"found an unknown setting for kind = {method.Kind}.{hint} Allowed settings: {string.Join(", ", allowed)}. Correct "
            + "or remove it.");
    }

    public static IReadOnlyList<string> ReadLevels(ConfigSection section, string path) =>
        section.Strings(path) is [_, ..] levels && !levels.Any(string.IsNullOrWhiteSpace)
            && levels.DistinctBy(CategoryKey.Of).Count() == levels.Count
            ? levels : throw section.Error(
                path, "expected one or more distinct, non-empty levels, for example [low, middle, high].");

    /// <summary>
    /// Merges a per-column setting from all analysis sections. The analyses share their columns, so the merged setting applies
    /// to all of them.
    /// </summary>
    private static SortedDictionary<string, T>? ByColumn<T>(
        ConfigSection[] sections, string setting, Func<ConfigSection, string, T> read, Func<T, T, bool> areSame)
        where T : class
    {
        var all = new SortedDictionary<string, T>(StringComparer.Ordinal);
        foreach (ConfigSection section in sections.Select(section => section.Section(setting)))
        {
            foreach (string column in Stated(section))
            {
                T value = read(section, PathOf(column));
                bool agrees = StudyNeeds.For(all, column) is not { } earlier || areSame(earlier, value);
                all[column] = agrees ? value : throw section.Error(PathOf(column),
                    "this value differs from an earlier one for the same column, but all analyses of a run must use the same "
                    + $"value. Set it once, in {One}.{setting}.");
            }
        }

        return all.Count == 0 ? null : all;
    }
}
