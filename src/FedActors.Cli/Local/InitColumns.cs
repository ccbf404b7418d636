namespace FedActors.Cli.Local;

/// <summary>Reads all columns of the sites' files, and drafts the table of columns with <see cref="KindAgreement"/>.</summary>
internal sealed class InitColumns
{
    private readonly FederationOptions _run;
    private readonly AnalysisNeeds? _needs;
    private readonly int _sites;
    private readonly SiteFile[] _files;

    /// <param name="nodeOf">Returns the settings of a site's node.</param>
    /// <exception cref="MalformedInputException">A file is damaged.</exception>
    public InitColumns(FederationOptions run, IReadOnlyList<InitSite> sites, Func<InitSite, NodeOptions> nodeOf)
    {
        (_run, _sites, Request) = (run, sites.Count, run.Data.RequestForSites);
        _needs = run is StudyOptions study ? StudyNeeds.Of(study.Plan, study.Methods) : null;
        _files = [.. sites.Where(site => site.File is not null).Select(site => Read(site, nodeOf(site), Request.Table))];

        // The kind comes first, because only levels can be compared between files to tell categories from people.
        static ColumnProfile Reveal(ColumnProfile column) =>
            column.Kind == ColumnKind.Category ? column with { PassedOver = null, Guard = null } : column;
        IEnumerable<SiteTable> revealed =
            from file in _files
            let compared = file.Whole.Columns.Where(column => !IsCalendar(column.Name) && !file.Withholds(column.Name))
            select Describe(file, file.Whole with { Columns = [.. compared.Select(Reveal)] });
        ColumnTable table = KindAgreement.Settle(run, known: null, revealed) ?? Request.Table ?? ColumnTable.None;
        _files = Follow(table);
        var found = new ColumnTable(
        [
            .. from file in _files
               from column in file.Whole.Columns
               group (file, column) by Wording.Key(column.Name) into same
               select AddKind(table.FindOrCreate(same.First().column.Name), [.. same]),
        ]);
        Kinds = found.With(table.Entries.Where(entry => found.Find(entry.Name) is null));
        _files = Follow(Kinds);
    }

    /// <summary>The kind of each column, and the roles that the user has stated.</summary>
    public ColumnTable Kinds { get; }

    private DataRequest Request { get; }

    /// <summary>Returns the questions about the columns that the run uses.</summary>
    public InitQuestions Ask()
    {
        var questions = new InitQuestions();
        questions.AskAboutCells(
            from file in _files
            from column in file.Selected.Columns
            where column.Doubt is not null && IsRead(column.Name)
            select (file.Site.File!, column));
        if (_files is [] || _run is ScoringOptions or { Data.Schema.IsPart: false })
        {
            return questions;
        }

        bool IsCompared(SiteColumn column) => IsRead(column.Name) && !IsNamedBy(Request.Label, column.Name);
        (string Site, SiteTable Table)[] sites =
        [
            .. from file in _files
               let table = Describe(file, file.Selected)
               select (file.Site.Name, table with { Columns = [.. table.Columns.Where(IsCompared)] }),
        ];
        foreach (ColumnConflict conflict in new SchemaMerge(sites).ListConflicts())
        {
            questions.AskAboutSites(conflict, hasUnit: sites.SelectMany(site => site.Table.Columns)
                .Any(column => IsNamedBy(conflict.Column, column.Name) && column.MayBe(ColumnType.Number)));
        }

        return questions;
    }

    /// <summary>Returns the questions about a private run's numbers. It has fixed rules for cells that it cannot read.</summary>
    public InitQuestions AskAboutDeclared()
    {
        var questions = new InitQuestions();
        questions.AskAboutCells(
            from file in _files
            from column in file.Selected.Columns
            where column.HasOpenMeaning && IsPublicNumber(column.Name)
            select (file.Site.File!, column));
        return questions;
    }

