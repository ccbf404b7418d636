namespace FedActors.Core.Files;

/// <summary>The next content of a file, under a temporary name. Disposal deletes it, unless it has been renamed.</summary>
internal sealed class StagedFile : IDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly IDisk _disk;
    private bool _isRenamed;

    /// <param name="mode">
    /// The permissions of a new file; null uses the process's defaults. A file that replaces another gets that file's access,
    /// unless it is private and the other is open to everybody.
    /// </param>
    /// <exception cref="IOException">The file cannot be created, or cannot get the access of the old one.</exception>
    public StagedFile(string path, string temporary, UnixFileMode? mode, IDisk disk)
    {
        (Path, Temporary, _disk) = (path, temporary, disk);
        Action<FileStream>? keepAccess = FindAccess(path, isSecret: mode?.HasFlag(UnixFileMode.OtherRead) == false);

        // Nobody else may open the file before it has its access.
        Content = disk.Create(temporary, keepAccess is null ? mode : Private);
        try
        {
            if (Content is FileStream file)
            {
                keepAccess?.Invoke(file);
            }
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public string Path { get; }

    public string Temporary { get; }

    /// <summary>Unbuffered.</summary>
    public Stream Content { get; }

    /// <summary>Ends the writing. After a failed flush, the content is unknown and must not be renamed.</summary>
    public void Close(bool isDurable = true)
    {
        if (isDurable)
        {
            _disk.Flush(Content);
        }

        Content.Dispose();
    }

    public void Rename()
    {
        _disk.Rename(Temporary, Path);
        _isRenamed = true;
    }

    public void Dispose()
    {
        Content.Dispose();
        if (!_isRenamed)
        {
            DurableFile.Discard(Temporary);
        }
    }

    /// <summary>Returns the step that gives a file the access of the one at this path; null if there is none.</summary>
    private static Action<FileStream>? FindAccess(string path, bool isSecret)
    {
        if (OperatingSystem.IsLinux())
        {
            return ReplacedAccess.Find(path, isSecret) is { } access ? access.GiveTo : null;
        }

        if (!File.Exists(path) || PathStatus.IsStream(path))
        {
            return null;
        }

        if (OperatingSystem.IsWindows())
        {
            return isSecret && WindowsAccess.IsOpenToAllUsers(path) ? null : WindowsAccess.PrepareCopy(path);
        }

        UnixFileMode old = File.GetUnixFileMode(path);
        if (isSecret && old.HasFlag(UnixFileMode.OtherRead))
        {
            return null;
        }

#pragma warning disable CA1416 // Windows has returned above.
        return file => File.SetUnixFileMode(file.SafeFileHandle, old);
#pragma warning restore CA1416
    }
}
