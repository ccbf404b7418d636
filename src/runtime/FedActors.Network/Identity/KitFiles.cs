namespace FedActors.Network.Identity;

/// <summary>The texts of the files that the authority puts into a kit. A missing file is null.</summary>
internal sealed record KitFiles(string? Lists, string? Roots, string? Key, string? Certificate, string? Renewals)
{
    public static readonly KitFiles None = new(null, null, null, null, null);

    /// <summary>The files in the order of installation. A running process keeps its key until the certificate matches.</summary>
    public IEnumerable<(string Name, string? Text)> InOrder =>
    [
        (TrustAnchors.RevocationsFile, Lists), (TrustAnchors.RootsFile, Roots), (Publication.FileName, Renewals),
        (SiteKit.KeyFile, Key), (SiteKit.CertificateFile, Certificate),
    ];

    public static KitFiles Read(string directory) => new(
        Read(directory, TrustAnchors.RevocationsFile), Read(directory, TrustAnchors.RootsFile), Read(directory, SiteKit.KeyFile),
        Read(directory, SiteKit.CertificateFile), Read(directory, Publication.FileName));

    public static string? Read(string directory, string name)
    {
        try
        {
            string path = Path.Combine(directory, name);
            return File.Exists(path) ? DurableFile.ReadAllText(path) : null;
        }
        catch (FileNotFoundException)
        {
            // The file is a link without a target, or is being replaced.
            return null;
        }
    }

    /// <summary>Serialises the changes of all processes that share a kit. Returns null if the kit is read-only.</summary>
    public static FileStream? Lock(string directory)
    {
        string path = Path.Combine(directory, "trust.lock");
        try
        {
            return FileOwner.Objection(directory) is null ? LockFile.Take(path, FileAccess.Read, TimeSpan.FromSeconds(2)) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException && !File.Exists(path))
        {
            return null;
        }
    }
}
