namespace FedActors.Data.Sources;

/// <summary>All rows of a source as read at one point in time, before any request is applied.</summary>
internal sealed class SourceRows : IDisposable
{
    // Keeps a sample independent of the hold-out.
    private const ulong SampleSalt = 0x5A17;

    private readonly SourceSnapshot? _snapshot;

    // The same rows under other options, whose fingerprints and people these share.
    private readonly SourceRows? _scanned;
    private Task<ulong[]>? _early;
    private ulong[]? _contents;
    private bool? _hasCopies;

    private SourceRows(DataOptions source, string? directory, TableOptions options, bool isCopied, bool isReadNext)
    {
        bool isSql = source.Source == DataSource.Sql;
        ProgramRows? supplied = isSql ? source.Sql.Rows : null;
        string path = isSql ? supplied?.Name ?? SqlSource.Name : source.Csv.PathIn(directory);

        // Only a single file has a stable row order. In a folder, a new file may sort anywhere among the existing ones.
        HasLastingOrder = supplied?.HasLastingOrder ?? (!isSql && !Directory.Exists(path));
        (SnapshotFile Rows, TableOptions Options) result =
            isSql ? supplied?.Read(options) ?? SqlSource.Read(source.Sql, options) : default;
        _snapshot = isSql ? new(_ => result.Rows) : isCopied ? new(SnapshotFile.CopyOf) : null;
        try
        {
            // SQL query results always need row fingerprints, and their format is known in advance, so compute the fingerprints
            // on another thread during the scan.
            options = (isSql ? result.Options : options)
                with { OpenFile = _snapshot is null ? null : _snapshot.Open };
#pragma warning disable RS0030 // The fingerprints depend only on the rows, so computing them on another thread does not affect the result.
            Table = Table.Open(path, options, isReadNext, (layout, rows) => _early = isSql && layout.Unnamed.Count == 0
                ? Task.Run(() => RowFingerprints.HashContents(layout.Names.Index(), options, rows)) : null);
#pragma warning restore RS0030
        }
        catch
        {
            _snapshot?.Dispose();
            throw;
        }
    }

    private SourceRows(Table cached, SourceRows? scanned = null) => (Table, _scanned, HasLastingOrder) = (cached, scanned, true);

    private SourceRows(SourceRows all, long[] lines) => (Table, _snapshot, HasLastingOrder) =
        (all.Table.Select(all.Table.Options, lines, isReadNext: false), all._snapshot, all.HasLastingOrder);

    public Table Table { get; }

    /// <summary>The instance that all runs on a cached file share; otherwise this one.</summary>
    public SourceRows Scanned => _scanned ?? this;

    /// <summary>See <see cref="SiteRows.Retain"/>.</summary>
    public bool IsRetained { get; set; }

    /// <summary>Whether a row keeps its position when others are added.</summary>
    public bool HasLastingOrder { get; }

    /// <summary>A hash of each row's <c>data.csv.group</c>, or its fingerprint if it has none; null without groups.</summary>
    public ulong[]? Persons => field ??= GroupOfRows() is not { } groups ? null : _scanned?.Persons
        ?? [.. Table.EachRow().Select((row, i) => groups.KeyOf(row) is { } key ? ContentHash.Hash(key) : Fingerprints[i])];

    public People People =>
        field ??= _scanned is not null ? _scanned.People
        : Persons is { } persons ? People.Of(persons) : People.OnePerRow(Table.Lines.Length);

    public ulong[] Fingerprints => field ??= _scanned?.Fingerprints ?? ContentHash.Number(Contents);

    /// <summary>Whether copies of a row can land on both sides of the hold-out. Those of a known person stay together.</summary>
    public bool HasCopies => _hasCopies ??= _scanned?.HasCopies ?? (Persons is null && RepeatedRows.AreCopies(Contents));

    private ulong[] Contents =>
        _contents ??= _early?.GetAwaiter().GetResult() is { } early && early.Length == Table.Lines.Length
        ? early : RowFingerprints.HashContents(Table);

    /// <summary>
    /// Takes a snapshot, for a site that reads the rows several times during a run and must see the same rows each time.
    /// </summary>
    public static SourceRows Snapshot(DataOptions source, bool isReadNext) => new(source, null, OptionsOf(source), isCopied: true, isReadNext);

    /// <summary>Returns the rows of a cached file. Studies that name different columns share one scan where they can.</summary>
    public static SourceRows Cached(DataOptions source, CachedFile file)
    {
        TableOptions options = OptionsOf(source);
        SourceRows Scan(TableOptions asked) => file.Get(KeyOf(asked),
            () => new SourceRows(
                Table.Open(source.Csv.PathIn(null), asked with { OpenFile = _ => file.OpenRead(), Cache = file })),
            rows => rows.Table.Bytes);
        try
        {
            SourceRows shared = Scan(options with { Analysed = [] });
            return shared.Table.Analysing(options.Analysed) is { } table ? new(table, shared) : Scan(options);
        }
        catch (MalformedInputException) when (options.Analysed.Count > 0)
        {
            // The names can help to find the header or the worksheet.
            return Scan(options);
        }
    }

