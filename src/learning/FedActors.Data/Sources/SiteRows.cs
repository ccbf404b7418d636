namespace FedActors.Data.Sources;

/// <summary>
/// The rows and columns of a table that one run uses. Nodes, <c>fedactors run</c> and <c>simulate</c> all use this class to
/// select them.
/// </summary>
internal sealed class SiteRows : IDisposable
{
    private static readonly TableOptions NoOptions = new();

    private readonly SourceRows _source;
    private readonly bool _ownsSource;

    private Lazy<string?>? _series;
    private RowTimes? _times;
    private ulong[]? _ids;

    private SiteRows(SourceRows source, bool ownsSource, Table table, DataOptions data, IReadOnlyList<string> notes)
    {
        (_source, _ownsSource, Table, Notes) = (source, ownsSource, table, notes);
        Data = data with { Request = DataRequest.None, Csv = data.Csv with { Table = table.Options }, Rows = this };
    }

    /// <summary>A table of the selected rows, whose options contain the requested label and columns.</summary>
    public Table Table { get; }

    /// <summary>The rows and columns that the site offers, before the run's request is applied.</summary>
    public Table Offered { get => field ?? Table; private init; }

    /// <summary><see cref="Offered"/> with the run's derived columns.</summary>
    public Table Derived { get => field ?? Offered; private init; }

    /// <summary>The data options that make a task train on exactly these rows, without reading the source again.</summary>
    public DataOptions Data { get; }

    /// <summary>Notes for the site's own log. They describe the site's rows and must not leave the site.</summary>
    public IReadOnlyList<string> Notes { get; }

    /// <summary>All rows that were read, whatever the site offers and the run selects.</summary>
    public SourceRows Source => _source;

    /// <summary>Identifies each selected row: by its content, unless a node has used <see cref="WithIds"/>.</summary>
    public ulong[] Fingerprints => field ??= _source.Select(AllFingerprints, Table.Lines);

    /// <summary>A hash of each selected row's present content; see <see cref="RowFingerprints"/>.</summary>
    public ulong[] Contents => _source.Select(_source.Fingerprints, Table.Lines);

    /// <summary>Whether the site or the run derives columns, which can take the names of the source's.</summary>
    public bool ComputesColumns { get; private init; }

    /// <inheritdoc cref="DataOptions.TimeColumn"/>
    public string? TimeColumn => _times?.Name;

    /// <summary>The column that suggests a time series although test rows are random; otherwise null.</summary>
    public string? SeriesColumn => _series?.Value;

    /// <summary>
    /// Whether that column is a feature with a date in every row, and no person has several rows. Rows without a time would
    /// never be tested, and people are already held out whole.
    /// </summary>
    public bool HasSeriesDates => SeriesColumn is { } series && !People.Repeat
        && Table.Profile.Find(series) is { Kind: ColumnKind.Date, Missing: 0 }
        && !DataRequest.Names(Table.Options.Ignored, series);

    public RowWarnings Warnings { get; private set; } = RowWarnings.None;

    /// <summary>The sides that a node has settled against its earlier runs; null if they are as drawn.</summary>
    public Side[]? SettledSides { get; set; }

    /// <summary>Whether the source looks appended to itself, and its owner has not confirmed the equal rows.</summary>
    public bool HasCopies => !Table.Options.ConfirmedCopies && _source.HasCopies;

    /// <summary>Whether test rows have copies among the training rows, because the source looks appended to itself.</summary>
    public bool TestsOnCopies => Data.TestShare > 0 && TimeColumn is null && HasCopies;

    /// <summary>The people behind the selected rows.</summary>
    public People People => field ??= PeopleOf(Table.Lines);

    /// <summary>The fingerprint and the person of each row of the source; null without groups.</summary>
    public IEnumerable<(ulong Row, ulong Person)>? Owners =>
        _source.Persons is { } persons ? AllFingerprints.Zip(persons) : null;

    /// <summary>The most rows that one person has in the source. No filter changes it, so it reveals no selection.</summary>
    public int RowsPerPerson => _source.People.RowsMax;

    private ulong[] AllFingerprints => _ids ?? _source.Fingerprints;

