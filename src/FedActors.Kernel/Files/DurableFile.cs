namespace FedActors.Core.Files;

/// <summary>Puts whole files down so that after a crash they are there completely or not at all.</summary>
internal static class DurableFile
{
    /// <summary>Writes beside the place, flushes to the disk, moves into place, flushes the directory. What fails leaves the place as it was.</summary>
    /// <param name="path">The place; <c>.tmp</c> is appended for the file beside it.</param>
    /// <param name="mode">Who may read it; null leaves that to the process's own settings.</param>
    /// <param name="isDurable">Whether it must outlive a power cut; otherwise nothing is waited for.</param>
    public static void Replace(string path, Action<Stream> write, UnixFileMode? mode = null, bool isDurable = true, IDisk? disk = null)
    {
        disk ??= LocalDisk.Instance;
        string temporary = $"{path}.tmp";
        try
        {
            using (Stream file = disk.Create(temporary, mode))
            {
                write(file);
                if (isDurable)
                {
                    disk.Flush(file);
                }
            }

            File.Move(temporary, path, overwrite: true);
        }
        catch
        {
            // After a failed flush this also gives the file up: the next attempt writes another one.
            Discard(temporary);
            throw;
        }

        if (isDurable)
        {
            disk.FlushDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        }
    }

    /// <summary>Puts a text down that can be made again: whole, but not waited for.</summary>
    public static void Write(string path, string text) => Replace(path, file => file.Write(Encoding.UTF8.GetBytes(text)), isDurable: false);

    /// <summary>Deletes a file that is not needed, if the disk lets it; one that stays is cleared when its directory is opened the next time.</summary>
    public static bool Discard(string path)
    {
        try
        {
            File.Delete(path);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}

/// <summary>Tells a disk without room, which somebody will free, from one that fails.</summary>
internal static class DiskRoom
{
    private const int NoSpace = 28, ReadOnly = 30, QuotaLinux = 122, QuotaApple = 69;
    private const int WindowsDiskFull = 112, WindowsHandleDiskFull = 39, WindowsQuota = 1295, WindowsWriteProtect = 19;

    /// <summary>Whether the disk, or what this user may have of it, is used up.</summary>
    public static bool IsUsedUp(IOException error) => OperatingSystem.IsWindows()
        ? (error.HResult & 0xFFFF) is WindowsDiskFull or WindowsHandleDiskFull or WindowsQuota
        : IsUsedUp(error.HResult);

    /// <summary>Whether that error of a Unix system says so: ENOSPC or EDQUOT.</summary>
    public static bool IsUsedUp(int systemError) => systemError is NoSpace || systemError == (OperatingSystem.IsMacOS() ? QuotaApple : QuotaLinux);

    public static bool IsReadOnly(IOException error) => (error.HResult & 0xFFFF) == (OperatingSystem.IsWindows() ? WindowsWriteProtect : ReadOnly);
}
