using System.Text.Json.Nodes;

namespace FedActors.Configuration.Sections;

/// <summary>Reads and writes a <see cref="RunLink"/>. Other runs omit the section, so earlier releases can read them.</summary>
internal static class LineSettings
{
    private const string Name = "line";

    private static readonly SettingEntry Entry = new(Name,
        "Written by \"fedactors retrain\": the first run of the line, the run whose model this one must beat, and in a "
        + "comparison the run that is compared with it. See docs/reference/operations.md.",
        "section with first, predecessor and compared, or null", "null", []) { IsInternal = true };

    public static SettingSection<FederationOptions> Section { get; } =
        new SettingSection<FederationOptions>().Several(Read, Write, () => [Entry]).In(Scopes.Stored);

    private static FederationOptions Read(ConfigSection root, FederationOptions options)
    {
        if (!root.HasValue(Name))
        {
            return options;
        }

        ConfigSection line = root.Section(Name);
        var link = new RunLink(line.RequiredString("first"), line.RequiredString("predecessor"))
        {
            Compared = line.HasValue("compared") ? line.RequiredString("compared") : null,
        };
        return options with { Link = link };
    }

    private static JsonObject Write(FederationOptions options, bool isIdentity)
    {
        if (isIdentity || options.Link is not { } link)
        {
            return [];
        }

        var line = new JsonObject { ["first"] = link.Line, ["predecessor"] = link.Predecessor };
        if (link.Compared is { } compared)
        {
            line["compared"] = compared;
        }

        return new JsonObject { [Name] = line };
    }
}
