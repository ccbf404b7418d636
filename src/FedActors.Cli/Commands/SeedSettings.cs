using System.Net;

namespace FedActors.Cli.Commands;

/// <summary>Validates the role-specific options of <c>provision issue</c> before a certificate is issued.</summary>
internal static class SeedSettings
{
    public static string? Store(string? text, PeerRole role) =>
        Given("--store", text, role) is not { } store ? null
        : Options.Store(store) is not StoreAddress.Postgres { Password: not null } ? store
        : throw new UsageException("--store contains a password, which would be saved unprotected in the kit's settings. "
            + "Remove the password; the seed node reads it from PGPASSWORD or PGPASSFILE.");

    public static string? Listen(string? text, PeerRole role) =>
        Given("--listen", text, role) is not { } listen ? null
        : IPEndPoint.TryParse(listen, out IPEndPoint? place) && (place.Port > 0 || listen.EndsWith(":0", StringComparison.Ordinal)) ? listen
        : throw new UsageException($"--listen is '{listen}'; expected an IP address of the seed node's machine and a port, for "
            + "example 0.0.0.0:7443 or [::]:7443.");

    public static string? Advertise(string? text, IssueOrder order)
    {
        if (Given("--advertise", text, order.Role) is not { } url)
        {
            return null;
        }

        Uri uri = SeedUri.Parse(url)
            ?? throw new UsageException($"--advertise is '{LoginAddress.Quote(url)}'; expected {SeedUri.Rule}.");
        string host = uri.IdnHost.Trim('[', ']');
        return order.Hosts.Contains(host, StringComparer.OrdinalIgnoreCase) ? uri.Text()
            : throw new UsageException($"--advertise is {url}, but {host} is not one of the --host values "
                + $"({string.Join(", ", order.Hosts)}), so nodes would reject the seed node's certificate. Add --host {host}.");
    }

    public static (int Part, int Parts)? Partition(string? text, PeerRole role) => text is null ? null
        : role != PeerRole.Node ? throw new UsageException($"--partition {text} cannot be used with --role "
            + $"{JsonAnswer.Word(role)}, because only nodes train.")
        : text.Split('/') is [var first, var second] && int.TryParse(first, CultureInfo.InvariantCulture, out int part)
            && int.TryParse(second, CultureInfo.InvariantCulture, out int parts) && part >= 1 && part <= parts ? (part, parts)
        : throw new UsageException($"--partition is '{text}'; expected I/N with I from 1 to N, for example 2/5.");

    /// <summary>
    /// Whether a run file is self-contained and can be copied into a kit: it has no includes and names no data files.
    /// </summary>
    /// <exception cref="HoconException">The file is not a valid run file.</exception>
    public static bool StandsAlone(string file, PeerRole role)
    {
        FederationOptions options = TabularSettings.Reader.Read(ConfigurationLoader.Load(file, []));
        return !options.Data.IsOfFiles && (options.Model.From is null || role == PeerRole.Node)
            && !File.ReadLines(file).Any(line => line.TrimStart(' ', '\t', '{').StartsWith("include", StringComparison.Ordinal));
    }

    private static string? Given(string option, string? text, PeerRole role) =>
        text is null || role == PeerRole.Seed ? text : throw new UsageException($"{option} {text} applies only to seed nodes, "
            + $"but --role is {JsonAnswer.Word(role)}.");
}