    /// <summary>
    /// Reads the current contents of the source. The source's configured <see cref="DataOptions.Request"/> is applied first,
    /// and the run's request can only narrow the result.
    /// </summary>
    /// <exception cref="DataRequestException">The table cannot satisfy the request.</exception>
    /// <exception cref="MalformedInputException">The source is missing or damaged.</exception>
    public static SiteRows Open(DataOptions source, DataRequest request)
    {
        RequireValid(request);
        return Select(SourceRows.Snapshot(source, TakesAll(source.Request) && TakesAll(request)), source, request);
    }

    /// <summary>Opens a local table for immediate training, without taking a snapshot.</summary>
    /// <param name="directory">A directory that overrides the configured location of the file; null for no override.</param>
    public static SiteRows OpenLocal(DataOptions source, string? directory) =>
        Select(SourceRows.ForTraining(source, directory, TakesAll(source.Request)), source, DataRequest.None);

    /// <summary>
    /// Opens the rows for a study. A study has no label, so the table's configured label column is treated as an ordinary
    /// column.
    /// </summary>
    /// <param name="columns">The columns that the study names.</param>
    /// <param name="keepsLabel">
    /// Whether the study trains a model, so that the label is resolved as for any other training.
    /// </param>
    /// <param name="cache">Keeps a file's rows for later studies. Databases and folders are always read again.</param>
    /// <param name="stride">See <see cref="SourceRows.Sample"/>.</param>
    /// <inheritdoc cref="Open"/>
    public static SiteRows OpenForStudy(DataOptions source, DataRequest request, IReadOnlyList<string> columns,
        bool keepsLabel = false, TableCache? cache = null, int stride = 1)
    {
        RequireValid(request);
        (source, request) = keepsLabel ? (source, request.With(columns))
            : (WithoutLabel(source, columns), ForStudy(request, columns));
        SiteRows From(SourceRows all) => Select(all.Sample(stride), source, request, isForTraining: false, keepsLabel);
        if (stride > 1 || source.Source != DataSource.Csv || cache?.Open(source.Csv.PathIn(null)) is not { } file)
        {
            return From(SourceRows.Snapshot(source, isReadNext: false));
        }

        // Runs can share these rows, because they hold nothing that disposing would release.
        DataOptions rest = source with { Csv = source.Csv with { Table = NoOptions } };
        long derived = (request.Derive?.Count ?? 0) + (source.Request.Derive?.Count ?? 0);
        return file.Get((rest, SourceRows.KeyOf(source.Csv.Table), request, keepsLabel),
            () => From(SourceRows.Cached(source, file)),
            rows => new[] { rows.Offered, rows.Derived, rows.Table }.Distinct().Sum(table => table.Bytes)
                + (16 * derived * rows._source.Table.Lines.Length));
    }

    /// <summary>Opens a local table for a study that runs immediately, without taking a snapshot.</summary>
    /// <inheritdoc cref="OpenLocal"/>
    public static SiteRows OpenLocalForStudy(DataOptions source, string? directory, IReadOnlyList<string> columns,
        bool keepsLabel = false)
    {
        source = keepsLabel ? source with { Request = source.Request.With(columns) with { Label = source.Label } }
            : WithoutLabel(source with { Request = ForStudy(source.Request, columns) }, columns);
        return Select(SourceRows.ForTraining(source, directory, isReadNext: false), source, DataRequest.None,
            isForTraining: false, keepsLabel);
    }

    /// <summary>
    /// Selects the rows that have one of the given fingerprints. The result is valid until this instance is disposed.
    /// </summary>
    /// <exception cref="DataRequestException">No row has one of the given fingerprints.</exception>
    public SiteRows Only(IReadOnlySet<ulong> fingerprints)
    {
        long[] lines = [.. Table.Lines.Where((_, row) => fingerprints.Contains(Fingerprints[row]))];
        const string Problem = "the table no longer contains any of the rows that it had when the run started.";
        Table table = lines.Length == 0 ? throw new DataRequestException(Table.Profile.Source, Problem, Problem)
            : lines.Length == Table.Lines.Length ? Table : Table.Select(Table.Options, lines, isReadNext: false);
        return new SiteRows(_source, ownsSource: false, table, Data, Notes)
        {
            _series = _series, _times = _times, _ids = _ids, Warnings = Warnings,
        };
    }