    /// <summary>Adds the questions about the units of the columns whose cells are clear.</summary>
    public void AskAboutUnits(InitQuestions questions)
    {
        // A forecast is relative to its series' own level.
        bool IsCompared(string name) => _run.PersonPrivacy is null
            ? IsRead(name) && !(_needs?.HorizonUnit is not null && IsNamedBy(Request.Label, name))
            : IsPublicNumber(name);
        string[] clear = [.. Kinds.Entries.Select(entry => entry.Name)
            .Where(name => IsCompared(name) && !DataRequest.Names(questions.Columns, name))];
        Finding[] found =
            UnitCheck.Find(_files.Select(file => (file.Site.Name, Describe(file, file.Selected).ListMagnitudes())), clear);
        IEnumerable<Confirmation> given =
            from file in _files
            from answer in file.Options.ListConfirmations() ?? []
            select answer with { Site = file.Site.Name };
        questions.AskAbout(Finding.DropAnswered(found, [.. given]), IsRequired);
    }

    /// <summary>Whether the run's settings name the column, so that it cannot be left out.</summary>
    public bool IsRequired(string name) => IsNamedBy(Request.Label, name) || IsTime(name)
        || DataRequest.Names([.. Request.Columns, .. _needs?.Columns ?? [], .. _needs?.OptionalColumns ?? []], name)
        || _run.Data.Schema is { IsPart: false };

    /// <summary>Returns the table with every role.</summary>
    /// <param name="described">What the sites will describe of the columns that the run uses.</param>
    /// <param name="network">The schema for which a user's own network is made; null if there is none.</param>
    public ColumnTable Draft(InitPlan plan, IReadOnlyList<InitTable> described, Schema? network)
    {
        ILookup<string, SiteColumn> used =
            described.SelectMany(table => table.Description.Columns).ToLookup(column => Wording.Key(column.Name));

        // An analysis skips a long list, which a later model can use.
        SiteColumn Prefer(SiteColumn own) => !own.IsLongList && used[Wording.Key(own.Name)].ToArray() is [_, ..] all
            ? own with { PassedOver = Array.Find(all, each => each is { PassedOver: not null, IsUnreadable: false })?.PassedOver }
            : own;
        ColumnTable table = KindAgreement.Draft(Kinds, _files.Select(file => Describe(file, file.Whole))
            .Select(site => site with { Columns = [.. site.Columns.Select(Prefer)] }));
        TableOptions own = plan.NodeOf(plan.Sites[0]).Federation.Data.Csv.Table;
        return new(
        [
            .. from entry in table.Entries
               let setting = FindSetting(plan, own, entry.Name)
               let row = Complete(entry, [.. used[Wording.Key(entry.Name)]]) with { Levels = FindLevels(network, entry) }
               select setting is { } given && row.Stated is null
                   ? row with { Role = given.Role, Given = given.Role, Guess = null, Reason = given.Reason } : row,
        ]);
    }

    private static bool IsNamedBy(string? setting, string column) => DataRequest.Names([setting ?? ""], column);

    private static (ColumnUse Role, string Reason)? FindSetting(InitPlan plan, TableOptions own, string name)
    {
        DataRequest request = plan.Run.Data.RequestForSites;
        bool Lists(IEnumerable<string> names) => DataRequest.Names(names, name);
        return name switch
        {
            _ when IsNamedBy(request.Label, name) => (ColumnUse.Label, "the run predicts it"),
            _ when IsNamedBy(plan.DraftedPerson, name) => (ColumnUse.Person, "it identifies people who have several rows"),
            _ when IsNamedBy(own.Group, name) => (ColumnUse.Person, "data.csv.group names it"),
            _ when Lists(JoinedName.ListColumns(plan.Run.Model.Auto.Series)) => (ColumnUse.Series, "model.series names it"),
            _ when Lists(JoinedName.ListColumns(request.TimeColumn)) => (ColumnUse.Time, "data.time-column names it"),
            _ when Lists(own.Ignored) => (ColumnUse.Unused, "data.csv.ignored lists it"),
            _ when Lists(request.Ignored) => (ColumnUse.Unused, "data.ignored lists it"),
            _ when request.Columns is not [] && !Lists(request.Columns) => (ColumnUse.Unused, "data.columns omits it"),
            _ when Lists(own.Categorical) => (ColumnUse.Feature, "data.csv.categorical lists it"),
            _ when Lists(own.Numeric) => (ColumnUse.Feature, "data.csv.numeric lists it"),
            _ => null,
        };
    }

