using Microsoft.Win32.SafeHandles;

namespace FedActors.Core.Files;

/// <summary>Linux's struct statx, which has the same layout on every processor. .NET tells neither owners nor types.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal partial struct PathStatus
{
    private const int CurrentDirectory = -100, FollowLink = 0, KeepLink = 0x100, EmptyPath = 0x1000, WantsModeAndOwners = 0x1B;
    private const int TypeBits = 0xF000, RegularType = 0x8000, DirectoryType = 0x4000, PermissionBits = 0x1FF;

    [FieldOffset(20)]
    public uint User;

    [FieldOffset(24)]
    public uint Group;

    [FieldOffset(28)]
    public ushort Mode;

    public readonly bool IsFile => Type == RegularType;

    public readonly UnixFileMode Permissions => (UnixFileMode)(Mode & PermissionBits);

    private readonly int Type => Mode & TypeBits;

    /// <summary>Returns null on other systems, and for a path that cannot be examined.</summary>
    public static PathStatus? Find(string path, bool followsLink)
    {
        int links = followsLink ? FollowLink : KeepLink;
        return OperatingSystem.IsLinux() && Statx(CurrentDirectory, path, links, WantsModeAndOwners, out PathStatus found) == 0
            ? found
            : null;
    }

    /// <summary>Examines a file that the caller keeps open. Only for Linux.</summary>
    public static PathStatus? Find(SafeFileHandle file) =>
        Statx((int)file.DangerousGetHandle(), "", EmptyPath, WantsModeAndOwners, out PathStatus found) == 0 ? found : null;

    /// <summary>Whether the path names a device, a pipe, or an open descriptor such as <c>/dev/stdout</c>.</summary>
    public static bool IsStream(string path)
    {
        string full = Path.GetFullPath(path);
        return Path.GetDirectoryName(full) is "/dev" or "/dev/fd" or "/proc/self/fd"
            || full.StartsWith(@"\\.\", StringComparison.Ordinal)
            || Find(full, followsLink: true) is { Type: not (RegularType or DirectoryType) };
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int directory, string path, int flags, int fields, out PathStatus status);
}
