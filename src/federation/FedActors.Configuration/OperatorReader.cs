namespace FedActors.Configuration;

/// <summary>The identity that an operator uses, and the seed nodes to connect to.</summary>
/// <param name="Kit">The directory with the certificate, its key and the federation's root certificates.</param>
/// <param name="Seeds">The https addresses of the seed nodes; may be empty.</param>
/// <param name="Proxy">How to connect: <c>environment</c>, <c>none</c>, or the address of an HTTP proxy.</param>
internal sealed record OperatorOptions(string Kit, IReadOnlyList<string> Seeds, string Proxy)
{
    /// <summary>The project of runs that name none; null if the kit has no default project.</summary>
    public string? Project { get; init; }

    /// <summary>The default of <c>trainer.python</c> for making initial models; null if the kit names none.</summary>
    public string? Python { get; init; }
}

/// <summary>
/// Reads the <c>operator.conf</c> of a kit. An operator on the machine of a seed node or node can use that process's
/// configuration instead.
/// </summary>
internal static class OperatorReader
{
    private const string OperatorSection = "operator", SeedSection = "seed-node", NodeSection = "node";

    /// <exception cref="HoconException">
    /// A setting is invalid. The message gives the location, the setting, the allowed values and the fix.
    /// </exception>
    public static OperatorOptions Read(ConfigSection root)
    {
        string name = new[] { OperatorSection, SeedSection, NodeSection }.FirstOrDefault(root.HasValue, OperatorSection);
        bool isSeed = name == SeedSection;
        ConfigSection section = root.Section(name);
        var options = new OperatorOptions(HostSettings.Place.Read(section, "kit", "."), HostSettings.Addresses.Read(section, "seeds", []), isSeed ? "environment" : HostSettings.Proxy.Read(section, "proxy", "environment"));
        if (name == OperatorSection)
        {
            string? Stated(string key) => section.HasValue(key) ? section.RequiredString(key) : null;
            options = options with { Project = Stated("project"), Python = Stated("python") };

            // If the file belongs to a seed node or node, that process validates the remaining settings.
            root.RejectUnknown();
        }
        else if (isSeed && HostSettings.AddressOrNull.Read(section, "advertise", null) is { } own)
        {
            options = options with { Seeds = [own, .. options.Seeds.Where(seed => seed != own)] };
        }

        return options;
    }
}
