namespace FedActors.Export.TensorBoard;

/// <summary>Writes metrics for <c>tensorboard --logdir DIR</c>: a folder for each run, with a subfolder for each site.</summary>
internal sealed class TensorBoardFiles(string directory) : IRunReceiver
{
    private const int DigitsOfRun = 12, FoldersMax = 1000;

    private readonly Dictionary<string, EventFolder> _folders = [];
    private string _root = "", _run = "";

    public string Name => $"TensorBoard export to {directory}";

    public int Begin(ExportedRun run)
    {
        _run = $".{run.Identity?.ToString()[..DigitsOfRun] ?? "none"}";
        _root = FolderOf(run.Options.Name);
        _folders.Clear();
        return FolderOfSite(null).LastRound;
    }

    public void Write(IReadOnlyList<News.Measured> news)
    {
        foreach (IGrouping<string, News.Measured> site in news.GroupBy(each => each.Site ?? ""))
        {
            FolderOfSite(site.Key.Length == 0 ? null : site.Key).Write(site);
        }
    }

    public void End(News.Ended end)
    {
        // Nothing to do: the files are complete after each write.
    }

    public void Dispose()
    {
        // Nothing to release: no file stays open between writes.
    }

    /// <summary>
    /// Returns the folder named after the run. If a different run already uses that folder, returns the first unused folder
    /// among name-2, name-3 and so on.
    /// </summary>
    private string FolderOf(string name)
    {
        string plain = Path.Combine(directory, NameOf(name));
        return Enumerable.Range(1, FoldersMax).Select(number => number == 1 ? plain : $"{plain}-{number}")
            .FirstOrDefault(folder => !EventFolder.FilesIn(folder).Any() || EventFolder.FilesIn(folder).Any(file => file.EndsWith(_run, StringComparison.Ordinal)))
            ?? throw new IOException($"the directory already contains {FoldersMax} runs named {name}; remove some, or choose "
                + "another directory");
    }

    private EventFolder FolderOfSite(string? site)
    {
        string path = site is null ? _root : Path.Combine(_root, NameOf(site));
        return _folders.TryGetValue(path, out EventFolder? known) ? known : _folders[path] = new EventFolder(path, _run);
    }

    /// <summary>Converts a name to a safe folder name. Names are untrusted and must not allow path traversal.</summary>
    private static string NameOf(string name) =>
        Encoding.UTF8.GetByteCount(name) <= FileNames.LengthMax / 2
        && name.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.')
        && !name.StartsWith('.') && !FileNames.IsReservedByWindows(name)
            ? name : FileNames.Distinct(name);
}
