using System.Reflection;
using System.Text.Json.Nodes;

namespace FedActors.Configuration.Declarations;

/// <summary>
/// The settings of one section. Each is declared once, and the reader, effective configuration, run identity, reference, help
/// and documentation are derived from the declaration.
/// </summary>
/// <remarks>
/// To add a setting, add a property with its default to the options record, and one line to its section:
/// <code>.Set("test-share", Number(min: 0, below: 1), o => o.TestShare, "The fraction of rows held out for testing.")</code>
/// Then regenerate the reference files with <c>FEDACTORS_WRITE_SETTINGS=1 dotnet FedActors.Simulation.Tests.dll --filter-class
/// "*SettingFilesTests"</c>. Call <see cref="In"/> to declare where the setting takes effect, unless its section already does;
/// a file that sets it elsewhere gets a warning, or is refused if the setting <see cref="Protects"/>. A setting is part of the
/// run identity only if it differs from its default, so existing runs keep their identity. Use <see cref="CountsNever"/> for
/// settings that do not affect committed rounds. Check constraints between settings in <see cref="Then"/> or in
/// <see cref="SettingRules"/>.
/// </remarks>
/// <typeparam name="TOptions">The options record that holds the values.</typeparam>
internal sealed class SettingSection<TOptions>
{
    private readonly List<Step> _steps = [];

    // The index of the first step that belongs to the most recently declared setting.
    private int _latest;

    /// <param name="type">The type and range; see <see cref="SettingType"/>.</param>
    /// <param name="get">Selects the options property. The property's default is the setting's default.</param>
    /// <param name="sentence">The description for users, with enough detail to choose a value.</param>
    /// <param name="usual">
    /// The default as shown to users, if it depends on other settings. An earlier <see cref="Then"/> step must compute it.
    /// </param>
    public SettingSection<TOptions> Set<T>(
        string name, SettingType<T> type, Func<TOptions, T> get, string sentence, string? usual = null, [CallerArgumentExpression(nameof(get))] string property = "") =>
        Set(name, type, get, SetterOf<T>(property), sentence, usual);

    /// <summary>Declares a setting that does not map directly to one property.</summary>
    /// <param name="set">Returns a copy of the options with the new value.</param>
    public SettingSection<TOptions> Set<T>(
        string name, SettingType<T> type, Func<TOptions, T> get, Func<TOptions, T, TOptions> set, string sentence, string? usual = null) => Add(new Step(
        name,
        (section, options) => set(options, type.Read(section, name, get(options))),
        (options, _, _) => type.Json(get(options)),
        defaults => new SettingEntry(name, sentence, type.Words, usual ?? type.Text(get(defaults)), []) { IsDefault = type.Matcher(name, get(defaults)) }));

    /// <summary>Declares a nested section that maps to a property of the options.</summary>
    public SettingSection<TOptions> Section<TPart>(
        string name, SettingSection<TPart> inner, Func<TOptions, TPart> get, string sentence = "", [CallerArgumentExpression(nameof(get))] string property = "") =>
        Section(name, inner, get, SetterOf<TPart>(property), sentence);

    public SettingSection<TOptions> Section<TPart>(
        string name, SettingSection<TPart> inner, Func<TOptions, TPart> get, Func<TOptions, TPart, TOptions> set, string sentence = "") => Add(new Step(
        name,
        (section, options) => set(options, inner.Read(section.Section(name), get(options))),
        (options, defaults, isIdentity) => inner.Write(get(options), get(defaults), isIdentity),
        defaults => new SettingEntry(name, sentence, "", "", inner.Describe(get(defaults)))));

    /// <summary>Declares a list of sections, which is empty by default.</summary>
    /// <param name="item">The settings of each section.</param>
    /// <param name="usual">The default values of each section.</param>
    /// <param name="brief">
    /// Reads the shorthand form, in which a single section replaces the list; null if there is no shorthand.
    /// </param>
    public SettingSection<TOptions> List<TItem>(
        string name, SettingSection<TItem> item, TItem usual, Func<TOptions, IReadOnlyList<TItem>> get, string sentence,
        Func<ConfigSection, string, IReadOnlyList<TItem>>? brief = null, [CallerArgumentExpression(nameof(get))] string property = "") => Add(new Step(
        name,
        (section, options) => SetterOf<IReadOnlyList<TItem>>(property)(options, brief is not null && section.HasValue(name) && !section.HasList(name) ? brief(section, name) : [.. section.SectionList(name).Select(each => item.Read(each, usual))]),
        (options, _, isIdentity) => new JsonArray([.. get(options).Select(each => item.Write(each, usual, isIdentity))]),
        _ => new SettingEntry(name, sentence, "list of sections", "[]", item.Describe(usual)) { IsDefault = section => section.Json(name) == "[]" }));