    /// <summary>Returns these rows with other <see cref="Fingerprints"/>. Disposing either instance releases both.</summary>
    /// <param name="ids">One for each row of the source.</param>
    public SiteRows WithIds(ulong[] ids) => new(_source, _ownsSource, Table, Data, Notes)
    {
        _series = _series, _times = _times, _ids = ids, Warnings = Warnings, Offered = Offered, Derived = Derived,
        ComputesColumns = ComputesColumns,
    };

    /// <summary>
    /// Returns whether each line is a test row. The split depends only on the source, not on the filter or the label.
    /// </summary>
    public bool[] AreTestRows(IReadOnlyList<long> lines, double share, ulong seed) => _source.AreTestRows(lines, share, seed);

    /// <summary>Returns the side of each selected row in the <see cref="HoldOut"/>.</summary>
    /// <inheritdoc cref="HoldOut.Draw"/>
    public Side[] DrawSides(string? siteColumn = null)
    {
        Side[] all = HoldOut.Draw(_source, Data.TestShare, siteColumn);
        return all.Length == Table.Lines.Length ? all : Array.ConvertAll(Table.Lines, line => all[_source.RowOf(line)]);
    }

    /// <summary>Returns each line's value in <see cref="TimeColumn"/>, or null if there is no such column.</summary>
    public double[]? TimesOf(IEnumerable<long> lines) => _times?.Select(lines);

    /// <summary>Reads columns of the selected rows. A forecast's time column comes with its calendar.</summary>
    public ValueColumn[] ReadColumns(List<(ColumnProfile Column, IReadOnlyList<string>? Levels)> columns)
    {
        CalendarColumn? calendar = _times?.Calendar;
        int at = columns.FindIndex(each => calendar is not null && DataRequest.Names([TimeColumn!], each.Column.Name));
        if (at < 0)
        {
            return new ValueReader(Table, columns).Run();
        }

        (ColumnProfile time, double[]? days) = (columns[at].Column, calendar!.Days is null ? null : TimesOf(Table.Lines));
        bool isText = days is not null && time is not { Kind: ColumnKind.Number or ColumnKind.Date, Doubt: null };
        List<ValueColumn> read = [.. new ValueReader(Table, [.. columns.Where((_, place) => !isText || place != at)]).Run()];
        if (isText)
        {
            read.Insert(at, new ValueColumn(time with { Kind = ColumnKind.Date, Doubt = null }, days!, words: null));
        }

        days = calendar.Zone is { } zone ? Array.ConvertAll(read[at].Values.ToArray(), zone.ToLocal) : days;
        read[at] = read[at] with
        {
            Calendar = calendar.Kind, LocalTimes = days ?? read[at].LocalTimes, HasStatedZone = calendar.Zone is not null,
        };
        return [.. read];
    }

    /// <summary>Returns the people behind the rows with these ascending line numbers.</summary>
    public People PeopleOf(long[] lines) => _source.PeopleOf(lines);

    /// <summary>
    /// Returns for each selected row the fingerprint of its person's first offered row, so that a person is recognised whichever
    /// of their rows a filter selects.
    /// </summary>
    public ulong[] FingerprintsOfPeople()
    {
        People people = PeopleOf(Offered.Lines);
        ulong[] first = [.. _source.Select(AllFingerprints, Offered.Lines).Index().DistinctBy(row => people[row.Index])
            .Select(row => row.Item)];
        return Array.ConvertAll(Table.Lines, line => first[people[Array.BinarySearch(Offered.Lines, line)]]);
    }

