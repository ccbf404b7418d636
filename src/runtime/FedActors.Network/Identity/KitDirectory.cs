using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>Writes kits: the directories that an operator hands to sites.</summary>
internal static class KitDirectory
{
    public const string ReadmeFile = "README.txt";
    public const string RunFile = "run.conf";

    /// <summary>What to tell someone whose kit is missing.</summary>
    public const string HowToCreate = "If you have no kit yet, `fedactors init --to trial anna ben carla` creates all kits of a "
        + "cluster on this machine in trial/kits, and `fedactors up trial` starts it.";

    /// <summary>What to tell someone whose node has no kit, although the federation may exist.</summary>
    public const string HowToCreateNode = HowToCreate + " For a further site, `fedactors local trial add NAME` creates the kit "
        + "while `up` runs, and `fedactors invite NAME` does so on several machines.";

    /// <summary>Every person's kit has the same settings, so commands need not know the role.</summary>
    public static string ConfigurationFile(PeerRole role) =>
        PeerUrn.IsPerson(role) ? "operator.conf" : $"{PeerUrn.Word(role)}.conf";

    /// <summary>
    /// Checks that a new kit can be written to the directory. The directory must be new, empty, or the one in which the site
    /// created its signing request.
    /// </summary>
    /// <exception cref="ArgumentException">The directory contains unrelated files.</exception>
    public static void RequireFree(string directory)
    {
        RequireNotForeign(directory);
        if (File.Exists(directory))
        {
            throw new ArgumentException($"--to is {directory}, which is a file; specify a directory.");
        }

        if (Directory.Exists(directory)
            && Directory.EnumerateFileSystemEntries(directory).Where(entry => !ResultFiles.IsTemporary(entry))
                .Select(entry => Path.GetFileName(entry))
                .FirstOrDefault(name => name is not (SiteKit.KeyFile or SigningRequest.FileName)) is { } other)
        {
            throw new ArgumentException($"--to is {directory}, which already contains {other}. Specify a new or empty "
                + "directory; `fedactors provision renew` renews a kit in place.");
        }
    }

    /// <summary>
    /// Checks, before a certificate is issued, that a kit for this signing request can be written to the directory. Any key
    /// already there must match the request.
    /// </summary>
    /// <param name="signingRequest">The PEM signing request; null if the key will be generated with the kit.</param>
    /// <exception cref="ArgumentException">The directory contains unrelated files.</exception>
    /// <exception cref="MalformedInputException">
    /// The directory contains a key that does not match the signing request, or the request is damaged.
    /// </exception>
    public static void RequireRoom(string directory, string? signingRequest)
    {
        RequireFree(directory);
        string path = Path.Combine(directory, SiteKit.KeyFile);
        if (!File.Exists(path))
        {
            return;
        }

        if (signingRequest is null)
        {
            throw new ArgumentException($"--to is {directory}, which contains a key from `fedactors provision request`. Pass "
                + $"--csr {Path.Combine(directory, SigningRequest.FileName)}, or specify a new directory.");
        }

        if (!PrivateKeys.IsKeyOf(File.ReadAllText(path), SigningRequest.Read(signingRequest)))
        {
            throw new MalformedInputException(path, "this key does not match the signing request. Write the kit to the "
                + "directory in which `fedactors provision request` created the request, or to a new directory.");
        }
    }

    public static void Create(string directory, IssuedKit kit, KitSettings settings)
    {
        RequireFree(directory);
        using var files = new ResultFiles();
        if (!Directory.Exists(directory))
        {
            files.CreateFolder(directory);
            SecretFile.CreatePrivateFolder(directory);
        }

        string configuration = KitTexts.Configuration(kit, settings, AddRun(files, directory, settings));
        SecretFile.AddPublic(files, Path.Combine(directory, ConfigurationFile(kit.Entry.Role)), configuration);
        AddIdentity(files, directory, kit);
        files.Commit();
    }