    private static IReadOnlyList<string>? FindLevels(Schema? network, ColumnEntry entry) =>
        network?.Columns.Append(network.Label.AsColumn())
            .FirstOrDefault(column => column.Kind == ColumnKind.Category && IsNamedBy(entry.Name, column.Name))?.Categories
        ?? entry.Levels;

    private static SiteTable Describe(SiteFile file, TableProfile profile)
    {
        int cellMin = file.Node.Rules.CellMin;
        return new("", [.. profile.Columns.Select(column => SiteColumn.Of(column, cellMin))]) { CellMin = cellMin };
    }

    /// <summary>Adds what only the run's own reading of a column shows.</summary>
    private ColumnEntry Complete(ColumnEntry entry, SiteColumn[] described)
    {
        entry = entry with { Kind = Kinds.Find(entry.Name)?.Kind };
        return entry switch
        {
            { Stated: not null } => entry,
            { Guess: ColumnUse.Unused } when HasPublicLevels(entry.Name) || IsPublicNumber(entry.Name) =>
                entry with { Role = ColumnUse.Feature, Guess = ColumnUse.Feature, Reason = "person-privacy declares it" },
            { Guess: not ColumnUse.Feature } => entry,
            _ when described is [_, ..] && described.All(column => column.IsText) =>
                entry with { Kind = ColumnType.Text, Reason = "it holds sentences" },
            _ when _files.Any(file => file.Options.FindShared(entry.Name) is [_, ..]) =>
                entry with { Reason = "values that are in several files become public; check that they identify nobody" },
            _ when _files.Any(file => file.Whole.Find(entry.Name)?.Doubt is not null) =>
                entry with { Reason = "some of its values are unclear" },
            _ when _run.PersonPrivacy is not null && !HasPublicLevels(entry.Name) && !IsPublicNumber(entry.Name) =>
                entry with { Reason = "only later runs can use it, because this private run does not declare it" },
            _ => entry,
        };
    }

    private ColumnEntry AddKind(ColumnEntry entry, (SiteFile File, ColumnProfile Column)[] found)
    {
        if (entry.Kind is not null || IsCalendar(entry.Name)
            || found.Any(each => each.File.Withholds(entry.Name) || IsUnclear(each.Column)))
        {
            return entry;
        }

        // Nothing leaves a site here, so the columns that it skips count too.
        SiteColumn[] all = [.. found.Select(each =>
            SiteColumn.Of(each.Column with { PassedOver = null, Guard = null }, each.File.Node.Rules.CellMin) with
            {
                HasOther = each.Column.Present >= each.File.Node.Rules.CellMin,
            })];
        ColumnType? kind = KindAgreement.FindCommonKind(all);
        bool hasLevels = IsNamedBy(Request.Label, entry.Name) ? Request.Regression != true : HasPublicLevels(entry.Name);
        if (kind == ColumnType.Number && hasLevels)
        {
            kind = all.All(own => own.IsBinary || own.IsEmpty) ? ColumnType.YesNo : ColumnType.Category;
        }

        return entry with { Kind = IsPublicNumber(entry.Name) && kind == ColumnType.Category ? null : kind };
    }

    /// <summary>A cell of another kind leaves the kind open. An unknown format does not.</summary>
    private static bool IsUnclear(ColumnProfile column) => column.DoubtCause == DoubtCause.OtherCells;

