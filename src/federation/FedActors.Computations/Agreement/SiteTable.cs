namespace FedActors.Computations.Agreement;

/// <summary>
/// A site's description of its table before a run starts: column names, types, levels and orders of magnitude. The description
/// contains no rows or sums.
/// </summary>
/// <param name="Label">The name of the label column in the site's file.</param>
/// <param name="Columns">The other columns, in file order.</param>
internal sealed record SiteTable(string Label, IReadOnlyList<SiteColumn> Columns)
{
    /// <summary>The classes that have enough rows to be disclosed, in the site's spelling; null for regression.</summary>
    public IReadOnlyList<string>? Classes { get; init; }

    /// <summary>Whether the label also has a class that is too rare at this site to disclose.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasRareClass { get; init; }

    /// <summary>Whether frequent classes are missing from <see cref="Classes"/>, because nobody has allowed the label.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WithholdsClasses { get; init; }

    /// <summary>Whether the site's settings list the classes of its images, so that it may have few or none of one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool StatesClasses { get; init; }

    /// <summary>The channels, height and width of the site's images; null for a table.</summary>
    public IReadOnlyList<int>? Picture { get; init; }

    /// <summary>
    /// Whether all images are grey, and the site leaves their channels to the run. <see cref="Picture"/> has three even so.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsGrey { get; init; }

    /// <summary>Whether the run's network would get many clipped values from this table.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasPeaks { get; init; }

    /// <summary>For regression, the base-2 exponent of the label's scale, as in <see cref="SiteColumn.Magnitude"/>.</summary>
    public int Magnitude { get; init; }

    /// <summary>The base-2 logarithm of the number of rows, rounded up.</summary>
    public int RowsMagnitude { get; init; }

    /// <summary>The site's additional missing-value markers, as in <see cref="Schema.MissingWords"/>; null for none.</summary>
    public IReadOnlyList<string>? MissingWords { get; init; }

    /// <summary>Whether the site also contributes column sums: counts, means and sums of squares.</summary>
    public bool GivesSums { get; init; } = true;

    /// <summary>
    /// The site's disclosure threshold, which the seed node applies to totals; null if the site has no threshold.
    /// </summary>
    public int? CellMin { get; init; }

    /// <summary>Set by <see cref="AuthorsTables"/>; null from a node.</summary>
    [JsonIgnore]
    public FitThreshold? AuthorsFit { get; init; }

    /// <summary>The fewest sites with which this site trains, by its policy or approval; null if it has no minimum.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? SitesMin { get; init; }

    /// <summary>All that a site states before a run with <c>person-privacy</c>; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SitePrivacy? Privacy { get; init; }

    /// <summary>Null if the site needs fixed sites, as regions do.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SiteConsent? Consent { get; init; }

    /// <summary>
    /// The terms on which a site below its threshold takes part without its rows. It then has no <see cref="Consent"/>, because
    /// its rows are safe only among fixed sites.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SiteConsent? IdleConsent { get; init; }

    /// <summary>The terms of a site that needs fixed sites in an exact study.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SiteConsent? FixedTerms { get; init; }

    /// <summary>A bound on the rows of one person. Null stands for one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? RowsPerPerson { get; init; }

    /// <inheritdoc cref="SiteRows.SeriesColumn"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? SeriesColumn { get; init; }

    /// <inheritdoc cref="SiteRows.HasSeriesDates"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasSeriesDates { get; init; }

    /// <summary>Whether a study's rows are ordered by a time column.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasTimes { get; init; }

    /// <summary>Whether a model's test rows have groups or times.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasDependentRows { get; init; }

    /// <summary><see cref="People.RowsTypical"/> for training in rounds; null if each row stands alone.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? GroupSize { get; init; }

    /// <inheritdoc cref="Study.GroupName"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? GroupName { get; init; }

    /// <summary>Null for a run that cannot use the shared hold-out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SiteHoldOut? HoldOut { get; init; }

    /// <summary>Null from a site that keeps no record of its rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RowMemory? Memory { get; init; }

    /// <summary>The site uses one in this many rows, because its node lacks memory; null if it uses all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Stride { get; init; }

    /// <summary>Whether the site lacks the permission to add classes or categories to a masked study that has begun.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WithholdsNewWords { get; init; }

    /// <summary>
    /// Whether the site has fewer rows than its disclosure threshold. Such a site discloses only its column names and whether
    /// each column is numeric.
    /// </summary>
    public bool IsSmall { get; init; }

    /// <summary>
    /// The names in the run's <c>data.ignored</c> that match no column offered by the site; null if there are none.
    /// </summary>
    public IReadOnlyList<string>? Lacks { get; init; }

    /// <inheritdoc cref="TableOptions.ListConfirmations"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Confirmation>? Confirmations { get; init; }

