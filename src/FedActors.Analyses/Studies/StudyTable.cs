namespace FedActors.Analyses.Studies;

/// <summary>
/// A site's columns for a study, before the sites have agreed on column types and levels. Incomplete rows are included.
/// </summary>
internal sealed class StudyTable
{
    private readonly long[] _lines;
    private readonly Lazy<ulong[]> _fingerprints;

    private StudyTable(ValueColumn[] columns, bool[] isRequired, long[] lines, int[]? groups, Lazy<ulong[]> fingerprints,
        params double[][] terms)
    {
        (Columns, IsRequired, _lines, Groups, _fingerprints) = (columns, isRequired, lines, groups, fingerprints);
        Terms = terms;
        CompleteRows = FindComplete([]);
    }

    public IReadOnlyList<ValueColumn> Columns { get; }

    /// <summary>The values of the terms with conditions, whose missing values differ from those of their columns.</summary>
    public double[][] Terms { get; }

    /// <summary>For each column, whether a missing value makes a row incomplete.</summary>
    public IReadOnlyList<bool> IsRequired { get; }

    /// <summary>The group of each row according to <c>data.csv.group</c>; null if the table has no groups.</summary>
    public int[]? Groups { get; }

    /// <summary>The positions of the complete rows.</summary>
    public int[] CompleteRows { get; }

    public int AllRows => _lines.Length;

    /// <summary>The people behind all rows.</summary>
    public People AllPeople => field ??= Groups is null ? People.OnePerRow(AllRows) : People.Of(Groups);

    /// <summary>The people behind the complete rows.</summary>
    public People People => field ??= AllPeople.Subset(CompleteRows);

    /// <inheritdoc cref="SiteRows.RowsPerPerson"/>
    public int RowsPerPerson { get; private init; } = 1;

    /// <summary>The number of complete rows.</summary>
    public int Rows => CompleteRows.Length;

    public int Incomplete => AllRows - Rows;

    /// <summary>The line numbers of the complete rows.</summary>
    public long[] Lines => field ??= Incomplete == 0 ? _lines : Array.ConvertAll(CompleteRows, row => _lines[row]);

    /// <summary>
    /// The fingerprints of the complete rows. The <see cref="SiteRows"/> must still be open when this property is first read.
    /// </summary>
    public ulong[] Fingerprints =>
        field ??= Incomplete == 0 ? _fingerprints.Value : Array.ConvertAll(CompleteRows, row => _fingerprints.Value[row]);

    /// <summary>The number of rows that <see cref="Only"/> has excluded.</summary>
    public int HeldBack { get; private set; }

    /// <summary>The site's settings for reading the table.</summary>
    public required TableOptions Options { get; init; }

    /// <inheritdoc cref="ColumnChoice.Skipped"/>
    public IReadOnlyList<(string Name, string Reason)> Skipped { get; private init; } = [];

    /// <inheritdoc cref="ColumnChoice.Unreadable"/>
    public IReadOnlyList<ColumnProfile> Unreadable { get; private init; } = [];

    /// <summary>
    /// The fraction of rows held out for testing a trained model. The run's setting takes precedence over the table's setting.
    /// </summary>
    public double TestShare { get; private init; }

    /// <summary>Each row's value in <c>data.time-column</c>; null if held-out rows are chosen at random.</summary>
    public double[]? Times { get; private init; }

    /// <summary>Each row's side in the <see cref="HoldOut"/>; null for an analysis, and for a split by time.</summary>
    public Side[]? Sides { get; private set; }

    /// <summary>Whether the source looks appended to itself, and that flatters the study's scores or standard errors.</summary>
    public bool HasCopies { get; private init; }

    /// <summary><see cref="Fingerprints"/> with those of the incomplete rows.</summary>
    public ulong[] AllFingerprints => _fingerprints.Value;

    /// <summary>The number of each row's series; null if the table is one series, or if the run reads no past.</summary>
    public double[]? Series { get; private init; }

    /// <inheritdoc cref="SiteRows.SeriesColumn"/>
    public string? SeriesColumn { get; private init; }

    /// <inheritdoc cref="SiteRows.HasSeriesDates"/>
    public bool HasSeriesDates { get; private init; }

