namespace FedActors.Configuration.Declarations;

/// <summary>A setting or a section as people read of it: what reference, documentation and help are made of.</summary>
/// <param name="Sentence">What it does; lines of a table keep their breaks.</param>
/// <param name="Type">What it may be; empty for a section.</param>
/// <param name="Default">What it is unless a file says so; empty for a section.</param>
/// <param name="Inner">The settings of a section, or of each section of a list.</param>
internal sealed record SettingEntry(string Name, string Sentence, string Type, string Default, IReadOnlyList<SettingEntry> Inner)
{
    public bool IsSection => Type.Length == 0;

    /// <summary>Where it takes effect; null for a section.</summary>
    public SettingScope? Scope { get; init; }

    /// <summary>Whether the section around it sets it to its default.</summary>
    public Func<ConfigSection, bool>? IsDefault { get; init; }

    /// <summary>The same setting, or all settings of the section, with a narrower scope.</summary>
    public SettingEntry Within(SettingScope scope) =>
        IsSection ? this with { Inner = [.. Inner.Select(inner => inner.Within(scope))] } : this with { Scope = Scope is null ? scope : scope & Scope };

    /// <summary>The setting, or all settings of the section, by their paths.</summary>
    public IEnumerable<(string Path, SettingEntry Entry)> Settings =>
        IsSection ? Inner.SelectMany(inner => inner.Settings).Select(each => ($"{Name}.{each.Path}", each.Entry)) : [(Name, this)];
}

/// <summary>A configuration file that explains every setting: each with its default below its sentence.</summary>
/// <param name="Name">The file's name in <c>hocon</c>.</param>
/// <param name="Head">What is said of them all; its lines keep their breaks.</param>
internal sealed record SettingFile(string Name, string Head, IReadOnlyList<SettingEntry> Entries)
{
    public IEnumerable<(string Path, SettingEntry Entry)> Settings => Entries.SelectMany(entry => entry.Settings);

    /// <summary>A text in lines of bounded length; one that has line breaks keeps them.</summary>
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
}
