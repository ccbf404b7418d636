namespace FedActors.Sites.Records;

/// <summary>
/// A site's append-only audit log of requests, decisions and disclosures. The node writes each entry before it sends the data
/// that the entry describes. Thread-safe.
/// </summary>
internal sealed class SiteLog : IDisposable
{
    private const string FileName = "site-log.jsonl";

    // Log entries about rounds are buffered if they arrive within this interval after a write.
    private const int BurstMilliseconds = 100;

    private readonly Lock _gate = new();
    private readonly Stream _file;
    private readonly LogBuffer? _buffer;
    private readonly List<SiteLogEntry> _pending = [];
    private readonly ArrayBufferWriter<byte> _lines = new(), _entry = new();
    private readonly Utf8JsonWriter _json;
    private Action<SiteLogEntry>? _writing;
    private Sha256Digest _head;
    private long _burstEnd;
    private bool _isCutOff, _isDisposed;

    public SiteLog(Stream file, LogBuffer? buffer = null) =>
        (_file, _buffer, _json) = (file, buffer, new Utf8JsonWriter(_entry, new JsonWriterOptions { SkipValidation = true }));

    /// <summary>Opens the log in a node's state directory. The calling process must hold the directory's lock.</summary>
    /// <param name="writing">Gets each entry of <see cref="Write"/> first, one at a time. It may throw to prevent it.</param>
    public static SiteLog Open(string state, Action<SiteLogEntry>? writing = null)
    {
        string path = PathIn(state);
        FileStream file = JsonLines.OpenForAppend(path, LogBuffer.Read(path));
        Sha256Digest head = HashChain.HeadOf(path);
        try
        {
            return new(file, new LogBuffer(path)) { _head = head, _writing = writing };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Some file systems do not support memory mapping. Entries are then written directly to the log.
            return new(file) { _head = head, _writing = writing };
        }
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
    public void Add(SiteLogEntry entry)
    {
        lock (_gate)
        {
            _pending.Add(entry);
        }
    }

    /// <summary>Writes an entry immediately.</summary>
    /// <param name="isDurable">Whether the entry must survive a power failure. Every entry survives a process crash.</param>
    /// <exception cref="IOException">The entry was not written, so the data that it describes must not be sent.</exception>
    public void Write(SiteLogEntry entry, bool isDurable = false)
    {
        lock (_gate)
        {
            _writing?.Invoke(entry);
            _pending.Add(entry);
            WritePending(mayBuffer: !isDurable && entry.Round is not null && Environment.TickCount64 < _burstEnd);
            if (isDurable)
            {
                (_file as FileStream)?.Flush(flushToDisk: true);
            }
        }
    }

    /// <exception cref="IOException">The entries were not written.</exception>
    public void Flush()
    {
        lock (_gate)
        {
            if (_pending.Count > 0 || (_buffer is { IsEmpty: false } && !_isDisposed))
            {
                WritePending(mayBuffer: false);
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            try
            {
                if (!_isDisposed && _buffer is { IsEmpty: false })
                {
                    _buffer.MoveTo(_file);
                }
            }
            catch (IOException)
            {
                // The entries remain in the buffer file, where readers and the next process find them.
            }

            _isDisposed = true;
            _buffer?.Dispose();
            _file.Dispose();
        }
    }

    private void WritePending(bool mayBuffer)
    {
        // The chain advances only if the lines are written.
        Sha256Digest head = _head;
        _lines.ResetWrittenCount();
        foreach (SiteLogEntry entry in _pending)
        {
            _entry.ResetWrittenCount();
            _json.Reset();
            JsonSerializer.Serialize(_json, entry, SiteJson.Default.SiteLogEntry);
            head = HashChain.Link(head, _entry.WrittenSpan, _lines);
        }

        _pending.Clear();
        if (_isDisposed)
        {
            throw new IOException("the node has closed its site log");
        }

        if (mayBuffer && _buffer?.TryAdd(_lines.WrittenSpan, _file.Position) == true)
        {
            _head = head;
            return;
        }

        // Disable buffering until a write to the log has succeeded.
        _burstEnd = 0;
        if (_buffer is { IsEmpty: false })
        {
            _buffer.MoveTo(_file);
        }

        if (_isCutOff)
        {
            _file.WriteByte((byte)'\n');
        }

        _isCutOff = true;
        _file.Write(_lines.WrittenSpan);
        (_head, _isCutOff, _burstEnd) = (head, false, Environment.TickCount64 + BurstMilliseconds);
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