    /// <summary>
    /// Renews a kit in place, or writes the changed files to a new directory that can be copied over the site's kit.
    /// </summary>
    /// <exception cref="ArgumentException">The directory contains another member's kit.</exception>
    public static void Renew(string directory, IssuedKit kit)
    {
        RequireKitOf(directory, kit.Federation, kit.Entry);
        using var files = new ResultFiles();
        files.CreateFolder(directory);
        AddIdentity(files, directory, kit);
        files.Commit();
    }

    /// <summary>Checks that a directory contains either no kit or the given member's kit.</summary>
    /// <exception cref="ArgumentException">The directory contains another member's kit.</exception>
    public static void RequireKitOf(string directory, string federation, IssuedCertificate entry)
    {
        RequireNotForeign(directory);
        string path = Path.Combine(directory, SiteKit.CertificateFile);
        if (!File.Exists(path))
        {
            RequireFree(directory);
            return;
        }

        PeerIdentity? present = ReadIdentity(path);
        if (present is null || present.Federation != federation || present.Role != entry.Role || present.Name != entry.Name)
        {
            throw new ArgumentException($"--to is {directory}, but the {SiteKit.CertificateFile} in that directory is "
                + $"{(present is null ? "not a FedActors certificate" : $"that of {present} in '{present.Federation}'")}; "
                + $"expected the kit of {PeerUrn.Word(entry.Role)} {entry.Name} in '{federation}'.");
        }
    }

    private static void RequireNotForeign(string directory) => Array.ForEach(
        [directory, Path.Combine(directory, SiteKit.KeyFile)],
        path => FileOwner.RequireNotForeign(path, "Or specify a new directory, and copy its files into the kit as that user."));

    /// <summary>Returns the run file's path relative to the kit, because the kit will be moved to another machine.</summary>
    private static string? AddRun(ResultFiles files, string directory, KitSettings settings)
    {
        if (settings.RunFile is not { } file)
        {
            return null;
        }

        if (settings.CopiesRun)
        {
            SecretFile.AddPublic(files, Path.Combine(directory, RunFile), File.ReadAllText(file));
            return RunFile;
        }

        return Path.GetRelativePath(Path.GetFullPath(directory), Path.GetFullPath(file)).Replace('\\', '/');
    }

    private static PeerIdentity? ReadIdentity(string path)
    {
        try
        {
            using X509Certificate2 certificate = X509CertificateLoader.LoadCertificateFromFile(path);
            return PeerIdentity.Read(certificate);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static Dictionary<string, Renewal[]> EarlierRenewals(string directory)
    {
        try
        {
            return Publication.ReadFrom(directory)?.Renewals ?? [];
        }
        catch (MalformedInputException)
        {
            // Renewing the kit is the fix for a damaged file.
            return [];
        }
    }

    private static void AddIdentity(ResultFiles files, string directory, IssuedKit kit)
    {
        SecretFile.AddPublic(files, Path.Combine(directory, ReadmeFile), KitTexts.Readme(kit));
        SecretFile.AddPublic(files, Path.Combine(directory, TrustAnchors.RootsFile), kit.Roots);
        SecretFile.AddPublic(files, Path.Combine(directory, TrustAnchors.RevocationsFile), kit.Revocations);

        if (kit.Carried is { } carried)
        {
            // The seed node of `fedactors init` carries the renewals of all members.
            (carried with { Renewals = carried.Renewals.UnionBy(EarlierRenewals(directory), pair => pair.Key).ToDictionary() })
                .AddTo(files, directory);
        }

        if (kit.Key is not null)
        {
            SecretFile.AddSecret(files, Path.Combine(directory, SiteKit.KeyFile), kit.Key);
        }

        // Write the certificate last. A process that watches the kit keeps using the old files until the certificate changes.
        SecretFile.AddPublic(files, Path.Combine(directory, SiteKit.CertificateFile), kit.Certificate);
    }
}
