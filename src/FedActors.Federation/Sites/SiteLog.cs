namespace FedActors.Federation.Sites;

/// <summary>
/// A site's append-only record of requests, decisions and everything that left. The node writes an entry before it sends what the entry
/// describes. Safe for many threads.
/// </summary>
internal sealed class SiteLog : IDisposable
{
    private const string FileName = "site-log.jsonl";

    private readonly Lock _gate = new();
    private readonly Stream _file;
    private readonly ArrayBufferWriter<byte> _pending = new();
    private readonly Utf8JsonWriter _json;
    private bool _isCutOff, _isDisposed;

    public SiteLog(Stream file) => (_file, _json) = (file, new Utf8JsonWriter(_pending));

    /// <summary>Opens the log in a node's state directory; only the process that holds that directory may.</summary>
    public static SiteLog Open(string state) => new(JsonLines.OpenForAppend(PathIn(state)));

    public static string PathIn(string state) => Path.Combine(state, FileName);

    /// <summary>The node's entries and the decisions of people, in order of time.</summary>
    /// <param name="lastBytes">Only the end of the log, for a quick look.</param>
    public static IEnumerable<SiteLogEntry> Read(string state, long lastBytes = long.MaxValue)
    {
        var decisions = new Queue<Approval>(new Approvals(state).Decisions());
        DateTimeOffset time = default;
        foreach (SiteLogEntry? entry in JsonLines.Read(PathIn(state), SiteJson.Default.SiteLogEntry, lastBytes))
        {
            time = entry?.Time ?? time;
            while (decisions.TryPeek(out Approval? next) && next.Time <= time)
            {
                yield return EntryOf(decisions.Dequeue());
            }

            yield return entry ?? new SiteLogEntry(time, SiteLogEvent.Damaged, "damaged", "this line of the log cannot be read");
        }

        foreach (Approval decision in decisions)
        {
            yield return EntryOf(decision);
        }
    }

    /// <summary>Adds an entry that releases nothing. It reaches the file with the next <see cref="Flush"/>.</summary>
    public void Add(SiteLogEntry entry)
    {
        lock (_gate)
        {
            _json.Reset();
            JsonSerializer.Serialize(_json, entry, SiteJson.Default.SiteLogEntry);
            _pending.Write("\n"u8);
        }
    }

    /// <summary>Writes an entry now.</summary>
    /// <param name="isDurable">Whether it must also survive a power failure; any entry survives the death of the process.</param>
    /// <exception cref="IOException">It is not in the file, so what it describes must not leave.</exception>
    public void Write(SiteLogEntry entry, bool isDurable = false)
    {
        lock (_gate)
        {
            Add(entry);
            Flush();
            if (isDurable)
            {
                (_file as FileStream)?.Flush(flushToDisk: true);
            }
        }
    }

    /// <exception cref="IOException">The entries are not in the file.</exception>
    public void Flush()
    {
        lock (_gate)
        {
            if (_pending.WrittenCount == 0)
            {
                return;
            }

            try
            {
                if (_isDisposed)
                {
                    throw new IOException("the node has closed its site log");
                }

                if (_isCutOff)
                {
                    _file.WriteByte((byte)'\n');
                }

                _isCutOff = true;
                _file.Write(_pending.WrittenSpan);
                _isCutOff = false;
            }
            finally
            {
                _pending.ResetWrittenCount();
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

    private static SiteLogEntry EntryOf(Approval decision)
    {
        string verdict = SettingType.Kebab(decision.Verdict);
        return new(decision.Time, SiteLogEvent.Decision, "approval", $"{verdict} by {decision.By}{(decision.Reason is { } why ? $": {why}" : "")}")
        {
            Run = decision.Run, Decision = verdict, Digest = decision.Request,
        };
    }
}