    /// <summary>Adds the settings of a nested options record directly to this section, instead of in a subsection.</summary>
    public SettingSection<TOptions> With<TPart>(SettingSection<TPart> part, Func<TOptions, TPart> get, [CallerArgumentExpression(nameof(get))] string property = "") =>
        With(part, get, SetterOf<TPart>(property));

    /// <summary>Adds the settings of a part of the options that does not map directly to one property.</summary>
    /// <param name="set">Returns a copy of the options with the new part.</param>
    /// <param name="when">A predicate that selects the runs whose identity includes these settings; null for all runs.</param>
    public SettingSection<TOptions> With<TPart>(
        SettingSection<TPart> part, Func<TOptions, TPart> get, Func<TOptions, TPart, TOptions> set, Func<TOptions, bool>? when = null)
    {
        _latest = _steps.Count;
        _steps.AddRange(part._steps.Select(step => new Step(
            step.Name,
            (section, options) => set(options, step.Read(section, get(options))),
            (options, defaults, isIdentity) => step.Write(get(options), get(defaults), isIdentity),
            step.Describe is null ? null : defaults => step.Describe(get(defaults)))
        {
            Counts = options => when?.Invoke(options) == false ? false : step.Counts(get(options)),
        }));
        return this;
    }

    /// <summary>Adds a step that completes or validates the options read so far.</summary>
    public SettingSection<TOptions> Then(Func<ConfigSection, TOptions, TOptions> complete) => Add(new Step(null, complete, (_, _, _) => new JsonObject(), null));

    /// <summary>Declares settings whose names are known only at read time, such as those of strategies.</summary>
    /// <param name="write">Writes either all of the settings or only those that are part of the run identity.</param>
    /// <param name="describe">Describes the settings that are known in advance.</param>
    public SettingSection<TOptions> Several(
        Func<ConfigSection, TOptions, TOptions> read, Func<TOptions, bool, JsonObject> write, Func<IReadOnlyList<SettingEntry>> describe) => Add(new Step(
        null, read, (options, _, isIdentity) => write(options, isIdentity), _ => new SettingEntry("", "", "", "", describe())));

    /// <summary>
    /// Includes a value in the run identity even though the value is not a setting. Use this method for values that are already
    /// part of the identities of existing runs.
    /// </summary>
    public SettingSection<TOptions> OnlyIdentity(string name, Func<TOptions, JsonNode?> write) =>
        Add(new Step(name, (_, options) => options, (options, _, _) => write(options), null) { Counts = _ => true });

    /// <summary>
    /// Includes the most recently declared setting in the run identity even if it has its default value. Use this only if the
    /// identities of existing runs already include that default.
    /// </summary>
    public SettingSection<TOptions> CountsAlways() => CountsWhen(_ => true);

    /// <summary>
    /// Writes the latest setting only if it differs from its default, so that earlier releases can read the rest.
    /// </summary>
    public SettingSection<TOptions> OmittedIfUsual()
    {
        _steps[^1] = _steps[^1] with { IsOmittedIfUsual = true };
        return this;
    }

    /// <summary>
    /// Excludes the most recently declared setting from the run identity. The setting must not affect committed rounds, because
    /// a run can resume with a different value.
    /// </summary>
    public SettingSection<TOptions> CountsNever() => CountsWhen(_ => false);

    /// <summary>
    /// Includes the most recently declared setting or section in the run identity if <paramref name="counts"/> returns true.
    /// </summary>
    public SettingSection<TOptions> CountsWhen(Func<TOptions, bool> counts)
    {
        _steps[^1] = _steps[^1] with { Counts = options => counts(options) };
        return this;
    }

    /// <summary>
    /// Restricts the last declaration to <paramref name="scope"/>, in addition to the scopes of the enclosing sections. Every
    /// setting needs a scope.
    /// </summary>
    public SettingSection<TOptions> In(SettingScope scope) => ChangeLatest(entry => entry.Within(scope));

    /// <summary>
    /// Declares that the last declaration restricts or protects. A run in which it has no effect is refused.
    /// </summary>
    /// <param name="where">Leaves out the uses in which there is nothing to protect, or the user has switched it off.</param>
    public SettingSection<TOptions> Protects(SettingScope? where = null) =>
        ChangeLatest(entry => entry.Protecting(where ?? Scopes.Everywhere));

