using System.Text.RegularExpressions;
using FedActors.Configuration;
using FedActors.Configuration.Declarations;
using Microsoft.Extensions.Configuration;

namespace FedActors.Hosting;

/// <summary>A setting in a program's own configuration.</summary>
/// <param name="Key">As the program knows it, such as FedActors:Node:Seeds.</param>
/// <param name="Assignment">As path=value.</param>
internal sealed record ProgramSetting(string Key, string Assignment);

/// <summary>What a program's own configuration (appsettings.json, the environment, the command line) says of its member.</summary>
internal static partial class ProgramSettings
{
    /// <summary>The section's name.</summary>
    public const string Section = "FedActors";

    /// <summary>The member's kit; null where none is named.</summary>
    public static string? Kit(IConfiguration? program) => program?[$"{Section}:Kit"];

    /// <summary>All other settings.</summary>
    public static IEnumerable<ProgramSetting> Read(IConfiguration? program) =>
        program?.GetSection(Section).GetChildren().Where(setting => !setting.Key.Equals("Kit", StringComparison.OrdinalIgnoreCase))
            .SelectMany(setting => Read(setting, "", [.. ReferenceConfiguration.Run.Entries, .. ReferenceConfiguration.Node.Entries, .. ReferenceConfiguration.Seed.Entries])) ?? [];

    private static IEnumerable<ProgramSetting> Read(IConfigurationSection setting, string before, IReadOnlyList<SettingEntry> known)
    {
        // A configuration ignores case, so that EXITWHENRUNENDS is exit-when-run-ends.
        SettingEntry? entry = known.FirstOrDefault(each => Letters(each.Name).Equals(Letters(setting.Key), StringComparison.OrdinalIgnoreCase));
        string path = before + (entry?.Name ?? Name(setting.Key));
        IConfigurationSection[] inner = [.. setting.GetChildren()];
        return inner.Length == 0 ? [new ProgramSetting(setting.Path, $"{path}={Text(setting.Value)}")]
            : inner.All(item => int.TryParse(item.Key, CultureInfo.InvariantCulture, out _)) ? [new ProgramSetting(setting.Path, $"{path}=[{string.Join(", ", inner.Select(item => Text(item.Value)))}]")]
            : inner.SelectMany(item => Read(item, $"{path}.", entry?.Inner ?? []));
    }

    private static string Letters(string name) => string.Concat(name.Where(letter => letter is not ('-' or '_')));

    /// <summary>Of a setting that no file declares, such as Akka's: as .NET writes names, or as it stands in a configuration file.</summary>
    private static string Name(string key) => char.IsUpper(key[0]) ? Humps().Replace(key, "$1-$2").ToLowerInvariant() : key;

    // A configuration holds text only, and writes true as .NET does.
    private static string Text(string? value) => value is "True" or "False" or "TRUE" or "FALSE" ? value.ToLowerInvariant() : $"\"{JsonEncodedText.Encode(value ?? "")}\"";

    [GeneratedRegex("([a-z0-9])([A-Z])")]
    private static partial Regex Humps();
}
