using System.Reflection;
using System.Text.Json.Nodes;

namespace FedActors.Configuration.Declarations;

/// <summary>
/// The settings of one section, each declared once: reader, effective configuration, the run's identity, reference, help and documentation follow.
/// </summary>
/// <remarks>
/// To add a setting, give the options record a property with its default, and its section one line:
/// <code>
/// .Set("test-share", Number(min: 0, below: 1), o => o.TestShare, "The share of rows kept for the test set; 0 measures nothing.")
/// </code>
/// Then <c>FEDACTORS_WRITE_SETTINGS=1 dotnet FedActors.Simulation.Tests.dll --filter-class "*SettingFilesTests"</c> writes the generated files anew.
/// <see cref="In"/> says where it takes effect, unless its section does; a file that sets it elsewhere gets a warning.
/// The setting counts for a run's identity where it differs from its default, so that runs of before keep theirs; <see cref="CountsNever"/> is for what
/// changes no committed round. What several settings have to agree on is checked in <see cref="Then"/>, or in <c>Contradictions</c>.
/// </remarks>
/// <typeparam name="TOptions">The record with the values.</typeparam>
internal sealed class SettingSection<TOptions>
{
    private readonly List<Step> _steps = [];

    // The first step of the last declaration.
    private int _latest;

    /// <param name="type">What it may be; see <see cref="SettingType"/>.</param>
    /// <param name="get">Its property of the options, whose default is the setting's.</param>
    /// <param name="sentence">What it does, for somebody who has to decide.</param>
    /// <param name="usual">The default as people read it, where it follows from other settings; a step of <see cref="Then"/> before this one sets it.</param>
    public SettingSection<TOptions> Set<T>(
        string name, SettingType<T> type, Func<TOptions, T> get, string sentence, string? usual = null, [CallerArgumentExpression(nameof(get))] string property = "") =>
        Set(name, type, get, SetterOf<T>(property), sentence, usual);

    /// <summary>Declares a setting that is more than a property.</summary>
    /// <param name="set">The options with another value.</param>
    public SettingSection<TOptions> Set<T>(
        string name, SettingType<T> type, Func<TOptions, T> get, Func<TOptions, T, TOptions> set, string sentence, string? usual = null) => Add(new Step(
        name,
        (section, options) => set(options, type.Read(section, name, get(options))),
        (options, _, _) => type.Json(get(options)),
        defaults => new SettingEntry(name, sentence, type.Words, usual ?? type.Text(get(defaults)), []) { IsDefault = type.Matcher(name, get(defaults)) }));

    /// <summary>Declares a section inside this one, which a property of the options has.</summary>
    public SettingSection<TOptions> Section<TPart>(
        string name, SettingSection<TPart> inner, Func<TOptions, TPart> get, string sentence = "", [CallerArgumentExpression(nameof(get))] string property = "") =>
        Section(name, inner, get, SetterOf<TPart>(property), sentence);

    public SettingSection<TOptions> Section<TPart>(
        string name, SettingSection<TPart> inner, Func<TOptions, TPart> get, Func<TOptions, TPart, TOptions> set, string sentence = "") => Add(new Step(
        name,
        (section, options) => set(options, inner.Read(section.Section(name), get(options))),
        (options, defaults, isIdentity) => inner.Write(get(options), get(defaults), isIdentity),
        defaults => new SettingEntry(name, sentence, "", "", inner.Describe(get(defaults)))));

    /// <summary>Declares a list of sections, none of which is there unless a file says so.</summary>
    /// <param name="item">The settings of each section.</param>
    /// <param name="usual">A section in which nothing is set.</param>
    /// <param name="brief">Reads a shorter way to write it, one section in the place of the list; null where there is none.</param>
    public SettingSection<TOptions> List<TItem>(
        string name, SettingSection<TItem> item, TItem usual, Func<TOptions, IReadOnlyList<TItem>> get, string sentence,
        Func<ConfigSection, string, IReadOnlyList<TItem>>? brief = null, [CallerArgumentExpression(nameof(get))] string property = "") => Add(new Step(
        name,
        (section, options) => SetterOf<IReadOnlyList<TItem>>(property)(options, brief is not null && section.HasValue(name) && !section.HasList(name) ? brief(section, name) : [.. section.SectionList(name).Select(each => item.Read(each, usual))]),
        (options, _, isIdentity) => new JsonArray([.. get(options).Select(each => item.Write(each, usual, isIdentity))]),
        _ => new SettingEntry(name, sentence, "list of sections", "[]", item.Describe(usual)) { IsDefault = section => section.Json(name) == "[]" }));

