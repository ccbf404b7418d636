namespace FedActors.Configuration;

/// <summary>With which identity, and at which seeds, an operator asks.</summary>
/// <param name="Kit">The directory with the certificate, its key and the federation's roots.</param>
/// <param name="Seeds">The https addresses of seeds; perhaps none.</param>
/// <param name="Proxy">How they are dialled: <c>environment</c>, <c>none</c>, or the address of an HTTP proxy.</param>
internal sealed record OperatorOptions(string Kit, IReadOnlyList<string> Seeds, string Proxy);

/// <summary>Reads the <c>operator.conf</c> of a kit; a seed's or node's own configuration serves too, for whoever is at its machine.</summary>
internal static class OperatorReader
{
    private const string OperatorSection = "operator", SeedSection = "seed-node", NodeSection = "node";

    /// <exception cref="HoconException">A setting is wrong; the message names the place, the setting, what is allowed and the fix.</exception>
    public static OperatorOptions Read(ConfigSection root)
    {
        string name = new[] { OperatorSection, SeedSection, NodeSection }.FirstOrDefault(root.HasValue, OperatorSection);
        bool isSeed = name == SeedSection;
        ConfigSection section = root.Section(name);
        var options = new OperatorOptions(HostSettings.Place.Read(section, "kit", "."), HostSettings.Addresses.Read(section, "seeds", []), isSeed ? "environment" : HostSettings.Proxy.Read(section, "proxy", "environment"));
        if (name == OperatorSection)
        {
            // The other settings of a seed or node are its own to check.
            root.RejectUnknown();
        }
        else if (isSeed && HostSettings.AddressOrNull.Read(section, "advertise", null) is { } own)
        {
            options = options with { Seeds = [own, .. options.Seeds.Where(seed => seed != own)] };
        }

        return options;
    }
}
