using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace FedActors.Core.Files;

/// <summary>Who may use a file on Linux. The file that replaces it gets the same access, or does not replace it.</summary>
[SupportedOSPlatform("linux")]
internal sealed partial class ReplacedAccess
{
    private const int NoSuchAttribute = 61, NotSupported = 95, AttributeBytesMax = 1 << 16;
    private const uint Unchanged = uint.MaxValue;
    private const UnixFileMode GroupShares = UnixFileMode.GroupRead | UnixFileMode.GroupWrite;
    private const UnixFileMode Others = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;
    private const string PosixList = "system.posix_acl_access", NfsList = "system.nfs4_acl";

    private readonly string _path;
    private readonly PathStatus _old;
    private readonly byte[]? _posixList, _nfsList;

    private ReplacedAccess(string path, PathStatus old) =>
        (_path, _old, _posixList, _nfsList) = (path, old, ReadList(path, PosixList), ReadList(path, NfsList));

    /// <summary>Returns null if no file is replaced, or if its access must not pass to a secret.</summary>
    /// <param name="isSecret">Whether the new file holds a key, which neither everybody nor a stranger may get.</param>
    public static ReplacedAccess? Find(string path, bool isSecret)
    {
        if (PathStatus.Find(path, followsLink: true) is not { IsFile: true } old)
        {
            return null;
        }

        bool isExposed = (old.Permissions & Others) != 0 || old.User != GetUser();
        return isSecret && isExposed ? null : new ReplacedAccess(path, old);
    }

    /// <summary>Whether the same people can use a file that has another owner or group, but the same permissions.</summary>
    public static bool IsEquivalent(UnixFileMode mode, bool hasList, bool keepsOwner, bool keepsGroup)
    {
        // With an access list, the group's bits are only an upper limit.
        bool groupIsIrrelevant = !hasList && (((int)mode >> 3) & 7) == (int)(mode & Others);
        bool isSharedWithGroup = !hasList && keepsGroup && mode.HasFlag(GroupShares);
        bool ownerCanRead = keepsOwner || isSharedWithGroup || mode.HasFlag(UnixFileMode.OtherRead);
        return ownerCanRead && (keepsGroup || groupIsIrrelevant);
    }

    /// <exception cref="IOException">Other people could use the new file than the old one.</exception>
    public void GiveTo(FileStream content)
    {
        SafeFileHandle file = content.SafeFileHandle;

        // Only root can give a file away. The result counts, because some file systems refuse or ignore these calls.
        if (ChangeOwner(file, _old.User, _old.Group) != 0)
        {
            _ = ChangeOwner(file, Unchanged, _old.Group);
        }

        // The new file may have inherited a list from its folder.
        bool hasLists = _posixList is null
            ? RemoveAttribute(file, PosixList) == 0 || IsAbsent() : WriteList(file, PosixList, _posixList);
        _ = ChangeMode(file, (int)_old.Permissions);
        hasLists &= _nfsList is null || WriteList(file, NfsList, _nfsList);
        bool isKept = hasLists && PathStatus.Find(file) is { } now && now.Permissions == _old.Permissions
            && IsEquivalent(now.Permissions, _posixList is not null, now.User == _old.User, now.Group == _old.Group);
        if (!isKept)
        {
            throw Refuse(_path);
        }
    }

    private static IOException Refuse(string path) => new($"{path} is not replaced, because this user cannot give a new file "
        + "its owner, group and permissions. Run the command as the file's owner, or remove the file first.");

    private static byte[]? ReadList(string path, string name)
    {
        if (GetAttribute(path, name, null, 0) < 0)
        {
            return IsAbsent() ? null : throw Refuse(path);
        }

        var list = new byte[AttributeBytesMax];
        int length = (int)GetAttribute(path, name, list, list.Length);
        return length >= 0 ? list[..length] : throw Refuse(path);
    }

    private static bool WriteList(SafeFileHandle file, string name, byte[] list) =>
        SetAttribute(file, name, list, list.Length, flags: 0) == 0;

    private static bool IsAbsent() => Marshal.GetLastPInvokeError() is NoSuchAttribute or NotSupported;

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint GetUser();

    [LibraryImport("libc", EntryPoint = "fchown")]
    private static partial int ChangeOwner(SafeFileHandle file, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "fchmod")]
    private static partial int ChangeMode(SafeFileHandle file, int mode);

    [LibraryImport("libc", EntryPoint = "getxattr", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint GetAttribute(string path, string name, [Out] byte[]? value, nint size);

    [LibraryImport("libc", EntryPoint = "fsetxattr", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetAttribute(SafeFileHandle file, string name, [In] byte[] value, nint size, int flags);

    [LibraryImport("libc", EntryPoint = "fremovexattr", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RemoveAttribute(SafeFileHandle file, string name);
}
