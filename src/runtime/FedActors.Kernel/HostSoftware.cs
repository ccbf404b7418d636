using System.Reflection;

namespace FedActors.Core;

/// <summary>The number of this release, from Directory.Build.props.</summary>
internal static class HostSoftware
{
    public static string Version { get; } =
        typeof(HostSoftware).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    public static string Name { get; } = $"fedactors {Version}";
}
