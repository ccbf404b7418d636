namespace FedActors.Hocon;

/// <summary>Reads typed settings by name. Every queried name is recorded, so that unknown settings can be reported.</summary>
/// <remarks>
/// A name may be a path such as <c>network.port</c>. A setting that is <c>null</c> counts as absent. Every failure is a
/// <see cref="HoconException"/> that states what was found and what was expected, and gives an example.
/// </remarks>
internal sealed partial class ConfigSection
{
    private readonly HoconObject _object;
    private readonly IReadOnlyList<string> _path;
    private readonly HoconOrigin _origin;
    private readonly OrderedDictionary<string, List<ConfigSection>> _known = [];

    public ConfigSection(HoconObject root)
        : this(root, [], root.Origin)
    {
    }

    private ConfigSection(HoconObject map, IReadOnlyList<string> path, HoconOrigin origin)
    {
        _object = map;
        _path = path;
        _origin = origin;
    }

    /// <summary>
    /// Whether a user of this machine wrote the settings, so that reading them may open the files that they name. Settings that
    /// arrive from elsewhere are only text.
    /// </summary>
    public bool IsLocal { get; init; }

    /// <summary>
    /// The full paths of faulty settings to read as if they were absent, so that a further reading finds the next error. A
    /// misspelt choice reads as its nearest name instead. Null for an ordinary reading.
    /// </summary>
    private IReadOnlySet<string>? Skipped { get; init; }

    /// <summary>The full path of this section; empty at the root.</summary>
    public string Path => KeyPath.Show(_path);

    /// <summary>The section as it was parsed.</summary>
    public HoconObject Value => _object;

    /// <summary>Returns an unread copy of this root section that skips the settings with these full paths.</summary>
    public ConfigSection Skip(IReadOnlySet<string> paths) => new(_object) { IsLocal = IsLocal, Skipped = paths };

    /// <summary>Whether the error is about a skipped setting, and has therefore been reported by an earlier reading.</summary>
    public bool Skips(HoconException error) => Skipped?.Contains(error.Path) == true;

    /// <summary>Returns the named subsection. If it is absent, returns an empty section, so that defaults apply.</summary>
    public ConfigSection Section(string name)
    {
        var at = At(name, out var last);
        return at.SectionOf(last);
    }

    /// <summary>
    /// Returns the sections of a list such as <c>groups = [{ ... }, { ... }]</c>, or an empty list if it is absent.
    /// </summary>
    public IReadOnlyList<ConfigSection> SectionList(string name)
    {
        var at = At(name, out var last);
        var children = at.Know(last);
        if (children.Count > 0)
            return children;
        var items = at.ListOf(last, "a list of sections", "[{ ... }, { ... }]") ?? [];
        for (var i = 0; i < items.Count; i++)
        {
            string[] path = [.. at._path, last, $"[{i}]"];
            if (IsSkipped(path))
                continue;
            children.Add(items[i] is HoconObject map
                ? new ConfigSection(map, path, map.Origin) { IsLocal = IsLocal, Skipped = Skipped }
                : throw Wrong(items[i], path, "a section in braces", $"{last} = [{{ ... }}, {{ ... }}]"));
        }

        return children;
    }

    /// <summary>Whether the setting is present and not null. Calling this method marks the name as known.</summary>
    public bool HasValue(string name) => Find(name, out _) is not null;

    /// <summary>Whether the setting is present, even as null.</summary>
    public bool IsStated(string name) => At(name, out var last)._object.Fields.TryGetValue(last, out _);

    /// <summary>Returns the setting and its contents as JSON, for custom readers, or null if it is absent.</summary>
    public string? Json(string name) => Find(name, out _)?.ToCanonicalJson();

    /// <summary>Returns a free-form section as JSON, with numbers as written, or null if the section is absent.</summary>
    public string? FreeSection(string name) => Find(name, out var path) switch
    {
        null => null,
        HoconObject map => map.ToJson(),
        var other => throw Wrong(other, path, "a section in braces", $"{name} {{ gamma = 2 }}"),
    };

    public bool HasList(string name) => Find(name, out _) is HoconArray;

    /// <summary>Returns the source location of the setting's value, or of this section if the setting is absent.</summary>
    public HoconOrigin OriginOf(string path)
    {
        var at = this;
        var names = KeyPathParser.Parse(path).Names;
        for (var i = 0; ; i++)
        {
            if (!at._object.Fields.TryGetValue(names[i], out var field))
                return at._origin;
            if (i == names.Count - 1 || field.Value is not HoconObject inner)
                return field.Value.Origin;
            at = new ConfigSection(inner, [.. at._path, names[i]], inner.Origin);
        }
    }