    /// <summary>Null unless the sites compare their values.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ValueOffer? Offer { get; init; }

    /// <summary>For a region in an analysis run, the tables of its sites by name; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, SiteTable>? Parts { get; init; }

    /// <summary>Describes a site's images, subject to the site's disclosure threshold.</summary>
    /// <param name="pictures">The schema that the site derives from its own images.</param>
    /// <param name="counts">The number of images of each class; null for a public data set.</param>
    /// <param name="statesClasses">Whether the class names come from the site's settings, and not from its images.</param>
    public static SiteTable Of(Schema pictures, IReadOnlyList<long>? counts, bool statesClasses, int cellMin)
    {
        long images = counts?.Sum() ?? 0;
        return new(pictures.Label.Name, [])
        {
            Classes = [.. pictures.Label.Classes.Where((_, i) => counts is null || statesClasses || counts[i] >= cellMin)],
            StatesClasses = statesClasses && counts is not null,
            Picture = pictures.Picture!.ToArray(),
            RowsMagnitude = images < cellMin ? 0 : (int)Math.Ceiling(Math.Log2(images)),
            GivesSums = images >= cellMin,
            CellMin = cellMin,
        };
    }

    /// <summary>
    /// Describes a site's table, subject to the site's disclosure threshold. Columns that the site or the run excludes are
    /// omitted.
    /// </summary>
    /// <exception cref="MalformedInputException">The table has no label column.</exception>
    public static SiteTable Of(TableProfile profile, TableOptions options, int cellMin)
    {
        ColumnProfile answer = SchemaFit.Require(profile, options.Label!);
        bool isSmall = profile.Rows < cellMin;
        SiteColumn Describe(ColumnProfile column) => isSmall && column is { Kind: ColumnKind.Number or ColumnKind.Date, Present: > 0 }
            ? new SiteColumn(column.Name, column.Kind)
            : SiteColumn.Of(column, cellMin, SchemaFit.ValuesOf(options, column.Name)).MarkStamp(column, options, cellMin);
        IReadOnlyList<string>? classes =
            options.IsRegression ? null : SiteColumn.Named(answer, cellMin, SchemaFit.ValuesOf(options, answer.Name));
        var named = new CategoryIndex(classes ?? []);
        bool withholds = classes is not null && FrequentLevels.ListWithheld(answer, cellMin).Any();
        return new SiteTable(answer.Name, [.. Offered(profile, options).Select(Describe)])
        {
            Classes = classes,
            WithholdsClasses = withholds,
            HasRareClass = !withholds && classes is [_, ..] && answer.Categories.Any(own => named.Of(own.Value) < 0),
            Magnitude = options.IsRegression ? SiteColumn.MagnitudeOf(answer, cellMin) : 0,
            MissingWords = profile.MissingWords.Count > 0 ? profile.MissingWords : null,
            RowsMagnitude = isSmall ? 0 : (int)Math.Ceiling(Math.Log2(profile.Rows)),
            GivesSums = !isSmall,
            CellMin = cellMin,
            IsSmall = isSmall,
            Confirmations = options.ListConfirmations(),
        };
    }

    /// <summary>Describes the rows that a training run selects, counting people for the threshold.</summary>
    public static SiteTable Of(SiteRows rows, int cellMin) => Of(PeopleProfile.Of(rows, cellMin), rows.Table.Options, cellMin)
        .AddSlots(rows.Table, rows.People.RowsMin(cellMin)) with
    {
        RowsPerPerson = cellMin > 1 && rows.People.Repeat ? rows.RowsPerPerson : null,
        GroupSize = rows.People.Repeat && rows.People.All >= cellMin ? rows.People.RowsTypical : null,
        SeriesColumn = rows.People.All >= cellMin ? rows.SeriesColumn : null,
        HasSeriesDates = rows.People.All >= cellMin && rows.HasSeriesDates,
        HoldOut = rows.Data.Split == SplitKind.Shared
            ? new(IsNeeded: false, HasCopies: rows.People.All >= cellMin && rows.TestsOnCopies)
            : null,
    };

    /// <summary>Applies <see cref="ClippingCheck"/> with the scales that the site's own sums would give.</summary>
    public static bool FindPeaks(SiteRows rows, ModelKind kind, int cellMin, int rowsMin) => ClippingCheck.ListClipped(
        from column in Offered(rows.Table.Profile, rows.Table.Options)
        where column.PassedOver is null && ClippingCheck.Matters(kind, rows.Table.FindSupplied(column.Name)?.Slot is not null)
        let told = NumberDisclosure.Limit(column, column.Present, cellMin, isMasked: false)
        where told.Present > 0
        select (column, told.Mean, told.Squares > 0 ? Math.Sqrt(told.Squares / told.Present) : 1),
        Math.Max(rowsMin, DataSetRules.CellMinDefault)) is not [];