    private bool IsTime(string name) => DataRequest.Names(JoinedName.ListColumns(Request.TimeColumn), name);

    /// <summary>A forecast's time, and one with parts or a format, is read from the cells' text and not by a kind.</summary>
    private bool IsCalendar(string name) =>
        IsTime(name) && (_needs?.HorizonUnit is not null || JoinedName.Parse(Request.TimeColumn) is not null);

    private bool HasPublicLevels(string name) => DataRequest.Names(_run.PersonPrivacy?.Levels.Keys ?? [], name);

    private bool IsPublicNumber(string name) =>
        DataRequest.Names([.. _run.PersonPrivacy?.Numbers ?? [], .. _run.PersonPrivacy?.Bounds.Keys ?? []], name);

    /// <summary>Whether the run reads the column by its kind.</summary>
    private bool IsRead(string name)
    {
        if (_run.Data.Schema is { IsPart: false } schema)
        {
            return schema.Columns.Any(column => !column.HasCategories && IsNamedBy(column.Name, name));
        }

        bool hasOwnReading = DataRequest.Names(JoinedName.ListColumns(_needs?.SeriesColumn), name) || IsCalendar(name)
            || (IsNamedBy(Request.Label, name) && Request.Regression != true)
            || (_run is StudyOptions study && StudyNeeds.For(study.Plan.Levels, name) is not null);
        if (hasOwnReading || IsRequired(name))
        {
            return !hasOwnReading;
        }

        bool takesAll = _needs is null or { UsesFeatures: true } or { UsesAllColumns: true } or { FollowsOtherAnalyses: true };
        ColumnProfile?[] found = [.. _files.Select(file => file.Selected.Find(name))];
        bool choosesFeatures = _needs is null or { UsesFeatures: true };
        bool isAbsent = choosesFeatures && _files.Length == _sites && found.Contains(null);

        // A site of an analysis reads its columns before it learns which ones the others skip.
        bool isSkipped = choosesFeatures
            ? found.Any(column => column?.PassedOver is not null)
            : found.All(column => column is not { PassedOver: null });
        return takesAll && !isAbsent && !isSkipped && Request.Columns is [] && !DataRequest.Names(Request.Ignored, name);
    }

    /// <summary>Reads the files again in which a column has another kind or unit than the table says.</summary>
    private SiteFile[] Follow(ColumnTable table)
    {
        bool Differs(ColumnProfile column) => column.PassedOver is null && table.Find(column.Name) is { } entry
            && (column.DiffersFrom(entry.Unit) || !(IsNamedBy(Request.Label, column.Name) || column.Has(entry.Kind)));
        return Array.ConvertAll(_files, file => file.Whole.Columns.Any(Differs) ? Read(file.Site, file.Node, table) : file);
    }

    private SiteFile Read(InitSite site, NodeOptions node, ColumnTable? table)
    {
        DataOptions data = InitPlan.ReadBy(node, table).Federation.Data;
        data = _run is StudyOptions study ? StudyNeeds.Prepare(data, study.Plan, _needs!) : data;

        // A private run evaluates its filter cell by cell.
        DataRequest request =
            _run.PersonPrivacy is null ? new() { Where = Request.Where, Derive = Request.Derive } : DataRequest.None;
        using SiteRows rows = SiteRows.OpenForStudy(data, request, _needs is { UsesFeatures: false } ? _needs.Columns : []);
        return new(site, node, rows.Offered.Options, rows.Offered.Profile, rows.Table.Profile);
    }

    /// <param name="Selected">The profile of the rows that the run selects.</param>
    private sealed record SiteFile(
        InitSite Site, NodeOptions Node, TableOptions Options, TableProfile Whole, TableProfile Selected)
    {
        public bool Withholds(string column) => DataRequest.Names(Options.Ignored.Concat(Options.Owners()), column);
    }
}
