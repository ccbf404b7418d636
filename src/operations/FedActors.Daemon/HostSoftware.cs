namespace FedActors.Daemon;

internal static class HostSoftware
{
    public static string Version { get; } = $"{typeof(HostSoftware).Assembly.GetName().Version?.ToString(3)}";

    public static string Name { get; } = $"fedactors {Version}";
}
