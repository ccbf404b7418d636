using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

/// <summary>
/// The setting that maps a site's names of columns, values and image folders to the spellings that the run uses.
/// </summary>
internal static class SpellingsSetting
{
    public static SettingSection<Spelling> Entry { get; } = new SettingSection<Spelling>()
        .Set("column", TextOrNull, o => o.Column,
            "The column whose values this entry renames. If null, the entry applies to column names and to the values in all "
            + "columns.")
        .Set("from", RequiredText, o => o.From, "The column name or value as it is spelled in this site's data.")
        .Set("to", RequiredText, o => o.To, "The spelling that the run uses.");

    /// <summary>Reads the shorthand form, for example <c>{ died = dead, outcome { "2" = "1" } }</c>.</summary>
    public static IReadOnlyList<Spelling> Read(ConfigSection section, string name)
    {
        using var json = JsonDocument.Parse(section.Json(name)!);
        return json.RootElement.ValueKind == JsonValueKind.Object
            ? [.. json.RootElement.EnumerateObject().SelectMany(word => word.Value.ValueKind == JsonValueKind.Object
                ? word.Value.EnumerateObject().Select(value => Of(section, name, value) with { Column = word.Name })
                : [Of(section, name, word)])]
            : throw Wrong(section, name, json.RootElement);
    }

    private static Spelling Of(ConfigSection section, string name, JsonProperty word) => word.Value.ValueKind switch
    {
        JsonValueKind.String when word.Value.GetString() is { Length: > 0 } text => new Spelling(word.Name, text),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => new Spelling(word.Name, word.Value.GetRawText()),
        _ => throw Wrong(section, name, word.Value),
    };

    private static HoconException Wrong(ConfigSection section, string name, JsonElement found) => section.Error(
        name,
            $"found {found.GetRawText()}; expected a mapping from this file's spellings to the run's, for example {name} = {{ "
            + $"died = dead }}, or {name} = {{ outcome {{ died = dead }} }} for the values of one column.");
}
