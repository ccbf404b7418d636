namespace FedActors.Computations.Agreement;

/// <summary>
/// Settles one kind for each column from the sites' descriptions, and drafts the table of columns. It is the narrowest kind that
/// fits all sites, if that reading is safe. <see cref="SchemaMerge"/> refuses the columns that remain in dispute.
/// </summary>
internal static class KindAgreement
{
    /// <summary>
    /// Returns the run's table with the kinds by which sites must read again, or null if none has to. A site must also read
    /// again if it has skipped an unreadable column that the run would use. It then declines.
    /// </summary>
    /// <param name="known">The table by which the sites were asked to read so far.</param>
    public static ColumnTable? Settle(FederationOptions run, ColumnTable? known, IEnumerable<SiteTable> sites)
    {
        // A model or a written schema dictates the kinds.
        if (run is ScoringOptions or { Data.Schema.IsPart: false })
        {
            return null;
        }

        ColumnTable stated = run.Data.Request.Table ?? ColumnTable.None, table = known ?? stated;
        IReadOnlyList<string> analysed =
            run is StudyOptions study && StudyNeeds.Of(study.Plan, study.Methods) is { UsesFeatures: false } needs
                ? needs.Columns
                : [];
        ColumnEntry? SettleRow(string name, SiteColumn[] filled)
        {
            ColumnEntry own = stated.FindOrCreate(name), row = table.FindOrCreate(name);
            if (own.Kind is null && Choose(filled, DataRequest.Names(analysed, name)) is var (kind, reason))
            {
                return row with { Kind = kind, Reason = reason };
            }

            return own.Unit is null && NumeralAgreement.Choose(filled) is { } unit
                ? row with { Kind = ColumnType.Number, Unit = unit, Reason = $"its numbers are converted to {unit}" }
                : null;
        }

        SiteTable[] described = [.. sites];
        ColumnEntry[] settled =
        [
            .. from column in Group(described)
               where column.Length == described.Length && column.Any(own => own.IsUnreadable)
               where column.All(own => own.PassedOver is null || own.IsUnreadable)
               select table.FindOrCreate(column[0].Name) with { IsNeeded = true },
            .. from column in Group(described.Where(site => !site.IsSmall))
               where column.All(own => own.PassedOver is null)
               let row = SettleRow(column[0].Name, [.. column.Where(own => !own.IsEmpty)])
               where row is not null
               select row,
        ];
        return settled is [] ? null : table.With(settled);
    }

    /// <summary>Says which kinds <see cref="Settle"/> has changed.</summary>
    public static IEnumerable<string> Describe(ColumnTable? known, ColumnTable settled) =>
        from entry in settled.Entries
        let before = known?.Find(entry.Name)
        where entry.Kind is not null && (entry.Kind, entry.Unit) != (before?.Kind, before?.Unit)
        select $"column \"{entry.Name}\" is read as a {SettingType.Kebab(entry.Kind!.Value)} at all sites: {entry.Reason}";

    /// <summary>Returns the warning that sites skip columns which the run's table states as features, if any do.</summary>
    public static string[] WarnOfUndeclared(FederationOptions run, IEnumerable<SiteTable> sites)
    {
        string[] stated = run.Data.Request.Table?.ListStated(ColumnUse.Feature) ?? [];
        string[] skipped = [.. Group(sites).Where(column => column.Any(own => own.PassedOver is not null))
            .Select(column => column[0].Name).Where(name => DataRequest.Names(stated, name))];
        return skipped is [] ? [] :
        [
            $"{Wording.NameColumns(skipped)} is skipped although the run's table makes it a feature, because only a site can "
                + "declare its own columns. Ask every steward to state that role in columns.conf in the site's kit",
        ];
    }

