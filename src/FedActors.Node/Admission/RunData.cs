namespace FedActors.Node.Admission;

/// <summary>A site's own table or pictures as one run uses them, read afresh for that run.</summary>
internal sealed class RunData : IDisposable
{
    private SiteRows? _opened;

    /// <summary>The selected rows; null if the data are no table of the site's own.</summary>
    public SiteRows? Rows { get; private set; }

    /// <summary>The rows of a run of analyses; null if the run trains.</summary>
    public SiteStudy? Study { get; set; }

    /// <summary>Whether the node reads the data itself, so that it can describe them.</summary>
    public bool IsDescribed => this is not { Rows: null, Pictures: null, Study: null };

    /// <summary>How the site would read its pictures by itself; null if it has none.</summary>
    public Schema? Pictures { get; private init; }

    /// <summary>See <see cref="LabelledImages.CountByClass"/>.</summary>
    public IReadOnlyList<long>? PicturesByClass { get; private init; }

    /// <summary>
    /// Whether a node reads its data by a run's schema. Data that are divided among nodes are read alike by all of them.
    /// </summary>
    public static bool FollowsSchema(NodeOptions options) => options is { Centre: null, Federation.Data: { Centres: 1 } data }
        && (data.IsTable || data.Source == DataSource.Pictures);

    /// <summary>
    /// Whether runs choose among a node's data or say how they are read, so that nothing can be prepared before a run.
    /// </summary>
    public static bool DependsOnRun(NodeOptions node, bool hasTrainer) =>
        node.DataSets.Count > 0 || (!hasTrainer && FollowsSchema(node));

    /// <param name="hasTrainer">Whether a program's own trainer has the data.</param>
    /// <exception cref="DataRequestException">The data cannot meet the request.</exception>
    /// <exception cref="MalformedInputException">They are missing or damaged.</exception>
    public static RunData Open(NodeOptions options, DataRequest request, SchemaLabel? label, bool hasTrainer)
    {
        DataOptions data = options.Federation.Data;
        bool isOwn = !hasTrainer && FollowsSchema(options);
        if (isOwn && data.IsTable)
        {
            SiteRows rows = OpenTable(data, request, label);
            return new RunData { _opened = rows, Rows = rows };
        }

        RequireNoChoice(data, request);
        if (!isOwn)
        {
            return new RunData();
        }

        (string directory, ImageOptions wanted) = (ImageLoader.DirectoryOf(data), ImageLoader.OptionsOf(data));
        return new RunData
        {
            Pictures = LabelledImages.Look(directory, wanted),
            PicturesByClass = LabelledImages.CountByClass(directory, wanted),
        };
    }

    /// <summary>Leaves out all rows but these.</summary>
    public void Keep(ulong[] fingerprints)
    {
        Study = Study?.Only(fingerprints);
        Rows = Rows is null || fingerprints.Length == Rows.Fingerprints.Length ? Rows : Rows.Only(fingerprints.ToHashSet());
    }

    public void Dispose() => _opened?.Dispose();

    /// <summary>
    /// A label in the run's schema chooses the column of that name. A site without such a column calls its label otherwise.
    /// </summary>
    private static SiteRows OpenTable(DataOptions data, DataRequest request, SchemaLabel? label)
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
    /// Only a table of the site's own can be narrowed. A node that shares the run's file has applied the same request already.
    /// </summary>
    private static void RequireNoChoice(DataOptions data, DataRequest request)
    {
        bool choosesRows = request.Where is not null || request.Columns.Count > 0;
        bool choosesColumns = data.IsTable && (request.Label is not null || request.Ignored.Count > 0);
        if ((choosesRows || choosesColumns)
            && request with { Set = null, Shuffled = null } != data.RequestForSites with { Set = null, Shuffled = null })
        {
            const string Problem =
                "the run chooses rows or columns, and the site's data are not a table of its own to choose from";
            throw new DataRequestException("data.source",
                $"{Problem}. Use source = csv or sql with centres = 1, or remove the choice from the run.", Problem);
        }
    }
}