    /// <summary>Takes over the settings of a part of the options that has no section of its own, but a property.</summary>
    public SettingSection<TOptions> With<TPart>(SettingSection<TPart> part, Func<TOptions, TPart> get, [CallerArgumentExpression(nameof(get))] string property = "") =>
        With(part, get, SetterOf<TPart>(property));

    /// <summary>The same where the part is more than a property.</summary>
    /// <param name="set">The options with another one.</param>
    /// <param name="when">Which runs have the part in their identity; all, unless said otherwise.</param>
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

    /// <summary>Completes or refuses what was read up to here.</summary>
    public SettingSection<TOptions> Then(Func<ConfigSection, TOptions, TOptions> complete) => Add(new Step(null, complete, (_, _, _) => new JsonObject(), null));

    /// <summary>Declares settings whose names are known only when they are read, such as those of strategies.</summary>
    /// <param name="write">Writes them all, or those in the identity.</param>
    /// <param name="describe">Those that are known before.</param>
    public SettingSection<TOptions> Several(
        Func<ConfigSection, TOptions, TOptions> read, Func<TOptions, bool, JsonObject> write, Func<IReadOnlyList<SettingEntry>> describe) => Add(new Step(
        null, read, (options, _, isIdentity) => write(options, isIdentity), _ => new SettingEntry("", "", "", "", describe())));

    /// <summary>Writes into the identity what is no setting (any more), so that runs keep theirs.</summary>
    public SettingSection<TOptions> OnlyIdentity(string name, Func<TOptions, JsonNode?> write) =>
        Add(new Step(name, (_, options) => options, (options, _, _) => write(options), null) { Counts = _ => true });

    /// <summary>The last setting is in the identity also where it has its default. Only for those that were there before identities left defaults out.</summary>
    public SettingSection<TOptions> CountsAlways() => CountsWhen(_ => true);

    /// <summary>The last setting changes no committed round: a run may go on with another value.</summary>
    public SettingSection<TOptions> CountsNever() => CountsWhen(_ => false);

    /// <summary>The last setting, or section, is in the identity of such runs.</summary>
    public SettingSection<TOptions> CountsWhen(Func<TOptions, bool> counts)
    {
        _steps[^1] = _steps[^1] with { Counts = options => counts(options) };
        return this;
    }

    /// <summary>The last declaration takes effect only within this scope, and within those of the sections around it. Every setting needs one.</summary>
    public SettingSection<TOptions> In(SettingScope scope)
    {
        for (int i = _latest; i < _steps.Count; i++)
        {
            if (_steps[i].Describe is { } describe)
            {
                _steps[i] = _steps[i] with { Describe = defaults => describe(defaults).Within(scope) };
            }
        }

        return this;
    }

    /// <summary>Reads all settings; those that a file leaves out stay as they are in <paramref name="defaults"/>.</summary>
    public TOptions Read(ConfigSection section, TOptions defaults) => _steps.Aggregate(defaults, (options, step) => step.Read(section, options));

    /// <summary>Writes all settings, or those that make a run what it is.</summary>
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
            else if (!isIdentity || step.Counts(options) == true || !IsUsual(value, () => step.Write(defaults, defaults, isIdentity)))
            {
                json[step.Name] = value;
            }
        }

        return json;
    }

    public IReadOnlyList<SettingEntry> Describe(TOptions defaults) =>
        [.. _steps.Where(step => step.Describe is not null).Select(step => step.Describe!(defaults)).SelectMany(entry => entry.Name.Length == 0 ? entry.Inner : [entry])];

    /// <summary>Copies options with another value of a property, as <c>with</c> does.</summary>
    /// <param name="lambda">The source text that names it, such as <c>o => o.Alpha</c>.</param>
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

    private static bool IsUsual(JsonNode? value, Func<JsonNode?> usual) => value is JsonObject section ? section.Count == 0 : JsonNode.DeepEquals(value, usual());

    private SettingSection<TOptions> Add(Step step)
    {
        _latest = _steps.Count;
        _steps.Add(step);
        return this;
    }

    /// <summary>One declaration. Without a name it writes several settings, or none; without a description it is only in the identity.</summary>
    private sealed record Step(
        string? Name,
        Func<ConfigSection, TOptions, TOptions> Read,
        Func<TOptions, TOptions, bool, JsonNode?> Write,
        Func<TOptions, SettingEntry>? Describe)
    {
        /// <summary>Whether it is in the identity of a run; null: where it differs from its default.</summary>
        public Func<TOptions, bool?> Counts { get; init; } = _ => null;
    }
}