    /// <summary>Returns the table for the next run. It states the roles that this run's settings have given.</summary>
    public static ColumnTable Conclude(FederationOptions run, ColumnTable? settled, IReadOnlyList<SiteTable> sites)
    {
        DataRequest request = run.Data.RequestForSites;
        ColumnTable table = Draft(settled ?? request.Table, sites);
        (string? Name, ColumnUse Role)[] roles =
        [
            (sites.Select(site => site.Label).FirstOrDefault(name => name is not ("" or DataRequest.NoLabel)), ColumnUse.Label),
            .. JoinedName.ListColumns(request.TimeColumn).Select(name => (name, ColumnUse.Time)),
            .. JoinedName.ListColumns(run.Model.Auto.Series).Select(name => (name, ColumnUse.Series)),
            .. request.Ignored.Select(name => (name, ColumnUse.Unused)),
        ];
        return table.With(
            from each in roles.Where(each => each.Name is not null).DistinctBy(each => Wording.Key(each.Name!))
            let entry = table.FindOrCreate(each.Name!)
            where entry.Stated is null
            select entry with { Role = each.Role, Guess = null, Reason = "the run's settings said so" });
    }

    /// <summary>Returns the table with every described column. Kinds and stated roles stay; other roles are guesses.</summary>
    public static ColumnTable Draft(ColumnTable? known, IEnumerable<SiteTable> described)
    {
        SiteTable[] sites = [.. described.SelectMany(site => site.Parts?.Values ?? [site])];

        // What other settings gave belongs to an earlier run.
        var table = new ColumnTable([.. from entry in known?.Entries ?? []
            select entry is { Given: not null, Stated: null } ? entry with { Role = null, Given = null, Reason = null } : entry]);

        // A time that a forecast has joined from its parts is no column of the files.
        return table.With(Group(sites).Where(column => JoinedName.Parse(column[0].Name) is null)
            .Select(column => DraftRow(table.FindOrCreate(column[0].Name), column, sites.Length)));
    }

    /// <summary>Returns the kind that all sites have found, or null. A site says nothing about a column that it skips.</summary>
    public static ColumnType? FindCommonKind(IEnumerable<SiteColumn> column)
    {
        SiteColumn[] filled = [.. column.Where(own => own.PassedOver is null && (!own.IsEmpty || own.HasOther))];
        return filled switch
        {
            [] => null,
            _ when filled.All(own => own.IsText) => ColumnType.Text,
            _ when filled.Any(own => own.IsText || own.Calendar is not null) => null,
            _ when filled.All(own => own.Kind == ColumnKind.Number) => ColumnType.Number,
            _ when filled.All(own => own.Kind == ColumnKind.Date) => ColumnType.Date,
            _ when filled.All(own => own.Kind == ColumnKind.YesNo || own.IsBinary) => ColumnType.YesNo,
            _ when filled.All(own => own.Kind is ColumnKind.Category or ColumnKind.YesNo) => ColumnType.Category,
            _ => null,
        };
    }

    /// <summary>Returns the run's table with the kinds that a newcomer to a study could not tell from its own cells.</summary>
    public static ColumnTable? AddForNewcomer(ColumnTable? known, Study study)
    {
        ColumnTable table = known ?? ColumnTable.None;
        ColumnEntry[] rows =
        [
            .. from column in study.Columns
               where column.Name != study.Label && column.Levels is { } levels && levels.Any(IsNumber) && !levels.All(IsNumber)
               select table.FindOrCreate(column.Name) with { Kind = ColumnType.Category },
            .. from column in study.Columns
               where column.Unit is not (null or SchemaColumn.Percent)
               select table.FindOrCreate(column.Name) with { Kind = ColumnType.Number, Unit = column.Unit },
        ];
        return rows is [] || study.Privacy is not null ? known : table.With(rows);
    }

    private static IEnumerable<SiteColumn[]> Group(IEnumerable<SiteTable> sites) =>
        sites.SelectMany(site => site.Columns).GroupBy(column => Wording.Key(column.Name)).Select(same => same.ToArray());

