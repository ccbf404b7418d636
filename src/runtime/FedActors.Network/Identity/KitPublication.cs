using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>The renewals that a kit carries. The file is read at the first use and after each change. Not thread-safe.</summary>
/// <param name="warn">Receives the reason why the file cannot be used.</param>
internal sealed class KitPublication(SiteKit kit, Action<string> warn)
{
    private (long Length, DateTime Written)? _stamp;
    private Publication? _content;

    /// <summary>Returns the same instance until the file changes, or null if the file is missing or damaged.</summary>
    public Publication? Read()
    {
        try
        {
            // Follow links, whose own time never changes. Kubernetes mounts secrets as links.
            var file = new FileInfo(Path.Combine(kit.Directory, Publication.FileName));
            file = file.LinkTarget is null ? file : (FileInfo)file.ResolveLinkTarget(returnFinalTarget: true)!;
            (long, DateTime)? stamp = file.Exists ? (file.Length, file.LastWriteTimeUtc) : null;
            if (stamp != _stamp)
            {
                (_content, _stamp) = (Publication.ReadFrom(kit.Directory), stamp);
            }

            return _content;
        }
        catch (Exception error) when (error is MalformedInputException or IOException or UnauthorizedAccessException)
        {
            warn($"The renewals in the kit cannot be read: {error.Message}");
            return null;
        }
    }

    /// <summary>Returns the renewals for the kit's key, unless their root has been retired since.</summary>
    public Renewal[] Own()
    {
        Renewal[] all = Read()?.Renewals.GetValueOrDefault(KeyDigest.Of(kit.Certificate)) ?? [];
        using X509Certificate2? last = all.LastOrDefault()?.Open();
        return kit.Anchors.Roots.Any(root => root.Subject == last?.Issuer) ? all : [];
    }
}
