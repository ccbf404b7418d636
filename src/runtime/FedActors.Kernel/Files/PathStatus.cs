using Microsoft.Win32.SafeHandles;

namespace FedActors.Core.Files;

/// <summary>Linux's struct statx, which has the same layout on every processor. .NET tells neither owners nor types.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal partial struct PathStatus
{
    private const int CurrentDirectory = -100, FollowLink = 0, KeepLink = 0x100, WantsModeAndOwners = 0x1B;
    private const int TypeBits = 0xF000, RegularType = 0x8000, DirectoryType = 0x4000, PermissionBits = 0x1FF;

    [FieldOffset(20)]
    public uint User;

    [FieldOffset(24)]
    public uint Group;

    [FieldOffset(28)]
    public ushort Mode;

    private readonly int Type => Mode & TypeBits;

    /// <summary>Returns null on other systems, and for a path that cannot be examined.</summary>
    public static PathStatus? Find(string path, bool followsLink)
    {
        int links = followsLink ? FollowLink : KeepLink;
        return OperatingSystem.IsLinux() && Statx(CurrentDirectory, path, links, WantsModeAndOwners, out PathStatus found) == 0
            ? found
            : null;
    }

    /// <summary>Whether the path names a device, a pipe, or an open descriptor such as <c>/dev/stdout</c>.</summary>
    public static bool IsStream(string path)
    {
        string full = Path.GetFullPath(path);
        return Path.GetDirectoryName(full) is "/dev" or "/dev/fd" or "/proc/self/fd"
            || full.StartsWith(@"\\.\", StringComparison.Ordinal)
            || Find(full, followsLink: true) is { Type: not (RegularType or DirectoryType) };
    }

    /// <summary>Gives a new file the owners and permissions of the one that it will replace, if this process may.</summary>
    public static void CopyAccess(string replaced, SafeFileHandle file)
    {
        // Under another owner, the same permissions could lock out the program that reads the file.
        if (OperatingSystem.IsLinux() && Find(replaced, followsLink: false) is { Type: RegularType } old
            && ChangeOwner(file, old.User, old.Group) == 0)
        {
            // A file system without permissions refuses this, and has none to lose.
            _ = ChangeMode(file, old.Mode & PermissionBits);
        }
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int directory, string path, int flags, int fields, out PathStatus status);

    [LibraryImport("libc", EntryPoint = "fchown")]
    private static partial int ChangeOwner(SafeFileHandle file, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "fchmod")]
    private static partial int ChangeMode(SafeFileHandle file, int mode);
}
