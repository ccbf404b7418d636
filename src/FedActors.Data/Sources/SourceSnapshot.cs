namespace FedActors.Data.Sources;

/// <summary>Preserves the contents that each file of a source had when it was first opened.</summary>
/// <param name="take">Creates the snapshot of a path.</param>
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
