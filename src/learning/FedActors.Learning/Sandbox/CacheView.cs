namespace FedActors.Learning.Sandbox;

/// <summary>
/// Rebuilds a cache's folders, with their times, and with links to their files. The code can then add lock files and derived
/// files beside the data, while Landlock still decides about the links' targets.
/// </summary>
internal sealed class CacheView(ListedFiles readable)
{
    // The node measures the scratch folder five times a second, and the view with it.
    private const int EntriesMax = 10_000;

    private static readonly EnumerationOptions AllEntries = new() { AttributesToSkip = FileAttributes.None };

    // The cache, and the listed folders elsewhere to which its links lead.
    private readonly List<Place> _roots = [];
    private readonly Queue<Place> _waiting = [];
    private int _room = EntriesMax;

    /// <param name="cache">A real path.</param>
    public void Create(string cache, string view)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(view)!);
        AddRoot(new Place(cache, view));
        List<Place> folders = [];
        while (_waiting.TryDequeue(out Place folder))
        {
            Rebuild(folder);
            folders.Add(folder);
        }

        // Each new entry changes its folder's time, by which libraries choose among the versions of a download.
        folders.ForEach(folder => Directory.SetLastWriteTimeUtc(folder.Copy, Directory.GetLastWriteTimeUtc(folder.Original)));
    }

    private void AddRoot(Place root)
    {
        _roots.Add(root);
        _waiting.Enqueue(root);
    }

    private void Rebuild(Place folder)
    {
        FileSystemInfo[] entries =
            [.. new DirectoryInfo(folder.Original).EnumerateFileSystemInfos("*", AllEntries).Where(IsShown).Take(_room + 1)];
        if (entries.Length > _room)
        {
            // Libraries lock near the top of a cache, so the deepest and largest folders are the ones to stay read-only.
            Directory.CreateSymbolicLink(folder.Copy, folder.Original);
            return;
        }

        _room -= entries.Length;
        Directory.CreateDirectory(folder.Copy);
        foreach (FileSystemInfo entry in entries.OrderBy(entry => entry.Name, StringComparer.Ordinal))
        {
            Add(entry, Path.Combine(folder.Copy, entry.Name));
        }
    }

    private void Add(FileSystemInfo entry, string copy)
    {
        if (entry.LinkTarget is not null)
        {
            AddLink(entry, copy);
        }
        else if (_roots.Exists(root => root.Original == entry.FullName))
        {
            Link(entry, copy, FindCopy(entry.FullName, from: copy)!);
        }
        else if (entry is DirectoryInfo)
        {
            _waiting.Enqueue(new Place(entry.FullName, copy));
        }
        else
        {
            Link(entry, copy, entry.FullName);
        }
    }

    /// <summary>A folder has only one copy, so that all of its names show the same lock files, and a cycle ends.</summary>
    private void AddLink(FileSystemInfo link, string copy)
    {
        if (Linux.RealPath(link.FullName) is not { } target || !IsOffered(target))
        {
            Link(link, copy, link.FullName);
        }
        else if (FindCopy(target, from: copy) is { } known)
        {
            Link(link, copy, known);
        }
        else if (Directory.Exists(target))
        {
            AddRoot(new Place(target, copy));
        }
        else
        {
            Link(link, copy, link.FullName);
        }
    }

    /// <summary>The time is that of the link itself, so the site's file stays as it is.</summary>
    private static void Link(FileSystemInfo entry, string copy, string target) =>
        File.CreateSymbolicLink(copy, target).LastWriteTimeUtc = entry.LastWriteTimeUtc;

    /// <summary>Returns the way from a link in the view to the copy of a real path; null if the view lacks that path.</summary>
    private string? FindCopy(string original, string from) => _roots
        .Where(root => ListedFiles.IsWithin(original, root.Original))
        .Select(root => Path.Combine(root.Copy, Path.GetRelativePath(root.Original, original)))
        .Select(copy => Path.GetRelativePath(Path.GetDirectoryName(from)!, copy)).FirstOrDefault();

    private bool IsShown(FileSystemInfo entry) =>
        IsOffered(entry.FullName) || (entry.LinkTarget is not null && !IsLock(entry.FullName) && LeadsToListed(entry));

    private bool LeadsToListed(FileSystemInfo link) => Linux.RealPath(link.FullName) is { } target && readable.Reaches(target);

    private bool IsOffered(string path) => !IsLock(path) && readable.Reaches(path);

    /// <summary>The site's own lock files could not be opened for writing.</summary>
    private static bool IsLock(string path) => path.EndsWith(".lock", StringComparison.Ordinal) && !Directory.Exists(path);

    /// <param name="Original">A real path.</param>
    private readonly record struct Place(string Original, string Copy);
}
