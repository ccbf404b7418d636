using System.Security.Cryptography.X509Certificates;

namespace FedActors.Cli.Cluster;

/// <summary>
/// On Linux, the first certificate check parses all of the system's root certificates, which delays a short command.
/// A command that connects only to seed nodes trusts only its kit's roots, so it loads them only if it meets an ingress.
/// </summary>
internal static partial class SystemRoots
{
    /// <summary>Call it first in the process, because changing the environment is not thread-safe.</summary>
    public static void HideFrom(string[] arguments)
    {
        if (OperatingSystem.IsLinux() && arguments is
            ["start" or "pause" or "resume" or "stop" or "steer" or "status" or "runs" or "rounds" or "members" or "results", ..])
        {
            string file = Environment.GetEnvironmentVariable("SSL_CERT_FILE") ?? "/etc/ssl/cert.pem";
            string directories = Environment.GetEnvironmentVariable("SSL_CERT_DIR") ?? "/etc/ssl/certs";
            WebRoots.Substitute = new(() =>
                Read([file, .. directories.Split(':').Where(Directory.Exists).SelectMany(Directory.GetFiles)]));
            _ = SetEnvironment("SSL_CERT_FILE", "/dev/null", overwrite: 1);
            _ = SetEnvironment("SSL_CERT_DIR", "/dev/null", overwrite: 1);
        }
    }

    /// <summary>.NET reads the store's place once, so it cannot be shown again. Most roots are in several files.</summary>
    private static X509Certificate2Collection Read(string[] files)
    {
        X509Certificate2Collection roots = [];
        HashSet<string> seen = [];
        foreach (string file in files.Where(File.Exists))
        {
            try
            {
                for (ReadOnlySpan<char> rest = File.ReadAllText(file); PemEncoding.TryFind(rest, out PemFields found);
                    rest = rest[found.Location.End..])
                {
                    roots.ImportFromPem(seen.Add(rest[found.Base64Data].ToString()) ? rest[found.Location] : []);
                }
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
            {
                // OpenSSL skips such files too.
            }
        }

        return roots;
    }

    // OpenSSL does not see what Environment.SetEnvironmentVariable sets.
    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetEnvironment(string name, string value, int overwrite);
}
