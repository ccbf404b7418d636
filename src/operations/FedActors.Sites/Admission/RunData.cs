using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Admission;

/// <summary>A site's table or images as used by one run. Every run gets the present contents of the source.</summary>
internal sealed class RunData : IDisposable
{
    private int _excluded;

    /// <summary>The table as it was read for the run; null if nothing needs it any more.</summary>
    public SiteRows? Opened { get; init; }

    /// <summary>Null unless the run has a filter or expressions.</summary>
    public ExpressionReview? Expressions { get; set; }

    /// <summary>The selected rows; null if the data do not come from a table at the site.</summary>
    public SiteRows? Rows { get; private set; }

    /// <summary>Null unless a node has read a table.</summary>
    public RunRows? Known { get; set; }

    /// <summary>The people of a run with <c>person-privacy</c>, which has no other data; otherwise null.</summary>
    public PrivatePart? Private { get; init; }

    /// <summary>The rows that a run of analyses uses; null for a training run.</summary>
    public SiteStudy? Study { get; set; }

    /// <summary>The number of selected rows that training in rounds neither learns from nor tests on.</summary>
    public int HeldBack => _excluded + (Rows?.SettledSides?.Count(side => side == Side.Withheld) ?? 0);

    /// <summary>The line numbers of the rows of a table that the run uses.</summary>
    public long[] Lines => Study?.Table.Lines ?? Rows!.Table.Lines;

    public ulong[] Fingerprints => Study?.Table.Fingerprints ?? Rows!.Fingerprints;

    public People People => Study?.Table.People ?? Rows!.People;

    /// <inheritdoc cref="SiteRows.Owners"/>
    public IEnumerable<(ulong Row, ulong Person)>? Owners { get => field ?? Rows?.Owners; init; }

    /// <summary>How many rows one person can have. All offered rows count, so that a refusal reveals no selection.</summary>
    public UnitCounts RowCounts =>
        field ??= Opened is null ? UnitCounts.Examples : UnitCounts.Measure(Opened.Offered, ProtectedUnit.Row);

    /// <summary>How the table of a study was read. These notes must not leave the site.</summary>
    public IReadOnlyList<string> StudyNotes { get; init; } = [];

    public RowWarnings Warnings { get => field ?? Rows?.Warnings ?? RowWarnings.None; init; }

    /// <summary>Whether the node reads the data itself and can therefore describe them.</summary>
    public bool IsDescribed => this is not { Rows: null, Pictures: null, Study: null, Private: null };

    /// <summary>The schema inferred from the site's images; null if the site has no images.</summary>
    public Schema? Pictures { get; private init; }

    /// <inheritdoc cref="ImageFolder.MayStayGrey"/>
    public bool HasGreyPictures { get; private init; }

    /// <summary>See <see cref="LabelledImages.CountByClass"/>.</summary>
    public IReadOnlyList<long>? PicturesByClass { get; private init; }

    /// <summary>Whether settings list the classes of the images.</summary>
    public bool StatesClasses { get; private init; }

    /// <summary>
    /// Whether the node reads its data using the run's schema. A data set that is partitioned across nodes needs no schema,
    /// because all nodes read it in the same way.
    /// </summary>
    public static bool FollowsSchema(NodeOptions options) => options is { Centre: null, Federation.Data: { Centres: 1 } data }
        && (data.IsTable || data.Source == DataSource.Pictures);

    /// <summary>
    /// Whether the selection of the node's data, or the way they are read, depends on the run. If so, the data cannot be
    /// prepared in advance.
    /// </summary>
    public static bool DependsOnRun(NodeOptions node, bool hasTrainer) =>
        node.DataSets.Count > 0 || (!hasTrainer && FollowsSchema(node));

    /// <summary>Whether the node trains only with code that runs bring, so that it has nothing to prepare.</summary>
    public static bool AwaitsCode(NodeOptions node, bool hasTrainer) =>
        !hasTrainer && node.Federation is { Data.Source: DataSource.None, DrawsUpdates: false, Model.IsOfSiteCode: false };