    /// <summary>Declares that the last declaration is not for users. It is read and stored like any other.</summary>
    public SettingSection<TOptions> Internal() => ChangeLatest(entry => entry with { IsInternal = true });

    /// <summary>Declares settings whose values are now fixed, and that the kits of a host may still state.</summary>
    public SettingSection<TOptions> Retired(params string[] names) => Several(
        (section, options) =>
        {
            // A setting that has been queried is not rejected as unknown, but would be suggested for a misspelt one.
            names.Where(section.Value.Fields.ContainsKey).ToList().ForEach(name => section.HasValue(name));
            return options;
        },
        (_, _) => [],
        () => [.. names.Select(name => new SettingEntry(name, "Retired.", "any value", "", []) { IsRetired = true })]);

    /// <summary>Reads all settings. Omitted settings keep their values from <paramref name="defaults"/>.</summary>
    public TOptions Read(ConfigSection section, TOptions defaults)
    {
        TOptions options = defaults;
        foreach (Step step in _steps)
        {
            try
            {
                options = step.Read(section, options);
            }
            catch (HoconException error) when (section.Skips(error))
            {
                // This reading looks for further errors, so the remaining steps must run.
                continue;
            }
        }

        return options;
    }

    /// <summary>Writes all settings, or only those in the run identity.</summary>
    public JsonObject Write(TOptions options, TOptions defaults, bool isIdentity)
    {
        var json = new JsonObject();
        foreach (Step step in _steps.Where(step => isIdentity ? step.Counts(options) != false : step.Describe is not null))
        {
            JsonNode? value = step.Write(options, defaults, isIdentity);
            if (step.Name is null)
            {
                foreach ((string name, JsonNode? each) in value!.AsObject())
                {
                    json[name] = each?.DeepClone();
                }
            }
            else if (!(isIdentity || step.IsOmittedIfUsual) || step.Counts(options) == true
                || !IsUsual(value, isIdentity, () => step.Write(defaults, defaults, isIdentity)))
            {
                json[step.Name] = value;
            }
        }

        return json;
    }

    public IReadOnlyList<SettingEntry> Describe(TOptions defaults) =>
        [.. _steps.Where(step => step.Describe is not null).Select(step => step.Describe!(defaults)).SelectMany(entry => entry.Name.Length == 0 ? entry.Inner : [entry])];

    /// <summary>Returns a function that copies the options and sets one property, like a <c>with</c> expression.</summary>
    /// <param name="lambda">The source text that selects the property, such as <c>o => o.Alpha</c>.</param>
    private static Func<TOptions, T, TOptions> SetterOf<T>(string lambda)
    {
        Action<TOptions, T> set = typeof(TOptions).GetProperty(lambda[(lambda.LastIndexOf('.') + 1)..])!.SetMethod!.CreateDelegate<Action<TOptions, T>>();
        return (options, value) =>
        {
            var copy = (TOptions)SettingType.Clone(options!);
            set(copy, value);
            return copy;
        };
    }

    private static bool IsUsual(JsonNode? value, bool isIdentity, Func<JsonNode?> usual) =>
        value is JsonObject { Count: 0 } || (!(isIdentity && value is JsonObject) && JsonNode.DeepEquals(value, usual()));

    private SettingSection<TOptions> ChangeLatest(Func<SettingEntry, SettingEntry> change)
    {
        for (int i = _latest; i < _steps.Count; i++)
        {
            if (_steps[i].Describe is { } describe)
            {
                _steps[i] = _steps[i] with { Describe = defaults => change(describe(defaults)) };
            }
        }

        return this;
    }

    private SettingSection<TOptions> Add(Step step)
    {
        _latest = _steps.Count;
        _steps.Add(step);
        return this;
    }

    /// <summary>
    /// One declaration in a section. A step without a name can write any number of settings. A step without a description
    /// appears only in the run identity.
    /// </summary>
    private sealed record Step(
        string? Name,
        Func<ConfigSection, TOptions, TOptions> Read,
        Func<TOptions, TOptions, bool, JsonNode?> Write,
        Func<TOptions, SettingEntry>? Describe)
    {
        /// <summary>
        /// Returns whether the step is part of the run identity. If the result is null, the step is included only if its value
        /// differs from the default.
        /// </summary>
        public Func<TOptions, bool?> Counts { get; init; } = _ => null;

        public bool IsOmittedIfUsual { get; init; }
    }
}