    /// <summary>Rejects a schema that uses a column excluded by the site or the request.</summary>
    /// <param name="isOfRun">
    /// Whether the schema comes from a seed node. A schema in the site's configuration file overrides <c>data.csv.ignored</c>.
    /// </param>
    /// <exception cref="DataRequestException">The schema uses an excluded column.</exception>
    public void RequireOffered(Schema schema, bool isOfRun)
    {
        HashSet<string> excluded = [.. (isOfRun ? Table.Options.Ignored.Concat(Table.Options.Owners()) : Table.Options.Unused).Select(Wording.Key)];
        if (schema.Columns.Select(column => column.Name).Append(schema.Label.Name).FirstOrDefault(name => excluded.Contains(Wording.Key(name))) is { } used)
        {
            throw new DataRequestException(
                Table.Profile.Source, $"the run's schema uses the column \"{used}\", which is excluded by one of the data "
                    + "settings \"ignored\", \"columns\", \"key\" or \"group\". Remove the column from the schema, or change "
                    + "that setting.",
                $"the run's schema uses \"{used}\", but the site offers no such column to this run.")
            {
                Problem = DataProblem.NoColumn,
            };
        }
    }

    /// <summary>
    /// Keeps the rows readable after <see cref="Dispose"/>. The garbage collector then releases their snapshot.
    /// </summary>
    public SiteRows Retain()
    {
        _source.IsRetained = true;
        return this;
    }

    public void Dispose()
    {
        if (_ownsSource)
        {
            Table.TakeKept()?.Dispose();
            _source.Dispose();
        }
    }

    /// <summary>
    /// Whether the request selects the whole table. If so, caching the values from the first scan avoids a second pass over the
    /// file.
    /// </summary>
    private static bool TakesAll(DataRequest request) => request is { Where: null, Derive: null, Columns: [], Ignored: [] };

    private static SplitKind ChooseSplit(DataRequest request, DataOptions own) => request switch
    {
        { Shuffled: true } => SplitKind.Shuffled,
        { SharesHoldOut: true } => SplitKind.Shared,
        _ => own.Split,
    };

    private static void RequireValid(DataRequest request)
    {
        if (request.Validate() is var (setting, problem))
        {
            throw new DataRequestException($"data.{setting}", problem, $"data.{setting}: {problem}");
        }
    }

    /// <summary>
    /// Adds a study's columns to the request and removes the label. The implicit <c>site</c> column is not added, because the
    /// table need not contain it; a real column of that name is used only if the request already lists it.
    /// </summary>
    private static DataRequest ForStudy(DataRequest request, IReadOnlyList<string> columns) =>
        request.With(columns.Where(column => Wording.Key(column) != "site")) with { Label = null, Regression = null };

    private static DataOptions WithoutLabel(DataOptions source, IReadOnlyList<string> analysed) => source with
    {
        Schema = null,
        AgreedSchema = null,
        Csv = source.Csv with { Table = source.Csv.Table with { Label = null, IsRegression = false, Analysed = analysed } },
        Request = source.Request with
        {
            Label = null,
            Regression = null,
            Columns = source is { Request.Columns: [_, ..] offered, Label: { } label } ? [.. offered, label] : source.Request.Columns,
        },
    };

