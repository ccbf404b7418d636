namespace FedActors.Data.Sources;

/// <summary>
/// A snapshot of a data source's files, which preserves each file's contents as they were when it was first opened.
/// </summary>
/// <param name="take">Creates a snapshot of the file at a given path.</param>
internal sealed class SourceSnapshot(Func<string, SnapshotFile> take) : IDisposable
{
    private readonly Dictionary<string, SnapshotFile> _files = new(StringComparer.Ordinal);

    public Stream Open(string path)
    {
        lock (_files)
        {
            return (_files.GetValueOrDefault(path) ?? (_files[path] = take(path))).OpenRead();
        }
    }

    public void Dispose()
    {
        lock (_files)
        {
            _files.Values.ToList().ForEach(file => file.Dispose());
        }
    }
}
