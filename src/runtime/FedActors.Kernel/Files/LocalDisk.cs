using Microsoft.Win32.SafeHandles;

namespace FedActors.Core.Files;

internal sealed partial class LocalDisk : IDisk
{
    private const uint BeginToWrite = 2;
    private const int BadDescriptor = 9, NoAccess = 13, InvalidArgument = 22, NotSupported = 95;

    private LocalDisk()
    {
    }

    public static LocalDisk Instance { get; } = new();

    public Stream Create(string path, UnixFileMode? mode)
    {
        if (OperatingSystem.IsWindows() && mode?.HasFlag(UnixFileMode.OtherRead) == false)
        {
            File.Delete(path);
            return WindowsAccess.CreatePrivateFile(path);
        }

        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, Share = FileShare.None, BufferSize = 0 };
        if (mode is not null && !OperatingSystem.IsWindows())
        {
            // Delete any existing file first, because overwriting it would keep its old permissions.
            File.Delete(path);
            (options.Mode, options.UnixCreateMode) = (FileMode.CreateNew, mode);
        }

        return new FileStream(path, options);
    }

    public Stream Continue(string path)
    {
        var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, bufferSize: 0);
        file.Seek(0, SeekOrigin.End);
        return file;
    }

    public void Rename(string source, string target) => DurableFile.Move(source, target);

    public void Flush(Stream file) => ((FileStream)file).Flush(flushToDisk: true);

    /// <summary>
    /// Asks the operating system to start writing a range of a file to disk, so that the final flush of a large file has little
    /// left to write. This is only a hint: any error is reported by the flush.
    /// </summary>
    public static void Begin(Stream file, long from, long count)
    {
        if (OperatingSystem.IsLinux() && file is FileStream real)
        {
            _ = SyncFileRange(real.SafeFileHandle, from, count, BeginToWrite);
        }
    }

    /// <remarks>
    /// Does nothing on Windows, where a directory cannot be flushed and the file system journals directory entries.
    /// </remarks>
    public void FlushDirectory(string directory)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        int descriptor = Open(directory, 0);
        if (descriptor < 0)
        {
            int cause = Marshal.GetLastPInvokeError();
            throw new IOException($"Could not open the directory {directory} for flushing: "
                + $"{Marshal.GetPInvokeErrorMessage(cause)}.", cause);
        }

        int result = Fsync(descriptor);
        int error = Marshal.GetLastPInvokeError();
        Close(descriptor);
        if (result != 0)
        {
            throw new IOException($"Could not flush the directory {directory} to disk: "
                + $"{Marshal.GetPInvokeErrorMessage(error)}.", error);
        }
    }

    /// <summary>Whether <see cref="FlushDirectory"/> failed as it always does on some shares and in write-only folders.</summary>
    public static bool CannotFlushDirectories(IOException error) =>
        error.HResult is BadDescriptor or NoAccess or InvalidArgument or NotSupported;

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Fsync(int descriptor);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);

    [LibraryImport("libc", EntryPoint = "sync_file_range")]
    private static partial int SyncFileRange(SafeFileHandle file, long offset, long count, uint flags);
}