    /// <summary>Returns a table that only has a number of rows.</summary>
    public static StudyTable WithoutColumns(int rows) =>
        new([], [], new long[rows], groups: null, new(() => new ulong[rows])) { Options = new TableOptions() };

    /// <exception cref="DataRequestException">A column is unavailable or cannot be read.</exception>
    public static StudyTable Read(
        SiteRows rows, StudyPlan plan, AnalysisNeeds needs, DividingColumn? key = null, SitePermissions permissions = default)
    {
        Table table = rows.Table;
        needs = needs.UsesFeatures ? needs.WithLabel(table.Options.Label!, table.Options.IsRegression) : needs;
        if (needs.Clusters.FirstOrDefault(name => !DataRequest.Names([table.Options.Group ?? ""], name)) is { } cluster)
        {
            string problem = $"cluster({cluster}) needs data.csv.group = {cluster} at each site. If the sites name their group "
                + "columns differently, write robust = true instead.";
            throw new DataRequestException(table.Profile.Source, problem, problem);
        }

        var choice = new ColumnChoice(table, plan, needs, key);
        (ColumnProfile Column, bool IsRequired)[] chosen = choice.Run();
        int[]? groups = table.Options.Group is null ? null : [.. table.Lines.Select((_, row) => rows.People[row])];
        ValueColumn[] values =
            rows.ReadColumns([.. chosen.Select(each => (each.Column, StudyNeeds.For(plan.Levels, each.Column.Name)))]);
        bool IsCategory(string name) =>
            StudyNeeds.IsSite(name) || DataRequest.Names(needs.Categorical, name)
                || StudyNeeds.For(plan.References, name) is not null;

        // An analysis reports every level, so it cannot combine the rare ones of a long list.
        bool IsTooLong(ValueColumn column) => !needs.UsesFeatures && column.Profile.LongList is not null;

        // Only a feature plan has hours and weekdays. The column that orders the rows must not jump with summer time.
        bool MayBeLocal(ValueColumn column) => needs.PlansFeatures && column.Profile.Kind == ColumnKind.Date
            && !DataRequest.Names([rows.TimeColumn ?? ""], column.Name);
        ValueColumn[] columns = [.. values
            .Select(each => MayBeLocal(each) ? each with { HasOffsets = table.FindSupplied(each.Name)?.HasOffsets } : each)
            .Select(column => IsCategory(column.Name) || IsTooLong(column)
                ? FewLevels(column.AsCategory(), table.Profile.Source) : column)];
        (ValueColumn[] texts, IReadOnlyList<(string Name, string Reason)> skipped) =
            needs.PlansFeatures ? PlannedColumns.ReadTexts(table, choice.Skipped, permissions) : ([], choice.Skipped);
        bool[] isRequired = [.. chosen.Select(each => each.IsRequired), .. new bool[texts.Length]];
        bool drawsSides = plan.HoldsOut && rows.TimeColumn is null;
        string? siteColumn = key is { NamesSites: true } ? key.Name : null;
        StudyTable read = new([.. columns, .. texts], isRequired, table.Lines, groups,
            new(() => plan.CountsPeople ? rows.FingerprintsOfPeople() : rows.Fingerprints), TermsOf(table, needs))
        {
            Options = table.Options, Skipped = skipped, Unreadable = choice.Unreadable, TestShare = rows.Data.TestShare,
            Series = needs.PlansFeatures && rows.TimeColumn is not null
                ? PlannedColumns.ReadSeries(rows, needs.SeriesColumn, groups)
                : null,
            Times = rows.TimesOf(table.Lines), SeriesColumn = rows.SeriesColumn, HasSeriesDates = rows.HasSeriesDates,
            RowsPerPerson = plan.CountsPeople ? 1 : rows.RowsPerPerson,
            Sides = drawsSides ? rows.DrawSides(siteColumn) : null,
            HasCopies = plan.HoldsOut ? rows.TestsOnCopies : !plan.CountsPeople && rows.HasCopies,
        };

        // A table that a key divides among sites needs all its rows until it is divided.
        return plan.CountsPeople && key is null ? read.OnePerPerson() : read;
    }