    /// <summary>
    /// Creates an error for a setting with an invalid value. The error points to the setting's source location.
    /// </summary>
    public HoconException Error(string path, string problem) =>
        new(OriginOf(path), KeyPath.Show([.. _path, .. KeyPathParser.Parse(path).Names]), problem);

    /// <summary>
    /// Throws if this section or any subsection has a setting that was never queried. The error names the first such setting in
    /// file order.
    /// </summary>
    public void RejectUnknown()
    {
        foreach (var (name, field) in _object.Fields)
        {
            if (IsSkipped([.. _path, name]))
                continue;
            if (!_known.TryGetValue(name, out var children))
                throw UnknownError(name, field.KeyOrigin);
            foreach (var child in children)
                child.RejectUnknown();
        }
    }

    private HoconException UnknownError(string name, HoconOrigin origin)
    {
        var nearest = (Names.NearestSetting(name, _known.Keys) ?? FindInSections(name)) is { } near
            ? $"did you mean '{near}'? Settings" : "settings";
        var place = _path.Count == 0 ? "the top level" : Path;
        var allowed = _known.Count == 0 ? "none" : string.Join(", ", _known.Keys.Order(StringComparer.Ordinal));
        return new HoconException(
            origin, KeyPath.Show([.. _path, name]),
            $"found an unknown setting; {nearest} allowed in {place}: {allowed}. Correct or remove it.")
        {
            IsUnknownSetting = true,
        };
    }

    /// <summary>Returns the path of the only subsection's setting with this name, or null.</summary>
    private string? FindInSections(string name)
    {
        string[] sections = [.. _known.Where(known => known.Value is [var only] && only._path[^1] == known.Key
            && only._known.ContainsKey(name)).Select(known => known.Key)];
        return sections is [var section] ? $"{section}.{name}" : null;
    }

    private bool IsSkipped(IReadOnlyList<string> path) => Skipped?.Contains(KeyPath.Show(path)) == true;

    private ConfigSection At(string name, out string last)
    {
        var at = this;
        var names = KeyPathParser.Parse(name).Names;
        for (var i = 0; i < names.Count - 1; i++)
            at = at.SectionOf(names[i]);
        last = names[^1];
        return at;
    }

    private ConfigSection SectionOf(string name)
    {
        var children = Know(name);
        if (children.Count > 0)
            return children[0];
        string[] path = [.. _path, name];
        var child = ValueOf(name) switch
        {
            null => new ConfigSection(HoconObject.Empty, path, _origin) { IsLocal = IsLocal },
            HoconObject map => new ConfigSection(map, path, map.Origin) { IsLocal = IsLocal, Skipped = Skipped },
            var other => throw Wrong(other, path, "a section in braces", $"{name} {{ ... }}"),
        };
        children.Add(child);
        return child;
    }

    private List<ConfigSection> Know(string name)
    {
        if (!_known.TryGetValue(name, out var children))
            _known.Add(name, children = []);
        return children;
    }

    private HoconValue? ValueOf(string name) => Skipped is not null && IsSkipped([.. _path, name]) ? null : StatedValueOf(name);

    private HoconValue? StatedValueOf(string name) =>
        _object.Fields.TryGetValue(name, out var field) && field.Value.Kind != HoconKind.Null ? field.Value : null;

    private HoconValue? Find(string name, out IReadOnlyList<string> path)
    {
        var at = At(name, out var last);
        at.Know(last);
        path = [.. at._path, last];
        return at.ValueOf(last);
    }

    private HoconException Missing(IReadOnlyList<string> path, string wanted, string example) =>
        new(_origin, KeyPath.Show(path),
            $"this required setting is missing; expected {wanted}, for example {path[^1]} = {example}.");

    private static HoconException Wrong(HoconValue found, IReadOnlyList<string> path, string wanted, string example) =>
        new(found.Origin, KeyPath.Show(path), $"found {Show(found)}; expected {wanted}, for example {example}.");

    private static string Show(HoconValue value) => value switch
    {
        HoconObject { Fields.Count: var count } => $"a section of {count} setting{(count == 1 ? "" : "s")}",
        HoconArray { Items.Count: var count } => $"a list of {count} value{(count == 1 ? "" : "s")}",
        HoconScalar { Kind: HoconKind.String, Text: var text } => $"the text \"{Excerpt.Of(text, 60)}\"",
        HoconScalar { Text: var text } => Excerpt.Of(text, 60),
        _ => value.Kind.ToString(),
    };
}
