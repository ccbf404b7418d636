using FedActors.Core.Identity;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration;

internal static class HostSettings
{
    private const int SeedsMax = 100;

    /// <summary>
    /// A directory path, relative to the file that contains the setting. The default path is relative to the configuration
    /// file.
    /// </summary>
    public static SettingType<string> Place { get; } = Text with
    {
        Words = "directory",
        Read = (section, name, usual) =>
            Path.Combine(ConfigurationLoader.DirectoryOf(section.OriginOf(name)), section.HasValue(name) ? section.RequiredString(name) : usual),
    };

    /// <summary>The address and port on which a seed node listens.</summary>
    public static SettingType<string> Endpoint { get; } = Text.Unless(written => ValidateEndpoint(written, 7443));

    public static SettingType<string?> EndpointOrNull { get; } = TextOrNull.Unless(written => written is null ? null : ValidateEndpoint(written, 8080));

    public static SettingType<string?> AddressOrNull { get; } = TextOrNull with
    {
        Words = "https or wss address, or null",
        Read = (section, name, usual) => section.HasValue(name) ? Address(section, name, section.RequiredString(name)) : usual,
    };

    public static SettingType<IReadOnlyList<string>> Addresses { get; } = Texts with
    {
        Words = $"list of https or wss addresses, at most {SeedsMax}",
        Read = (section, name, usual) => section.Strings(name, usual) is { Count: <= SeedsMax } written
            ? [.. written.Select(address => Address(section, name, address)).Distinct(StringComparer.OrdinalIgnoreCase)]
            : throw section.Error(name, $"found {section.Strings(name).Count} addresses; expected at most {SeedsMax}."),
    };

    /// <summary>The type of a setting that accepts a list of addresses, a single address, or null for no addresses.</summary>
    public static SettingType<IReadOnlyList<string>> AddressOrSeveral { get; } = Addresses with
    {
        Words = $"https or wss address, list of at most {SeedsMax}, or null",
        Read = (section, name, usual) => !section.HasValue(name) || section.HasList(name) ? Addresses.Read(section, name, usual) : [Address(section, name, section.RequiredString(name))],
        Text = addresses => addresses.Count == 0 ? "null" : Addresses.Text(addresses),
    };

    /// <summary>
    /// How to connect to seed nodes: <c>environment</c>, <c>none</c>, or the address of an HTTP proxy. Errors do not quote the
    /// value, because it may contain a password.
    /// </summary>
    public static SettingType<string> Proxy { get; } = (Text with { Words = "environment, none, or http address" }).Unless(written =>
        written is "environment" or "none" || IsProxyAddress(written)
            ? null
            : "expected \"environment\", \"none\", or an http address with a host and port, for example "
                + "http://proxy.example:3128 or http://USER:PASSWORD@proxy.example:3128.");

    public static SettingSection<LogOptions> Log { get; } = new SettingSection<LogOptions>()
        .Set("format", OneOf<LogFormat>(), o => o.Format, "The log format: text, or json with one object per line.")
        .Set("level", OneOf<LogVerbosity>(), o => o.Level,
            "The log level: error, warning, info or debug. At \"info\", the log shows each round or task, and each node that "
            + "joins or leaves.");

    /// <summary>
    /// Rejects unknown settings. Simulator sections are skipped, so that every command can use the same run file.
    /// </summary>
    public static void RejectUnknown(ConfigSection root)
    {
        foreach (string section in FederationReader.SimulatorSections)
        {
            // Querying a section's name marks the section as known, so that it is not rejected.
            root.HasValue(section);
        }

        try
        {
            root.RejectUnknown();
        }
        catch (HoconException error) when (error.Path is "node" or "seed-node" or "akka" or "operator")
        {
            string file = error.Path switch { "node" => "a node's file", "seed-node" => "a seed node's file", "akka" =>
                "the file of a seed node or node", _ => "operator.conf" };
            throw root.Error(error.Path, $"found a section that has no effect here; it belongs in {file}.");
        }
        catch (HoconException error) when (error.Path is { } path && root.String("model.kind", "") is "python" or "flower" or "nvflare"
            && (!path.Contains('.') || path.StartsWith("training.", StringComparison.Ordinal) || path.StartsWith("model.", StringComparison.Ordinal)))
        {
            throw root.Error(path, $"{error.Problem} A value for your script belongs in model.settings, for example "
                + $"model.settings.{path[(path.LastIndexOf('.') + 1)..]}; the script reads it from fedactors.settings.");
        }
    }

    private static string? ValidateEndpoint(string written, int example) => System.Net.IPEndPoint.TryParse(written, out _) && written.Contains(':', StringComparison.Ordinal)
        ? null
        : $"found \"{written}\"; expected a local IP address and a port, for example 0.0.0.0:{example} or [::]:{example} for "
            + "all addresses of this machine.";

    /// <summary>Returns the normalised form of a seed node's address.</summary>
    private static string Address(ConfigSection section, string name, string written) =>
        SeedUri.Parse(written)?.Text()
        ?? throw section.Error(name, $"found \"{LoginAddress.Quote(written)}\"; expected {SeedUri.Rule}.");

    /// <summary>The login is not checked, because people write characters there that a URI must not have.</summary>
    private static bool IsProxyAddress(string written)
    {
        const string Scheme = "http://";
        if (!written.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        string place = written[Math.Max(Scheme.Length, written.LastIndexOf('@') + 1)..];
        return Uri.TryCreate(Scheme + place, UriKind.Absolute, out Uri? address)
            && address is { Host: not "", PathAndQuery: "/" };
    }
}
