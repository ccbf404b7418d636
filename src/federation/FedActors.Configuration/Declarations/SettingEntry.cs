namespace FedActors.Configuration.Declarations;

/// <summary>
/// The description of a setting or section, from which the reference files, documentation and help are generated.
/// </summary>
/// <param name="Sentence">The description. Line breaks are preserved.</param>
/// <param name="Type">The allowed values; empty for a section.</param>
/// <param name="Default">The default value; empty for a section.</param>
/// <param name="Inner">The settings of a section, or of each section in a list.</param>
internal sealed record SettingEntry(string Name, string Sentence, string Type, string Default, IReadOnlyList<SettingEntry> Inner)
{
    public bool IsSection => Type.Length == 0;

    /// <summary>Whether only programs and tests state the setting, so that the reference and the help omit it.</summary>
    public bool IsInternal { get; init; }

    /// <summary>Whether the setting has no effect any more. A kit that states it still starts, with a warning.</summary>
    public bool IsRetired { get; init; }

    /// <summary>Where the setting takes effect; null for a section.</summary>
    public SettingScope? Scope { get; init; }

    /// <summary>
    /// Where a stated value restricts or protects, so that a run in which it has no effect is refused; null if it never does.
    /// </summary>
    public SettingScope? Protection { get; init; }

    /// <summary>Tests whether a configuration section gives this setting its default value.</summary>
    public Func<ConfigSection, bool>? IsDefault { get; init; }

    /// <summary>
    /// Returns a copy in which the setting, or every setting of the section, is restricted to <paramref name="scope"/>.
    /// </summary>
    public SettingEntry Within(SettingScope scope) =>
        IsSection ? this with { Inner = [.. Inner.Select(inner => inner.Within(scope))] } : this with { Scope = Scope is null ? scope : scope & Scope };

    /// <summary>Returns a copy in which the setting, or every setting of the section, has a <see cref="Protection"/>.</summary>
    public SettingEntry Protecting(SettingScope scope) =>
        IsSection ? this with { Inner = [.. Inner.Select(inner => inner.Protecting(scope))] } : this with { Protection = scope };

    /// <summary>The setting, or all settings of the section, with their paths.</summary>
    public IEnumerable<(string Path, SettingEntry Entry)> Settings =>
        IsSection ? Inner.SelectMany(inner => inner.Settings).Select(each => ($"{Name}.{each.Path}", each.Entry)) : [(Name, this)];
}

/// <summary>A reference configuration file, which lists every setting with its description and default.</summary>
/// <param name="Name">The file's name in the <c>hocon</c> directory.</param>
/// <param name="Head">The introduction at the top of the file. Line breaks are preserved.</param>
internal sealed record SettingFile(string Name, string Head, IReadOnlyList<SettingEntry> Entries)
{
    public IEnumerable<(string Path, SettingEntry Entry)> Settings { get; } = [.. Entries.SelectMany(entry => entry.Settings)];

    /// <summary>Returns the file with only the settings that users choose.</summary>
    public SettingFile ForUsers() => new(Name, Head, KeepForUsers(Entries));

    /// <summary>
    /// Wraps text at <paramref name="width"/> columns. Text that contains line breaks is split only at those line breaks.
    /// </summary>
    public static IEnumerable<string> Lines(string text, int width)
    {
        if (text.Contains('\n', StringComparison.Ordinal))
        {
            return text.Split('\n');
        }

        var lines = new List<string>();
        while (text.Length > width && text.LastIndexOf(' ', width) is > 0 and var end)
        {
            lines.Add(text[..end]);
            text = text[(end + 1)..];
        }

        return [.. lines, text];
    }

    private static SettingEntry[] KeepForUsers(IEnumerable<SettingEntry> entries) =>
    [
        .. entries.Where(entry => !entry.IsInternal && !entry.IsRetired)
            .Select(entry => entry with { Inner = KeepForUsers(entry.Inner) })
            .Where(entry => !entry.IsSection || entry.Inner.Count > 0),
    ];
}