    /// <summary>Returns the column with the given name, ignoring differences in spelling, or null.</summary>
    public SiteColumn? Find(string name) => NameIndex.Find(Columns, column => column.Name, name);

    /// <summary>Returns the terms that the site has stated, whether or not its sites may change.</summary>
    public SiteConsent? FindTerms() => Consent ?? IdleConsent ?? FixedTerms;

    /// <summary>Returns the magnitudes that <see cref="UnitCheck"/> compares. A study has its label among the columns.</summary>
    public ColumnMagnitude[] ListMagnitudes()
    {
        List<ColumnMagnitude> found = [.. Columns
            .Where(each => each is { Kind: ColumnKind.Number, Words: null, IsBinary: false, IsPercent: false, PassedOver: null })
            .Where(each => each.Calendar is null)
            .Select(each => new ColumnMagnitude(each.Name, each.Magnitude, DataRequest.Names([Label], each.Name)))];
        if (Classes is null && Label.Length > 0 && !Columns.Any(each => DataRequest.Names([Label], each.Name)))
        {
            found.Add(new(Label, Magnitude, IsLabel: true));
        }

        return IsSmall ? [] : [.. found];
    }

    /// <summary>Returns the sites' answers under their names, or null. A site in a region also answers for the region.</summary>
    public static Confirmation[]? ListConfirmations(IEnumerable<(string Site, SiteTable Table)> sites)
    {
        static IEnumerable<Confirmation> Sign(string site, SiteTable table) =>
            (table.Confirmations ?? []).OfType<Confirmation>().Select(answer => answer with { Site = site });
        static IEnumerable<Confirmation> SignParts(string region, SiteTable table) => table.Parts?
            .SelectMany(part => Sign(region, part.Value).Concat(Sign($"{region}/{part.Key}", part.Value))) ?? [];
        Confirmation[] all = [.. sites.SelectMany(each => Sign(each.Site, each.Table).Concat(SignParts(each.Site, each.Table)))];
        return all is [] ? null : all;
    }

    /// <summary>Returns the findings on the sites that use only a sample. A region stands for its sites.</summary>
    public static IEnumerable<Finding> ListSamples(IEnumerable<(string Site, SiteTable Table)> sites) =>
        from each in sites
        let stride = (each.Table.Parts?.Values ?? [each.Table]).Max(own => own.Stride)
        where stride is not null
        select new Finding.SampledRows(each.Site, stride.Value);

    /// <summary>Returns the warning for tables of which one looks like a time series, or null.</summary>
    public static string? SeriesWarning(IEnumerable<SiteTable?> sites) =>
        sites.Select(site => site?.SeriesColumn).FirstOrDefault(name => name is not null) is { } column
            ? TimeSeries.Warning(ShownText.OneLine(column, 100, '?').Replace('`', '\'')) : null;

    /// <summary>Returns the threshold in rows for totals over these sites whose people are not counted.</summary>
    public static int RowsMin(int cellMin, IEnumerable<SiteTable?> sites) =>
        Threshold.RowsMin(cellMin, sites.Max(site => site?.RowsPerPerson) ?? 1);

    /// <summary>Returns the agreed label with a site's name for it, and what becomes of its undisclosed classes.</summary>
    public static SchemaLabel LabelOf(SchemaLabel agreed, SiteRows rows, int cellMin)
    {
        Table table = rows.Table;
        var classes = new CategoryIndex(agreed.Classes);
        ColumnProfile? label = PeopleProfile.Of(rows, cellMin).Find(table.Options.Label!);
        string[] rare = [.. (label?.Categories ?? [])
            .Where(own => own.Count < cellMin && classes.Of(own.Value) < 0).Select(own => own.Value)];
        bool withholds = label is not null && FrequentLevels.ListWithheld(label, cellMin).Any(own => classes.Of(own.Value) < 0);
        return agreed with
        {
            Name = table.Options.Label!, RareClasses = rare,
            OtherClass = withholds ? FrequentLevels.FindOther(agreed.Classes) : null,
        };
    }

    /// <summary>Returns the columns that a run may use as features.</summary>
    public static IEnumerable<ColumnProfile> Offered(TableProfile profile, TableOptions options)
    {
        HashSet<string> excluded = [.. options.Ignored.Concat(options.Owners()).Append(options.Label!).Select(Wording.Key)];
        return profile.Columns.Where(column => !excluded.Contains(Wording.Key(column.Name)));
    }

    private SiteTable AddSlots(Table table, int rowsMin) => this with
    {
        Columns = [.. Columns.Select(each => table.FindSupplied(each.Name)?.Slot is { } slot
            ? each.WithSlot(slot, table.Profile.Find(each.Name)!, rowsMin)
            : each)],
    };
}
