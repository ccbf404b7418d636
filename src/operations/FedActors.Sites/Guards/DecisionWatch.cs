namespace FedActors.Sites.Guards;

/// <summary>
/// Wakes the runs that wait for a steward's decision or for a place. Commands record decisions from other processes, so their
/// file is watched, from the first wait on. Thread-safe.
/// </summary>
internal sealed class DecisionWatch(Approvals approvals) : IDisposable
{
    private readonly Lock _gate = new();
    private FileSystemWatcher? _file;

    public ChangeSignal Changed { get; } = new();

    public void WatchApprovals(ILogger log)
    {
        using Lock.Scope turn = _gate.EnterScope();
        if (_file is not null)
        {
            return;
        }

        _file = new FileSystemWatcher { Filter = Path.GetFileName(approvals.DecisionsPath) };
        _file.Changed += (_, _) => Changed.Raise();
        try
        {
            _file.Path = Directory.CreateDirectory(Path.GetDirectoryName(approvals.DecisionsPath)!).FullName;
            _file.EnableRaisingEvents = true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.Event(LogLevel.Information, "approvals-unwatched",
                $"approvals take up to half a second longer, because their file cannot be watched: {error.Message}");
        }

        // A decision may have been recorded just before the watch began.
        Changed.Raise();
    }

    public void Dispose() => _file?.Dispose();
}
