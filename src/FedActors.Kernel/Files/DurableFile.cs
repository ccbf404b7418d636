namespace FedActors.Core.Files;

/// <summary>Writes files atomically: after a crash, a file is either complete or absent.</summary>
internal static class DurableFile
{
    /// <summary>
    /// Writes a temporary file, flushes it, renames it to the target and flushes the directory. A failure leaves the target
    /// unchanged.
    /// </summary>
    /// <param name="path">The target path. The temporary file has the same path with <c>.tmp</c> appended.</param>
    /// <param name="mode">The file permissions; null uses the process's defaults.</param>
    /// <param name="isDurable">Whether the file must survive a power failure. If false, nothing is flushed.</param>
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
            // Delete the temporary file after any failure, including a failed flush. The next attempt writes a new file.
            Discard(temporary);
            throw;
        }

        if (isDurable)
        {
            disk.FlushDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        }
    }

    /// <summary>Writes a text file atomically but without flushing. Use this method for files that can be regenerated.</summary>
    public static void Write(string path, string text) => Replace(path, file => file.Write(Encoding.UTF8.GetBytes(text)), isDurable: false);

    /// <summary>
    /// Tries to delete an unneeded file. If deletion fails, the file is removed the next time its directory is opened.
    /// </summary>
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

/// <summary>Distinguishes errors caused by a full disk, which an operator can fix, from other disk failures.</summary>
internal static class DiskRoom
{
    private const int NoSpace = 28, ReadOnly = 30, QuotaLinux = 122, QuotaApple = 69;
    private const int WindowsDiskFull = 112, WindowsHandleDiskFull = 39, WindowsQuota = 1295, WindowsWriteProtect = 19;

    /// <summary>Whether the error means that the disk is full or the user's quota is exhausted.</summary>
    public static bool IsUsedUp(IOException error) => OperatingSystem.IsWindows()
        ? (error.HResult & 0xFFFF) is WindowsDiskFull or WindowsHandleDiskFull or WindowsQuota
        : IsUsedUp(error.HResult);

    /// <summary>Whether the Unix error code is ENOSPC or EDQUOT.</summary>
    public static bool IsUsedUp(int systemError) => systemError is NoSpace || systemError == (OperatingSystem.IsMacOS() ? QuotaApple : QuotaLinux);

    public static bool IsReadOnly(IOException error) => (error.HResult & 0xFFFF) == (OperatingSystem.IsWindows() ? WindowsWriteProtect : ReadOnly);
}
