using System.Text.RegularExpressions;
using FedActors.Configuration;
using FedActors.Configuration.Declarations;
using FedActors.Configuration.Tabular;
using Microsoft.Extensions.Configuration;

namespace FedActors.Hosting;

/// <summary>A FedActors setting from the host program's configuration.</summary>
/// <param name="Key">The configuration key, such as FedActors:Node:Seeds.</param>
/// <param name="Assignment">The same setting as path=value.</param>
internal sealed record ProgramSetting(string Key, string Assignment);

/// <summary>
/// Reads a member's settings from the host program's configuration (appsettings.json, environment variables or command line).
/// </summary>
internal static partial class ProgramSettings
{
    public const string Section = "FedActors";

    /// <summary>Returns the kit's directory, or null if none is configured.</summary>
    public static string? Kit(IConfiguration? program) => program?[$"{Section}:Kit"];

    /// <summary>Returns all settings other than the kit.</summary>
    public static IEnumerable<ProgramSetting> Read(IConfiguration? program) =>
        program?.GetSection(Section).GetChildren().Where(setting => !setting.Key.Equals("Kit", StringComparison.OrdinalIgnoreCase))
            .SelectMany(setting => Read(setting, "", [.. TabularSettings.Reader.RunReference.Entries, .. TabularSettings.Reader.NodeReference.Entries, .. ReferenceConfiguration.Seed.Entries])) ?? [];

    private static IEnumerable<ProgramSetting> Read(IConfigurationSection setting, string before, IReadOnlyList<SettingEntry> known)
    {
        // Configuration keys are case-insensitive, so EXITWHENRUNENDS means exit-when-run-ends.
        SettingEntry? entry = known.FirstOrDefault(each => Letters(each.Name).Equals(Letters(setting.Key), StringComparison.OrdinalIgnoreCase));
        string path = before + (entry?.Name ?? Name(setting.Key));
        IConfigurationSection[] inner = [.. setting.GetChildren()];
        return inner.Length == 0 ? [new ProgramSetting(setting.Path, $"{path}={Text(setting.Value)}")]
            : inner.All(item => int.TryParse(item.Key, CultureInfo.InvariantCulture, out _)) ? [new ProgramSetting(setting.Path, $"{path}=[{string.Join(", ", inner.Select(item => Text(item.Value)))}]")]
            : inner.SelectMany(item => Read(item, $"{path}.", entry?.Inner ?? []));
    }

    private static string Letters(string name) => string.Concat(name.Where(letter => letter is not ('-' or '_')));

    /// <summary>
    /// Converts the name of an undeclared setting, such as an Akka.NET setting, from PascalCase to kebab-case. Lower-case names
    /// are unchanged.
    /// </summary>
    private static string Name(string key) => char.IsUpper(key[0]) ? Humps().Replace(key, "$1-$2").ToLowerInvariant() : key;

    // Converts a configuration value to HOCON. .NET configuration values are always strings, and Booleans may be capitalised.
    private static string Text(string? value) => value is "True" or "False" or "TRUE" or "FALSE" ? value.ToLowerInvariant() : $"\"{JsonEncodedText.Encode(value ?? "")}\"";

    [GeneratedRegex("([a-z0-9])([A-Z])")]
    private static partial Regex Humps();
}
