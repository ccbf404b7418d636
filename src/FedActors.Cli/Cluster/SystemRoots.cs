namespace FedActors.Cli.Cluster;

/// <summary>
/// On Linux, the first certificate check parses all of the system's root certificates, which delays a short command.
/// A command that connects only to seed nodes trusts only its kit's roots, so it need not load them.
/// </summary>
internal static partial class SystemRoots
{
    /// <summary>Call it first in the process, because changing the environment is not thread-safe.</summary>
    public static void HideFrom(string[] arguments)
    {
        if (OperatingSystem.IsLinux() && arguments is
            ["start" or "pause" or "resume" or "stop" or "steer" or "status" or "runs" or "rounds" or "members" or "results", ..])
        {
            _ = SetEnvironment("SSL_CERT_FILE", "/dev/null", overwrite: 1);
            _ = SetEnvironment("SSL_CERT_DIR", "/dev/null", overwrite: 1);
        }
    }

    // OpenSSL does not see what Environment.SetEnvironmentVariable sets.
    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetEnvironment(string name, string value, int overwrite);
}