    /// <param name="hasTrainer">Whether the data are read by the host program's own trainer.</param>
    /// <exception cref="DataRequestException">The data cannot satisfy the request.</exception>
    /// <exception cref="MalformedInputException">The data are missing or damaged.</exception>
    public static RunData Open(NodeOptions options, DataRequest request, SchemaLabel? label, bool hasTrainer)
    {
        DataOptions data = options.Federation.Data;
        bool isOwn = !hasTrainer && FollowsSchema(options);
        if (isOwn && data.IsTable)
        {
            SiteRows rows = OpenTable(data, request, label);
            return new RunData { Opened = rows, Rows = rows };
        }

        RequireNoChoice(data, request);
        if (!isOwn)
        {
            return new RunData();
        }

        (string directory, ImageOptions wanted) = (ImageSource.DirectoryOf(data), ImageSource.OptionsOf(data));
        return new RunData
        {
            Pictures = LabelledImages.Look(directory, wanted),
            PicturesByClass = LabelledImages.CountByClass(directory, wanted),
            StatesClasses = wanted.Classes is not [],
            HasGreyPictures = ImageFolder.MayStayGrey(directory, wanted),
        };
    }

    /// <summary>Gives the rows of a training run their lasting ids.</summary>
    /// <inheritdoc cref="RowRecord.Recognise"/>
    public void Recognise(RowRecord record, bool needsKey)
    {
        Rows = RunRows.Recognise(record, Rows!, needsKey, out RecognisedRows recognised);
        TableOptions options = Rows.Table.Options;
        IEnumerable<string> read = SiteTable.Offered(Rows.Table.Profile, options).Select(column => column.Name);
        Known = new(recognised, recognised.FollowColumns(read.Append(options.Label!), Rows.ComputesColumns));
    }

    /// <summary>Restricts the data to the rows that have the given fingerprints (row hashes).</summary>
    public void Keep(ulong[] fingerprints)
    {
        _excluded += Rows is null ? 0 : Rows.Fingerprints.Length - fingerprints.Length;
        Study = Study?.Only(fingerprints);
        Rows = Rows is null || fingerprints.Length == Rows.Fingerprints.Length ? Rows : Rows.Only(fingerprints.ToHashSet());
    }

    public void Dispose() => Opened?.Dispose();

    /// <summary>
    /// Opens the table with the label column named in the run's schema. If the table has no such column, the site's configured
    /// label column is used.
    /// </summary>
    public static SiteRows OpenTable(DataOptions data, DataRequest request, SchemaLabel? label)
    {
        if (request.Label is not null || label is null || (data.Label is { } own && Wording.Key(own) == Wording.Key(label.Name)))
        {
            return SiteRows.Open(data, request);
        }

        if (data.Label is not null)
        {
            SiteRows rows = SiteRows.Open(data, request);
            if (rows.Table.Profile.Find(label.Name) is null)
            {
                return rows;
            }

            rows.Dispose();
        }

        return SiteRows.Open(data,
            request with { Label = label.Name, Regression = request.Regression ?? (label.IsClass ? false : null) });
    }

    /// <summary>
    /// Rejects a request that selects rows or columns, because selection is supported only for a site's table. The request is
    /// accepted if the node's configuration already makes the same selection.
    /// </summary>
    private static void RequireNoChoice(DataOptions data, DataRequest request)
    {
        bool choosesRows = request is not { Where: null, Derive: null, TimeColumn: null, Columns: [] };
        bool choosesColumns = data.IsTable && (request.Label is not null || request.Ignored.Count > 0);
        if ((choosesRows || choosesColumns)
            && request with { Set = null, Shuffled = null, Table = null }
                != data.RequestForSites with { Set = null, Shuffled = null, Table = null })
        {
            const string Problem =
                "the run selects rows or columns, but the site's data is not its own table";
            throw new DataRequestException("data.source",
                $"{Problem}. Set data.source to \"csv\" or \"sql\", with data.centres = 1, or remove the selection from the "
                + "run.", Problem);
        }
    }
}
