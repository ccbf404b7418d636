namespace FedActors.Seed.Scheduling;

/// <summary>
/// Creates a seed node's lanes (connection points for nodes): the default one, and one for each named address. The lanes'
/// upload spools are kept across leadership terms. Thread-safe.
/// </summary>
internal sealed class LaneFactory
{
    private const string ConcurrentPrefix = "concurrent-";

    private readonly SeedOptions _options;
    private readonly NetworkMetrics _metrics;
    private readonly OpenAnnouncer _openAnnouncer;
    private readonly ILogger _log;
    private readonly SpoolSpace _space;
    private readonly ConcurrentDictionary<string, UpdateSpool> _spools = new(StringComparer.Ordinal);

    public LaneFactory(SeedOptions options, NetworkMetrics metrics, OpenAnnouncer openAnnouncer, ILogger log)
    {
        (_options, _metrics, _log, _space) = (options, metrics, log, new SpoolSpace(options.Limits));
        _openAnnouncer = openAnnouncer;
        Default = Create(new UpdateSpool(Root, options.Federation.Run.RunId, options.Limits, _space), log);
    }

    public Lane Default { get; }

    private string Root => Path.Combine(_options.State, "spool");

    /// <exception cref="MalformedInputException">The spool's directory cannot be used.</exception>
    public Lane Named(string run) =>
        Create(
            _spools.GetOrAdd(run, name => new UpdateSpool(DirectoryOf(name), name, _options.Limits, _space)), _log.ForRun(run));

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

    private Lane Create(UpdateSpool spool, ILogger log)
    {
        var sessions = new SessionHub(spool, _options.Limits, _metrics, TimeProvider.System);
        return new Lane(sessions, _openAnnouncer(sessions, log), log);
    }
}