    /// <param name="isAnalysed">Whether a formula names the column. It can say factor(), so no scale is assumed.</param>
    private static (ColumnType Kind, string Reason)? Choose(SiteColumn[] filled, bool isAnalysed)
    {
        SiteColumn[] numbers = [.. filled.Where(own => own.Words is null)];
        SiteColumn[] texts = [.. filled.Where(own => own.Words is not null)];
        string[] words = [.. texts.SelectMany(own => own.Words!)];
        bool areAnswers = words.All(word => Wording.YesOrNo(word) is not null) && numbers.All(own => own.IsBinary)
            && !texts.Any(own => own.NeedsAllowance);

        // Words that nobody has seen could be names for the numbers.
        bool areUnseen = texts.Any(own => own is { HasOwnValues: true, Words: [] });
        if (numbers is [] || texts is [] || areAnswers || areUnseen
            || numbers.Any(own => own.Kind != ColumnKind.Number || own.IsText))
        {
            return null;
        }

        string[] units = [.. numbers.Select(own => own.Unit).OfType<string>().Distinct()];
        bool HasUnit(string word) => units is [var unit] && UnitText.UnitOf(word, '.') == unit;
        if (words.All(HasUnit) && texts.All(own => own.MayBe(ColumnType.Number)))
        {
            return (ColumnType.Number, "some sites have too few different values to recognise its unit");
        }

        // Other words could be names for the numbers, such as m and f for 1 and 2, or could stand for missing values.
        string[] others = [.. words.Where(word => !IsNumber(word) && !HasUnit(word))];
        bool areCodes = units is [] && (others is [] || 2 * others.Count(MixedColumn.IsCode) > others.Length);
        bool isScale = !isAnalysed && others.Length < words.Length && numbers.All(own => own.Choice is { IsShortScale: true });
        return (areCodes || isScale) && numbers.All(own => own.MayBe(ColumnType.Category))
            ? (ColumnType.Category, "some sites have numbers and others have codes, so all are read as levels")
            : null;
    }

    private static ColumnEntry DraftRow(ColumnEntry entry, SiteColumn[] column, int sites)
    {
        // The sites that skip a column may have another kind in it.
        entry = entry with { Kind = entry.Kind ?? (column.All(own => own.PassedOver is null) ? FindCommonKind(column) : null) };

        // An unused column keeps its first reason, until the sites allow it.
        if (entry.Stated is not null || (entry.Role == ColumnUse.Unused && column.Any(own => own.PassedOver is not null)))
        {
            return entry;
        }

        if (column.Select(own => own.PassedOver).FirstOrDefault(reason => reason is not null) is { } objection)
        {
            // The advice in brackets names other settings than the table.
            return entry with { Role = ColumnUse.Unused, Guess = ColumnUse.Unused, Reason = objection.Split(" (")[0] };
        }

        if (WithheldValues.IsWhollyWithheld(column))
        {
            return entry with { Role = ColumnUse.Unused, Guess = ColumnUse.Unused, Reason = WithheldValues.Reason };
        }

        // The first three can change with the next export, so they do not decide the role.
        string reason = entry switch
        {
            _ when column.Length < sites => "not every site has it, so runs skip it",
            _ when column.All(own => own.IsEmpty) => "no site has enough equal values in it yet",
            _ when SiteColumn.DescribeStamp(column) is not null => "all rows of a site have the same date, so models skip it",
            { Role: null, Reason: { } settled } => settled,
            _ => Explain(entry.Kind, column),
        };
        return entry with { Role = ColumnUse.Feature, Guess = ColumnUse.Feature, Reason = reason };
    }

    private static string Explain(ColumnType? kind, SiteColumn[] column)
    {
        string[] words = [.. column.SelectMany(own => own.Words ?? [])];
        return kind switch
        {
            ColumnType.Number => "it holds numbers",
            ColumnType.Date => "it holds dates",
            ColumnType.YesNo => "it holds yes and no",
            ColumnType.Text => "it holds sentences",
            ColumnType.Category when words.Any(IsNumber) => "its numbers are read as levels",
            ColumnType.Category => "it holds recurring values",
            _ => "its kind is unclear",
        };
    }

    private static bool IsNumber(string word)
    {
        NumberSigns signs = NumberSigns.None;
        return NumberText.TryRead(word, '.', out _, ref signs);
    }
}
