using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace FedActors.Core.Files;

/// <summary>
/// Writes the files of one model, result, report or kit. Each is built beside its destination and flushed, and only
/// <see cref="Commit"/> changes a destination. Several processes may write to the same place. See decision 94.
/// </summary>
internal sealed partial class ResultFiles : IDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    // Guards the creation, renaming and removal of files, but not their writing.
    private static readonly Lock Gate = new();
    private static readonly HashSet<ResultFiles> Unfinished = [];
    private static readonly TimeSpan GateWaitMax = TimeSpan.FromSeconds(5);

    private readonly List<StagedFile> _staged = [];
    private readonly List<FileStream> _claims = [];
    private readonly List<string> _outdated = [], _newFolders = [], _newFiles = [];

    /// <summary>A test replaces the disk, in a process of its own, to fail each step of a command.</summary>
    public static IDisk Disk { get; set; } = LocalDisk.Instance;

    /// <summary>
    /// Ends the process while other threads may be writing results. Each result is then either whole or absent, unless the disk
    /// has stopped answering.
    /// </summary>
    [DoesNotReturn]
    public static void ExitProcess(int code)
    {
        // The lock is never released, so that no writer goes on.
        if (Gate.TryEnter(GateWaitMax))
        {
            Unfinished.ToList().ForEach(files => files.RemoveUncommitted());
        }

        Environment.Exit(code);
    }

    /// <summary>Writes a result that is a single file.</summary>
    public static void Write(string path, Action<Stream> write)
    {
        using var files = new ResultFiles();
        files.Add(path, write);
        files.Commit();
    }

    /// <inheritdoc cref="Write(string, Action{Stream})"/>
    public static void Write(string path, byte[] bytes) => Write(path, file => file.Write(bytes));

    /// <inheritdoc cref="Write(string, Action{Stream})"/>
    public static void Write(string path, string text) => Write(path, Encoding.UTF8.GetBytes(text));

    /// <summary>Adds text to the end of a kit's file, which a process may be reading.</summary>
    public static void Append(string path, string text)
    {
        using var files = new ResultFiles();
        files.AddLonger(path, text);
        files.Commit();
    }

    /// <summary>Writes a result that is a copy of a file.</summary>
    public static void Copy(string source, string path) => Write(path, file =>
    {
        using FileStream original = DurableFile.OpenRead(source);
        original.CopyTo(file);
    });

    /// <summary>Whether another writer is building this file, or was killed while it did.</summary>
    public static bool IsTemporary(string path) => TemporaryEnding().IsMatch(path);

    /// <summary>Returns the file that a symbolic link leads to. Writing to the link's own path would replace the link.</summary>
    public static string FollowLink(string path) => new FileInfo(path).LinkTarget is null || PathStatus.IsStream(path)
        ? path
        : File.ResolveLinkTarget(Path.GetFullPath(path), returnFinalTarget: true)!.FullName;

    /// <summary>Creates a folder and its missing parents. Without a commit, they are removed again if they are empty.</summary>
    public void CreateFolder(string path)
    {
        var folder = new DirectoryInfo(Path.TrimEndingDirectorySeparator(path));
        if (folder.Exists)
        {
            return;
        }

        if (folder.Parent is { } parent)
        {
            CreateFolder(parent.FullName);
        }

        using Lock.Scope turn = Gate.EnterScope();
        Unfinished.Add(this);
        folder.Create();
        _newFolders.Add(folder.FullName);
    }

    /// <summary>Builds a file. Files are renamed in the order in which they were added, so add the decisive one last.</summary>
    /// <param name="mode">The permissions of a file that replaces none; see <see cref="StagedFile"/>.</param>
    /// <returns>The path at which the content can be read until the commit.</returns>
    public string Add(string path, Action<Stream> write, UnixFileMode? mode = null)
    {
        path = Path.GetFullPath(path);
        bool isStream = PathStatus.IsStream(path);
        string stem = isStream ? Path.Combine(Path.GetTempPath(), "fedactors-output") : path;
        DiscardAbandoned(stem);
        string temporary = $"{stem}.new-{Path.GetRandomFileName().Remove(8, 1)}.tmp";
        StagedFile file = Stage(path, temporary, isStream ? Private : mode);
        write(file.Content);
        file.Close();

        // An open handle tells other writers that the file is not abandoned.
        using Lock.Scope turn = Gate.EnterScope();
        _claims.Add(DurableFile.OpenRead(temporary));
        return temporary;
    }

    /// <inheritdoc cref="Add(string, Action{Stream}, UnixFileMode?)"/>
    public string Add(string path, byte[] bytes, UnixFileMode? mode = null) => Add(path, file => file.Write(bytes), mode);

    /// <inheritdoc cref="Add(string, Action{Stream}, UnixFileMode?)"/>
    public string Add(string path, string text, UnixFileMode? mode = null) => Add(path, Encoding.UTF8.GetBytes(text), mode);

    /// <summary>Builds an existing file again, with text at its end. A symbolic link stays.</summary>
    public void AddLonger(string path, string text) =>
        Add(FollowLink(path), [.. File.ReadAllBytes(path), .. Encoding.UTF8.GetBytes(text)]);

    /// <summary>Has the commit delete a file of the earlier result that the new one lacks.</summary>
    public void Remove(string path) => _outdated.Add(Path.GetFullPath(path));

    /// <summary>Renames each file once, and flushes the folders.</summary>
    public void Commit()
    {
        // A pipe can block for ever, so it is served outside the lock.
        StagedFile[] streams = [.. _staged.Where(file => PathStatus.IsStream(file.Path))], files = [.. _staged.Except(streams)];
        Array.ForEach(streams, Send);
        string[] changed = [.. _newFolders, .. _outdated, .. files.Select(file => file.Path)];
        Rename(files);
        foreach (string folder in changed.Select(path => Path.GetDirectoryName(path)!).Distinct())
        {
            FlushFolder(folder);
        }
    }

    /// <summary>Without a commit, removes all that was created, so that the command can be repeated.</summary>
    public void Dispose()
    {
        using Lock.Scope turn = Gate.EnterScope();
        _staged.ForEach(file => file.Dispose());
        RemoveUncommitted();
        Unfinished.Remove(this);
    }

    private StagedFile Stage(string path, string temporary, UnixFileMode? mode)
    {
        using Lock.Scope turn = Gate.EnterScope();
        Unfinished.Add(this);
        _staged.Add(new StagedFile(path, temporary, mode, Disk));
        return _staged[^1];
    }

    private void Rename(StagedFile[] files)
    {
        using Lock.Scope turn = Gate.EnterScope();
        foreach (StagedFile file in files)
        {
            bool isNew = !Path.Exists(file.Path);
            file.Rename();
            _newFiles.AddRange(isNew ? [file.Path] : []);
        }

        _newFiles.Clear();
        _newFolders.Clear();
        _outdated.ForEach(File.Delete);
    }

    /// <summary>Leaves a file open that is being written, so that its writer meets no error.</summary>
    private void RemoveUncommitted()
    {
        _claims.ForEach(claim => claim.Dispose());
        _staged.ForEach(file => DurableFile.Discard(file.Temporary));
        _newFiles.ForEach(file => DurableFile.Discard(file));
        foreach (string folder in Enumerable.Reverse(_newFolders))
        {
            TryCleaning(() => Directory.Delete(folder));
        }
    }

    /// <summary>A rename would replace the device or pipe itself.</summary>
    private static void Send(StagedFile file)
    {
        using FileStream content = DurableFile.OpenRead(file.Temporary);
        using var stream = new FileStream(file.Path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        content.CopyTo(stream);
    }

    private static void FlushFolder(string folder)
    {
        try
        {
            Disk.FlushDirectory(folder);
        }
        catch (IOException error) when (LocalDisk.CannotFlushDirectories(error))
        {
            // The files themselves are flushed, and this file system offers nothing more.
        }
    }

    /// <summary>Deletes what killed writers of this destination have left. An open file cannot be locked, and stays.</summary>
    private static void DiscardAbandoned(string path) => TryCleaning(() =>
    {
        string[] found = Directory.GetFiles(Path.GetDirectoryName(path)!, $"{Path.GetFileName(path)}.new-*.tmp");
        foreach (string file in found.Where(IsTemporary))
        {
            TryCleaning(() => File.OpenHandle(file, share: FileShare.None, options: FileOptions.DeleteOnClose).Dispose());
        }
    });

    private static void TryCleaning(Action clean)
    {
        try
        {
            clean();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It is in use, or belongs to someone else. No result depends on its removal.
        }
    }

    [GeneratedRegex(@"\.new-[a-z0-9]{11}\.tmp$")]
    private static partial Regex TemporaryEnding();
}
