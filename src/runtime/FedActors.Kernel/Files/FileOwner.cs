namespace FedActors.Core.Files;

/// <summary>
/// Keeps root from writing to another user's kit, state, store or authority. The owner could not use the files that root
/// creates there, and root would follow the owner's links and run the owner's scripts.
/// </summary>
internal static partial class FileOwner
{
    /// <param name="otherwise">A second fix for the message; null to suggest that root takes the files over.</param>
    /// <exception cref="MalformedInputException">There is an <see cref="Objection"/>.</exception>
    public static void RequireNotForeign(string path, string? otherwise = null)
    {
        if (Objection(path) is { } objection)
        {
            throw new MalformedInputException(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)),
                $"{objection} {otherwise ?? "If only root is meant to use these files, make root their owner with `chown -R`."}");
        }
    }

    /// <summary>Checks a process's state directory. Before the first start, only the kit shows whose that will be.</summary>
    /// <inheritdoc cref="RequireNotForeign"/>
    public static void RequireOwnState(string state, string kit) => RequireNotForeign(Path.Exists(state) ? state : kit);

    /// <summary>
    /// Returns whom to run as if this process runs as root on Linux, and the path exists and belongs to another user; otherwise
    /// null. For a link, both the link and its target count.
    /// </summary>
    public static string? Objection(string path)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
        {
            return null;
        }

        // With a trailing separator, the system would follow the link in either case.
        string full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        foreach (bool followsLink in (ReadOnlySpan<bool>)[true, false])
        {
            // The caller's own access reports a path that cannot be examined.
            if (PathStatus.Find(full, followsLink) is { User: not 0 } status)
            {
                string? name = NameOf(status.User);
                (string owner, string argument) = (name ?? $"{status.User}", name ?? $"'#{status.User}'");
                return $"this belongs to the user {owner}, who could not use the files that root would create. Run the command "
                    + $"as that user, with `sudo -u {argument}`.";
            }
        }

        return null;
    }

    // The name is the first field of struct passwd.
    private static string? NameOf(uint user) =>
        GetPasswordEntry(user) is not 0 and var entry ? Marshal.PtrToStringUTF8(Marshal.ReadIntPtr(entry)) : null;

    [LibraryImport("libc", EntryPoint = "getpwuid")]
    private static partial nint GetPasswordEntry(uint user);
}
