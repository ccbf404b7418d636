namespace FedActors.Sites.Records;

/// <summary>
/// A site's append-only audit log of requests, decisions and disclosures. The node flushes each entry to disk before it sends
/// the data that the entry describes. Thread-safe.
/// </summary>
internal sealed class SiteLog : IDisposable
{
    private const string FileName = "site-log.jsonl";

    private readonly Lock _gate = new();
    private readonly Stream _file;
    private readonly ConcurrentQueue<SiteLogEntry> _pending = [];
    private readonly ArrayBufferWriter<byte> _lines = new(), _entry = new();
    private readonly Utf8JsonWriter _json;
    private Action<SiteLogEntry>? _writing;
    private IDisk? _disk;
    private Sha256Digest _head;
    private bool _isCutOff, _isDisposed;

    /// <summary>Creates a log that is not on a disk.</summary>
    public SiteLog(Stream file) =>
        (_file, _json) = (file, new Utf8JsonWriter(_entry, new JsonWriterOptions { SkipValidation = true }));

    /// <summary>Opens the log in a node's state directory. The calling process must hold the directory's lock.</summary>
    /// <param name="writing">Gets each entry of <see cref="Write"/> first, one at a time. It may throw to prevent it.</param>
    public static SiteLog Open(string state, Action<SiteLogEntry>? writing = null, IDisk? disk = null)
    {
        string path = PathIn(state);
        disk ??= LocalDisk.Instance;
        FileStream file = JsonLines.OpenForAppend(path, LogBuffer.Read(path), disk);
        if (File.Exists(LogBuffer.PathOf(path)))
        {
            disk.Flush(file);
            File.Delete(LogBuffer.PathOf(path));
        }

        return new(file) { _head = HashChain.HeadOf(path), _writing = writing, _disk = disk };
    }

    public static string PathIn(string state) => Path.Combine(state, FileName);

    /// <summary>Returns the node's log entries merged with the decisions and publications, in chronological order.</summary>
    /// <param name="lastBytes">Restricts reading to this many bytes at the end of the log.</param>
    public static IEnumerable<SiteLogEntry> Read(string state, long lastBytes = long.MaxValue)
    {
        var decisions = new Queue<SiteLogEntry>(
            new Approvals(state).Decisions().Select(EntryOf).Concat(PublicationLog.Read(state)).OrderBy(entry => entry.Time));
        DateTimeOffset time = default;
        foreach (SiteLogEntry? entry in JsonLines.Read(PathIn(state), SiteJson.Default.SiteLogEntry, lastBytes, LogBuffer.Read(PathIn(state))))
        {
            time = entry?.Time ?? time;
            while (decisions.TryPeek(out SiteLogEntry? next) && next.Time <= time)
            {
                yield return decisions.Dequeue();
            }

            yield return entry ?? new SiteLogEntry(time, SiteLogEvent.Damaged, "damaged", "this line of the log cannot be read");
        }

        foreach (SiteLogEntry decision in decisions)
        {
            yield return decision;
        }
    }

    /// <summary>
    /// Queues an entry that does not describe a disclosure. The next <see cref="Write"/> or <see cref="Flush"/> writes it.
    /// </summary>
    public void Add(SiteLogEntry entry) => _pending.Enqueue(entry);

    /// <summary>Writes an entry, and blocks until it is on disk. An actor must leave this to a worker.</summary>
    /// <exception cref="IOException">The entry is not on disk, so the data that it describes must not be sent.</exception>
    public void Write(SiteLogEntry entry)
    {
        lock (_gate)
        {
            _writing?.Invoke(entry);
            _pending.Enqueue(entry);
            WritePending();
            _disk?.Flush(_file);
        }
    }

    /// <summary>Writes the queued entries, which then survive a crash of the process.</summary>
    /// <exception cref="IOException">The entries were not written.</exception>
    public void Flush()
    {
        lock (_gate)
        {
            if (!_pending.IsEmpty)
            {
                WritePending();
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _file.Dispose();
        }
    }

    private void WritePending()
    {
        // The chain advances only if the lines are written.
        Sha256Digest head = _head;
        _lines.ResetWrittenCount();
        while (_pending.TryDequeue(out SiteLogEntry? entry))
        {
            _entry.ResetWrittenCount();
            _json.Reset();
            JsonSerializer.Serialize(_json, entry, SiteJson.Default.SiteLogEntry);
            head = HashChain.Link(head, _entry.WrittenSpan, _lines);
        }

        if (_isDisposed)
        {
            throw new IOException("the node has closed its site log");
        }

        if (_isCutOff)
        {
            _file.WriteByte((byte)'\n');
        }

        _isCutOff = true;
        _file.Write(_lines.WrittenSpan);
        (_head, _isCutOff) = (head, false);
    }

    private static SiteLogEntry EntryOf(Approval decision)
    {
        string verdict = SettingType.Kebab(decision.Verdict);
        string text = decision switch
        {
            { Change: { } change } => change.Describe(decision),
            { Trusted: not null } => CodeSummary.Trust(decision),
            _ => $"{(decision.Code is { } code ? $"code {code} " : "")}{verdict} by {decision.By}",
        };
        return new(decision.Time, SiteLogEvent.Decision, "approval", text + (decision.Reason is { } why ? $": {why}" : ""))
        {
            Run = decision.Change is null ? decision.Run : null, Decision = verdict, By = decision.By,
            Digest = decision is { Trusted: null, Change: null } ? decision.Request : null,
            Project = decision.Trusted is null ? decision.Project : decision.Run,
        };
    }
}
