namespace FedActors.Network.Identity;

/// <summary>
/// Writes the files of the certificate authority and of kits atomically. Secret files are readable only by their owner.
/// </summary>
internal static class SecretFile
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode Readable = Owner | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode OthersMay = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    /// <summary>Writes a secret file that is never readable by other users, even briefly.</summary>
    public static void WriteSecret(string path, string text, bool isDurable = true) => Write(path, text, Owner, isDurable);

    public static void WritePublic(string path, string text, bool isDurable = false) => Write(path, text, Readable, isDurable);

    /// <summary>Like <see cref="WriteSecret"/>, for one of several files that belong together.</summary>
    public static void AddSecret(ResultFiles files, string path, string text) => files.Add(RequireOwnFolder(path), text, Owner);

    public static void AddPublic(ResultFiles files, string path, string text) =>
        files.Add(RequireOwnFolder(path), text, Readable);

    /// <summary>Creates a folder if necessary, and closes it to other users.</summary>
    public static void CreatePrivateFolder(string path)
    {
        Directory.CreateDirectory(path);
        if (OperatingSystem.IsWindows())
        {
            WindowsAccess.RestrictFolder(path);
            return;
        }

        File.SetUnixFileMode(path, Owner | UnixFileMode.UserExecute);
    }

    /// <summary>Returns a warning if other users can access a secret file; otherwise null.</summary>
    public static string? Exposure(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        if (OperatingSystem.IsWindows())
        {
            return !WindowsAccess.IsOpenToAllUsers(path) ? null
                : $"{path} contains a secret, but other users on this machine can read or change it. Run: "
                    + $"icacls \"{path}\" /inheritance:r /grant:r \"{Environment.UserDomainName}\\{Environment.UserName}:F\"";
        }

        UnixFileMode mode = File.GetUnixFileMode(path);
        return (mode & OthersMay) == 0 ? null
            : $"{path} contains a secret, but other users on this machine can read or change it (mode "
                + $"{Convert.ToString((int)mode, 8)}). Run: chmod 600 {path}";
    }

    private static void Write(string path, string text, UnixFileMode mode, bool isDurable) =>
        DurableFile.Replace(RequireOwnFolder(path), file => file.Write(Encoding.UTF8.GetBytes(text)), mode, isDurable);

    /// <summary>For root, another user's kit is read-only. Commands such as status still work with it.</summary>
    private static string RequireOwnFolder(string path) =>
        FileOwner.Objection(Path.GetDirectoryName(Path.GetFullPath(path))!) is { } objection
            ? throw new UnauthorizedAccessException(objection)
            : path;
}