    /// <summary>Returns the table with the sides that a node has settled against its earlier runs.</summary>
    public StudyTable WithSides(Side[] sides)
    {
        if (sides.AsSpan().SequenceEqual(Sides))
        {
            return this;
        }

        var copy = (StudyTable)MemberwiseClone();
        copy.Sides = sides;
        return copy;
    }

    public StudyTable OnePerPerson() =>
        Groups is { } groups ? Subset([.. Enumerable.Range(0, AllRows).DistinctBy(row => groups[row])]) : this;

    /// <summary>Wraps columns that are already in memory. Missing values are allowed, and rows have no fingerprints.</summary>
    public static StudyTable Of(ValueColumn[] columns, double testShare = 0) =>
        new(columns, new bool[columns.Length], new long[columns[0].Values.Length], null, new(() => throw new NotSupportedException()))
        {
            Options = new TableOptions(), TestShare = testShare,
        };

    /// <summary>Returns the indices of the rows that have a value in every required column, and in some further ones.</summary>
    public int[] FindComplete(IEnumerable<NumberColumn> further)
    {
        (int rows, bool[] lacks) = (AllRows, new bool[AllRows]);
        IEnumerable<NumberColumn> required = Columns.Where((_, i) => IsRequired[i]).Select(column => column.Values);
        foreach (double[] values in required.Union(further).Select(column => column.ToArray()).Concat(Terms))
        {
            for (int row = 0; row < lacks.Length; row++)
            {
                lacks[row] |= double.IsNaN(values[row]);
            }
        }

        return lacks.Contains(true) ? [.. Enumerable.Range(0, rows).Where(row => !lacks[row])] : Enumerable.Range(0, rows).ToArray();
    }

    /// <summary>Returns a copy of the table that omits each complete row whose fingerprint is not in the set.</summary>
    public StudyTable Only(IReadOnlySet<ulong> fingerprints)
    {
        HashSet<int> dropped = [.. CompleteRows.Where((_, i) => !fingerprints.Contains(Fingerprints[i]))];
        if (dropped.Count == 0)
        {
            return this;
        }

        StudyTable rest = Subset([.. Enumerable.Range(0, AllRows).Where(row => !dropped.Contains(row))]);
        rest.HeldBack = HeldBack + dropped.Count;
        return rest;
    }

    /// <param name="rows">The indices of the rows to keep, in ascending order.</param>
    public StudyTable Subset(int[] rows) => new(
        [.. Columns.Select(column => column.Subset(rows))], [.. IsRequired], Array.ConvertAll(rows, row => _lines[row]),
        Groups is { } groups ? Array.ConvertAll(rows, row => groups[row]) : null,
        new(() => Array.ConvertAll(rows, row => _fingerprints.Value[row])),
        [.. Terms.Select(values => Array.ConvertAll(rows, row => values[row]))])
    {
        Options = Options, Skipped = Skipped, TestShare = TestShare, RowsPerPerson = RowsPerPerson, SeriesColumn = SeriesColumn,
        Times = Times is { } times ? Array.ConvertAll(rows, row => times[row]) : null,
        Series = Series is { } series ? Array.ConvertAll(rows, row => series[row]) : null,
        Sides = Sides is { } sides ? Array.ConvertAll(rows, row => sides[row]) : null, HasCopies = HasCopies,
        Unreadable = Unreadable, HasSeriesDates = HasSeriesDates,
    };

    private static double[][] TermsOf(Table table, AnalysisNeeds needs)
    {
        // The implicit column "site" is not in the table. If a term that uses it is missing, the model's first round fails.
        Expression[] terms =
            [.. needs.Expressions.Where(term => term.Columns.All(column => table.Profile.Find(column.Text) is not null)
            && (Grammar.Conditions(term).Any() || term.Descendants.Any(part => part.IsCall("ifelse"))))];
        TableEvaluator? evaluator = terms.Length == 0 ? null : new(table, "the formula", terms);
        return [.. terms.Select(term => evaluator!.Of(term).Values)];
    }

    private static ValueColumn FewLevels(ValueColumn column, string source)
    {
        string problem = $"the analysis uses \"{column.Name}\" as a category, but {FrequentLevels.TooMany}. "
            + "Use it as a number, or group its values.";
        return column.Words!.Count <= FrequentLevels.CountMax ? column : throw new DataRequestException(source, problem, problem);
    }
}
