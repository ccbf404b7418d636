namespace FedActors.Core.Files;

/// <summary>
/// Writes files atomically: after a crash, a file is either complete or absent. A file must have only one writer at a time, as a
/// process's own state has. What a user takes away goes through <see cref="ResultFiles"/>.
/// </summary>
internal static class DurableFile
{
    private const int PauseMillisecondsMax = 1024, WindowsSharingViolation = unchecked((int)0x80070020);

    /// <summary>
    /// Writes a temporary file, flushes it, renames it to the target and flushes the directory. A failure leaves the target
    /// unchanged.
    /// </summary>
    /// <param name="path">The target path. The temporary file has the same path with <c>.tmp</c> appended.</param>
    /// <param name="mode">The permissions of a file that replaces none; see <see cref="StagedFile"/>.</param>
    /// <param name="isDurable">Whether the file must survive a power failure. If false, nothing is flushed.</param>
    public static void Replace(string path, Action<Stream> write, UnixFileMode? mode = null, bool isDurable = true, IDisk? disk = null)
    {
        disk ??= LocalDisk.Instance;
        using var file = new StagedFile(path, $"{path}.tmp", mode, disk);
        write(file.Content);
        file.Close(isDurable);
        file.Rename();
        if (isDurable)
        {
            disk.FlushDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        }
    }

    /// <summary>Writes a text file atomically but without flushing. Use this method for files that can be regenerated.</summary>
    public static void Write(string path, string text) => Replace(path, file => file.Write(Encoding.UTF8.GetBytes(text)), isDurable: false);

    /// <summary>Writes a text file atomically, so that it survives a power failure.</summary>
    public static void Replace(string path, string text, IDisk? disk = null) =>
        Replace(path, file => file.Write(Encoding.UTF8.GetBytes(text)), disk: disk);

    /// <summary>
    /// Creates a directory and its missing parents, and flushes each new entry. A power failure could otherwise lose the
    /// directory with all the flushed files in it.
    /// </summary>
    public static void CreateDirectory(string path, IDisk? disk = null)
    {
        var directory = new DirectoryInfo(path);
        if (directory.Exists)
        {
            return;
        }

        if (directory.Parent is not { } parent)
        {
            throw new DirectoryNotFoundException($"The drive {directory.FullName} does not exist.");
        }

        CreateDirectory(parent.FullName, disk);
        directory.Create();
        (disk ?? LocalDisk.Instance).FlushDirectory(parent.FullName);
    }

    /// <summary>
    /// Renames a file over another. Windows refuses that while a reader or a virus scanner has either file open
    /// (dotnet/runtime#79213), so the rename is retried there.
    /// </summary>
    public static void Move(string source, string target)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.Move(source, target, overwrite: true);
            return;
        }

#pragma warning disable RS0030 // The pause waits for another process, which virtual time cannot advance.
        RetryWhileOpen(() => File.Move(source, target, overwrite: true), Thread.Sleep);
#pragma warning restore RS0030
    }

    /// <summary>Repeats an operation for up to two seconds while it fails with a Windows error for an open file.</summary>
    public static void RetryWhileOpen(Action operation, Action<int> pause)
    {
        for (int milliseconds = 1; ; milliseconds *= 2)
        {
            try
            {
                operation();
                return;
            }
            catch (Exception error) when (milliseconds <= PauseMillisecondsMax
                && error is UnauthorizedAccessException or IOException { HResult: WindowsSharingViolation })
            {
                pause(milliseconds);
            }
        }
    }

    /// <summary>
    /// Opens a file that another process may replace. On Windows, <see cref="File.OpenRead"/> conflicts with a rename.
    /// </summary>
    public static FileStream OpenRead(string path) =>
        new(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete);

    /// <inheritdoc cref="OpenRead"/>
    public static byte[] ReadAllBytes(string path)
    {
        using FileStream file = OpenRead(path);
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        return bytes;
    }

    /// <inheritdoc cref="OpenRead"/>
    public static string ReadAllText(string path)
    {
        using var reader = new StreamReader(OpenRead(path));
        return reader.ReadToEnd();
    }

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
