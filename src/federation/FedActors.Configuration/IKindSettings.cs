namespace FedActors.Configuration;

/// <summary>
/// The settings of a kind of run other than training in rounds. A <see cref="FederationReader"/> asks each of its kinds whether a
/// file is theirs.
/// </summary>
internal interface IKindSettings
{
    /// <summary>The top-level settings that the kind adds. Every run is read and written with them, whatever its kind.</summary>
    SettingSection<FederationOptions> Section { get; }

    bool IsIn(ConfigSection root);

    /// <summary>Reads a file for which <see cref="IsIn"/> holds into the kind's own type of options.</summary>
    /// <param name="usual">The general defaults, with what this process has installed.</param>
    /// <exception cref="HoconException">A setting is invalid.</exception>
    FederationOptions Read(ConfigSection root, FederationOptions usual);

    /// <summary>Like <see cref="Read"/>, for a simulation. Its file may name the data of all sites.</summary>
    FederationOptions ReadSimulated(ConfigSection root, FederationOptions usual) => Read(root, usual);

    /// <summary>Whether the file describes a run of this kind that needs no <c>data</c> section.</summary>
    bool ImpliesData(ConfigSection root) => IsIn(root);

    /// <summary>Whether the file's run could continue with other sites, if it selects all that are present.</summary>
    bool CanChangeSites(ConfigSection root) => true;
}
