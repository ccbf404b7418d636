namespace FedActors.Seed.Lanes;

/// <summary>
/// Creates a seed node's lanes (connection points for nodes): one for the run queue and one for each concurrent run. The lanes'
/// upload spools are kept across leadership terms. Thread-safe.
/// </summary>
internal sealed class LaneFactory
{
    private const string ConcurrentPrefix = "concurrent-";

    private readonly SeedOptions _options;
    private readonly SeedState _state;
    private readonly NetworkMetrics _metrics;
    private readonly ILogger _log;
    private readonly SpoolSpace _space;
    private readonly ConcurrentDictionary<string, UpdateSpool> _spools = new(StringComparer.Ordinal);

    public LaneFactory(SeedOptions options, SeedState state, NetworkMetrics metrics, ILogger log)
    {
        (_options, _state, _metrics, _log, _space) = (options, state, metrics, log, new SpoolSpace(options.Limits));
        Queue = Create(new UpdateSpool(Root, options.Federation.Run.RunId, options.Limits, _space), state.Queue, log);
    }

    public Lane Queue { get; }

    private string Root => Path.Combine(_options.State, "spool");

    /// <exception cref="MalformedInputException">The spool's directory cannot be used.</exception>
    public Lane ForConcurrent(RunOptions run) => Create(
        _spools.GetOrAdd(run.RunId, name => new UpdateSpool(DirectoryOf(name), name, _options.Limits, _space)),
        _state.AddConcurrent(run), _log.ForRun(run.RunId));

    /// <summary>
    /// Deletes the upload spools of all concurrent runs except the given ones, including spools left by an earlier process.
    /// </summary>
    public void KeepSpoolsOf(IReadOnlyCollection<string> runs)
    {
        try
        {
            foreach (string ended in _spools.Keys.Except(runs))
            {
                _spools.Remove(ended, out UpdateSpool? spool);
                spool?.DropBefore(int.MaxValue);
            }

            foreach (string directory in Directory.GetDirectories(Root, $"{ConcurrentPrefix}*").Except(runs.Select(DirectoryOf)))
            {
                Directory.Delete(directory, recursive: true);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            _log.Event(LogLevel.Warning, "spool-trouble", $"could not delete the updates of ended runs from {Root}: "
                + $"{error.Message}",
                ("reason", error.Message));
        }
    }

    private string DirectoryOf(string run) =>
        Path.Combine(Root,
            $"{ConcurrentPrefix}{Sha256Digest.Of(System.Text.Encoding.UTF8.GetBytes(run).AsSpan()).ToString()[..16]}");

    private Lane Create(UpdateSpool spool, RunProgress progress, ILogger log) =>
        new(new SessionHub(spool, _options.Limits, _metrics, TimeProvider.System), progress, log);
}