    private static SiteRows Select(SourceRows source, DataOptions data, DataRequest request, bool isForTraining = true,
        bool needsLabel = true)
    {
        try
        {
            List<string> notes = [];
            (Table offered, Table whole) = Narrow(source.Table, data.Request, isOfRun: false, isForTraining, notes);
            (Table table, Table derived) = ReferenceEquals(request, data.Request) ? (offered, offered)
                : Narrow(offered, request.Beyond(data.Request), isOfRun: true, isForTraining, notes);
            if (needsLabel && table.Options.Label is null)
            {
                const string Problem =
                    "neither the run nor the data set specifies the column to predict. Set data.label in the run file.";
                throw new DataRequestException(table.Profile.Source, Problem, Problem) { Problem = DataProblem.NoColumn };
            }

            // A wrong group column is reported here, with the other faults of the table.
            _ = source.People;
            CsvOptions csv = data.Csv with { TestShare = request.TestShare ?? data.TestShare };
            string? time = needsLabel ? request.TimeColumn ?? data.Request.TimeColumn : null;
            RowTimes? times = time is null ? null : RowTimes.Read(time, whole, time == data.Request.TimeColumn ? whole : offered,
                request.Beyond(data.Request), table.Options.Label, data.HorizonUnit);
            if (times is not null)
            {
                table = data.ReadsJoinedTime && times.Joined is { } joined ? joined.AddTo(table, replacesParts: true) : table;
                notes.Add(NoteOnTimes(times.Whole.Profile.Find(times.Name)!, source.People));
            }

            IReadOnlyList<string> named = (ReferenceEquals(request, DataRequest.None) ? data.Request : request).Ignored;
            bool MayRead(string name) => !DataRequest.Names([.. table.Options.Owners(), table.Options.Label!], name)
                && (!DataRequest.Names(table.Options.Ignored, name)
                    || (DataRequest.Names(named, name) && DataRequest.Names(table.Options.Unused, name)));
            var rows = new SiteRows(source, ownsSource: true, table,
                data with { Csv = csv, Split = ChooseSplit(request, data) }, notes)
            {
                Offered = offered, Derived = derived, _times = times,
                ComputesColumns = (request.Derive ?? data.Request.Derive) is not null,
                _series = needsLabel && time is null && csv.TestShare > 0 ? new(() => TimeSeries.Find(whole, MayRead)) : null,
            };
            bool groupsOverlap = time is not null && rows.People.Repeat
                && new TimeSplit(rows.TimesOf(table.Lines)!, rows.People).Overlaps(csv.TestShare);
            rows.Warnings = new(needsLabel ? WithheldPredictor.Find(table) : [], groupsOverlap)
            {
                UnknownAllowed = [.. SchemaFit.ListUnknownAllowed(table.Options, [.. table.Layout.Names])],
                UnknownIgnored = IgnoredColumns.ListUnknown(offered),
            };
            return rows;
        }
        catch
        {
            source.Dispose();
            throw;
        }
    }

    private static string NoteOnTimes(ColumnProfile times, People people) => $"the latest rows by \"{times.Name}\" are held out"
        + (people.Repeat ? ", together with the earlier rows of the same groups" : "")
        + (times.Missing > 0 ? $"; rows without a time ({times.Missing}) count as the earliest" : "");

    private static (Table Narrowed, Table Derived) Narrow(
        Table table, DataRequest request, bool isOfRun, bool isReadNext, List<string> notes)
    {
        if (request.Label == DataRequest.NoLabel)
        {
            table = Derivation.AddNoLabel(table);
        }

        Derivation? derivation = new RequestedColumns(table, request, isOfRun).Derive();
        table = derivation?.Table ?? table;
        notes.AddRange(derivation?.Notes ?? []);
        var columns = new RequestedColumns(table, request, isOfRun);
        TableOptions options = columns.Options();
        notes.AddRange(columns.Notes);
        notes.AddRange((request with { Label = options.Label, Ignored = options.Ignored }).LeakWarnings());
        long[] lines = table.Lines;
        if (request.Where is { } where)
        {
            RowFilter filter = RowFilter.Parse(where);
            foreach (string name in filter.Columns)
            {
                columns.Offered(name, "where");
            }

            var selector = new TableEvaluator(table, "data.where", filter.ToExpression());
            lines = selector.LinesWhere(filter.ToExpression());
            string all = table.Lines.Length == 1 ? "1 row" : $"{table.Lines.Length} rows";
            notes.AddRange([$"data.where selects {lines.Length} of {all}: {filter}", .. selector.Notes]);
            if (lines.Length == 0)
            {
                throw new DataRequestException(
                    table.Profile.Source, string.Join("; ", ["no row matches data.where = "
                        + $"\"{filter}\"", .. selector.Notes]) + ". Correct the filter.",
                    $"the site cannot provide rows for data.where = \"{filter}\". Widen the filter.")
                {
                    Problem = DataProblem.NoRow,
                };
            }
        }

        derivation?.RequireDefined(lines);
        Table narrowed = ReferenceEquals(options, table.Options) && lines.Length == table.Lines.Length ? table : table.Select(options, lines, isReadNext);
        if (options.Label is not null && (request.Label is not null || request.Regression is not null))
        {
            RequestedColumns.RequireLabelFits(narrowed, request);
        }

        return (narrowed, table);
    }
}