    /// <summary>Returns a cache key. The lists that are made for each run are compared by content, others by reference.</summary>
    public static object KeyOf(TableOptions options) => (
        options with { Analysed = [], Factors = [], Ignored = [], Categorical = [], Numeric = [] },
        CachedFile.KeyOf(new[] { options.Analysed, options.Factors, options.Ignored, options.Categorical, options.Numeric }
            .Select(CachedFile.KeyOf)));

    /// <summary>Opens the source for immediate training. If no request narrows the table, the file is parsed only once.</summary>
    public static SourceRows ForTraining(DataOptions source, string? directory, bool isReadNext)
    {
        // If there is a row filter, read without the schema, because a site applies the filter before it receives the schema.
        TableOptions options = source is { SchemaInForce: { } schema, Request.Where: null } ? OptionsOf(source).By(schema) : OptionsOf(source);
        return new(source, directory, options, isCopied: false, isReadNext);
    }

    /// <summary>
    /// Returns one in so many people as a source that replaces this one. A row stays in the sample if others are appended, and
    /// if the stride is halved.
    /// </summary>
    public SourceRows Sample(int stride)
    {
        if (stride == 1)
        {
            return this;
        }

        ulong[]? keys = Persons ?? (HasLastingOrder ? null : Fingerprints);
        bool IsTaken(long line, int row) => ContentHash.Mix((keys?[row] ?? (ulong)row) + SampleSalt) % (ulong)stride == 0;
        return new(this, [.. Table.Lines.Where(IsTaken)]);
    }

    /// <summary>Selects from one value for each row.</summary>
    /// <param name="lines">A subset of the table's line numbers, in ascending order.</param>
    public ulong[] Select(ulong[] values, long[] lines) =>
        lines.Length == Table.Lines.Length ? values : Array.ConvertAll(lines, line => values[RowOf(line)]);

    /// <param name="lines">A subset of the table's line numbers, in ascending order.</param>
    public People PeopleOf(long[] lines) => lines.Length == Table.Lines.Length ? People
        : People.Repeat ? People.Subset(Array.ConvertAll(lines, RowOf)) : People.OnePerRow(lines.Length);

    /// <summary>
    /// Returns whether each line is a test row. The result for a line does not depend on which other lines are passed.
    /// </summary>
    public bool[] AreTestRows(IReadOnlyList<long> lines, double share, ulong seed)
    {
        if (share == 0)
        {
            return new bool[lines.Count];
        }

        bool[] isTest = HasLastingOrder ? ByPosition(share, seed)
            : [.. (Persons ?? Fingerprints).Select(content => TestSplit.ByContent(content, share, seed))];
        return [.. lines.Select(line => isTest[RowOf(line)])];
    }

    /// <summary>Numbers the values of a column in the order of their first appearance, and returns each row's number.</summary>
    public IReadOnlyList<int> NumberValues(string column)
    {
        GroupColumn values = OpenColumn(column);
        foreach (CellRows row in Table.EachRow())
        {
            values.Add(row);
        }

        return values.OfRows;
    }

    public void Dispose()
    {
        Table.TakeKept()?.Dispose();
        if (!IsRetained)
        {
            _snapshot?.Dispose();
        }
    }

    /// <summary>
    /// Adds the requested label to the table options, because the label is also used to find the worksheet and the header line.
    /// </summary>
    private static TableOptions OptionsOf(DataOptions source) =>
        source.Csv.Table.Label is null ? source.Csv.Table with { Label = source.Label, IsRegression = source.IsRegression } : source.Csv.Table;

    public int RowOf(long line) => Array.BinarySearch(Table.Lines, line) is >= 0 and var row ? row
        : throw new MalformedInputException(Table.Profile.Source,
            "the file changed while it was being read. Try again when the file is completely written.");

    /// <summary>
    /// Splits the rows into training and test rows by position. A group of rows takes the position of its first row.
    /// </summary>
    private bool[] ByPosition(double share, ulong seed)
    {
        bool[] isTest = TestSplit.ByPosition(People.All, share, seed);
        return People.Repeat ? [.. Table.Lines.Select((_, row) => isTest[People[row]])] : isTest;
    }

    private GroupColumn? GroupOfRows() => Table.Options.Group is { } group ? OpenColumn(group) : null;

    private GroupColumn OpenColumn(string name) =>
        new(Table.PlaceOf(SchemaFit.Require(Table.Profile, name).Name)!.Value, new Cells(Table.Options.MissingWords));
}
