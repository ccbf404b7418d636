namespace FedActors.Sites.Ledgers;

/// <summary>
/// The files of a <see cref="RowHistory"/>. A run checks its rows many times, so the folder is listed only after it has changed,
/// and the rows of small answers stay in memory. Thread-safe.
/// </summary>
internal sealed class AnswerFolder(string directory)
{
    private const string Extension = ".rows", RevisionsExtension = ".revisions";

    // Marks rows that were safe only within a total over all sites. Other runs are compared with them, but cannot repeat them.
    private const string PooledExtension = ".pooled";

    private const int KeptRowsMax = 1 << 21;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, ulong[]> _keptRows = [];
    private long _keptCount;
    private Listing _listing = new(ChangedAt: null, Files: [], Answers: []);

    /// <summary>Returns the latest revision of the table that the answers name, or 0.</summary>
    public int FindLatestRevision() => List().Files.Where(name => name.EndsWith(RevisionsExtension, StringComparison.Ordinal))
        .SelectMany(Read<int>).DefaultIfEmpty().Max();

    /// <exception cref="MalformedInputException">A file is damaged.</exception>
    public IEnumerable<RowAnswer> ListAnswers() => List().Answers.Select(each => each.Answer);

    public bool Contains(string name) => List().Files.Contains(name);

    /// <summary>Durably records an answer.</summary>
    /// <param name="revision">The table's revision; null if the site keeps no record of its rows.</param>
    public void Add(ulong[] rows, string digest, string filter, bool isPooled, int? revision)
    {
        using Lock.Scope turn = _gate.EnterScope();
        if (revision is { } now && ReadRevisions(digest) is var known && !known.Contains(now))
        {
            int[] all = [.. known, now];
            Replace(digest + RevisionsExtension, file => file.Write(MemoryMarshal.AsBytes(all.AsSpan())));
        }

        string name = $"{rows.Length}-{digest}-{filter}{(isPooled ? PooledExtension : Extension)}";
        if (!Contains(name))
        {
            Replace(name, file => file.Write(MemoryMarshal.AsBytes(rows.AsSpan())));
        }
    }

    /// <summary>Durably writes a file.</summary>
    public void Replace(string name, Action<Stream> write)
    {
        using Lock.Scope turn = _gate.EnterScope();

        // The folder's time is too coarse to show a change that follows a listing at once.
        _listing = _listing with { ChangedAt = null };
        DurableFile.CreateDirectory(directory);
        DurableFile.Replace(Locate(name), write);
    }

    public string Locate(string name) => Path.Combine(directory, name);

    private Listing List()
    {
        using Lock.Scope turn = _gate.EnterScope();
        DateTime changedAt = Directory.GetLastWriteTimeUtc(directory);
        if (_listing.ChangedAt == changedAt)
        {
            return _listing;
        }

        var folder = new DirectoryInfo(directory);
        string[] names = folder.Exists ? [.. folder.EnumerateFiles().Select(file => file.Name)] : [];
        Dictionary<string, RowAnswer> known = _listing.Answers.ToDictionary();
        IEnumerable<(string, RowAnswer)> Select(string extension) => names
            .Where(name => name.EndsWith(extension, StringComparison.Ordinal)).Order(StringComparer.Ordinal)
            .Select(name => (name, known.GetValueOrDefault(name) ?? Parse(name)));
        return _listing = new(changedAt, [.. names], [.. Select(Extension), .. Select(PooledExtension)]);
    }

    private RowAnswer Parse(string name)
    {
        if (Path.GetFileNameWithoutExtension(name).Split('-') is not [var size, var digest, var filter]
            || !int.TryParse(size, NumberStyles.None, CultureInfo.InvariantCulture, out int count)
            || new FileInfo(Locate(name)).Length != (long)count * sizeof(ulong))
        {
            throw ReportDamage(name);
        }

        return new(() => ReadRows(name, digest, count), count, digest, filter, Path.GetExtension(name) == PooledExtension)
        {
            Revisions = () => ReadRevisions(digest),
        };
    }

    private ulong[] ReadRows(string name, string digest, int count)
    {
        using Lock.Scope turn = _gate.EnterScope();
        if (_keptRows.TryGetValue(digest, out ulong[]? kept))
        {
            return kept;
        }

        ulong[] rows = Read<ulong>(name);
        if (rows.Length != count)
        {
            throw ReportDamage(name);
        }

        if (_keptCount + count <= KeptRowsMax)
        {
            (_keptRows[digest], _keptCount) = (rows, _keptCount + count);
        }

        return rows;
    }

    /// <summary>Returns the table's revisions in which some rows were answered. Earlier releases count as revision 0.</summary>
    private int[] ReadRevisions(string digest)
    {
        if (Contains(digest + RevisionsExtension))
        {
            return Read<int>(digest + RevisionsExtension);
        }

        return ListAnswers().Any(answer => answer.Rows == digest) ? [0] : [];
    }

    private T[] Read<T>(string name)
        where T : unmanaged => MemoryMarshal.Cast<byte, T>(File.ReadAllBytes(Locate(name)).AsSpan()).ToArray();

    private MalformedInputException ReportDamage(string name) => new(Locate(name), "this file, which records the rows that a run "
        + "has used, is damaged. Restore it from a backup, or delete it to discard the record.");

    private sealed record Listing(DateTime? ChangedAt, HashSet<string> Files, (string Name, RowAnswer Answer)[] Answers);
}

/// <summary>A set of rows that a run has used or reserved.</summary>
/// <param name="Read">Returns the sorted rows, which must not be changed.</param>
/// <param name="Rows">Their digest.</param>
/// <param name="Filter">The digest of the run's filter.</param>
internal sealed record RowAnswer(Func<ulong[]> Read, int Count, string Rows, string Filter, bool IsPooled)
{
    public required Func<int[]> Revisions { get; init; }
}
