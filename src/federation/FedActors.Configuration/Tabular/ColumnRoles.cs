namespace FedActors.Configuration.Tabular;

/// <summary>
/// Turns the roles that a person has stated in the table of columns into the settings that mean the same. Applying a table twice
/// changes nothing, because stored settings contain both.
/// </summary>
internal static class ColumnRoles
{
    private const string Format = "time-format";

    /// <summary>Applies the table of a run, or of a file that names its own data.</summary>
    public static DataOptions FillRequest(ConfigSection data, DataOptions options, ColumnTable table)
    {
        DataRequest request = options.Request;
        string? label = Choose(data, table, ColumnUse.Label, "data.label", request.Label);
        if (label is null && request.Label is { } former)
        {
            throw ColumnTableSettings.Refuse(data, former, "no column is left to predict. Give one the role label.");
        }

        string[] excluded = [.. table.Entries.Where(entry => entry.IsExcluded || entry.Stated == ColumnUse.Person)
            .Select(entry => entry.Name)];
        string[] listed = [.. request.Columns.Where(name => !DataRequest.Names(excluded, name))];
        if (listed is [] && request.Columns is [var only, ..])
        {
            throw ColumnTableSettings.Refuse(data, only, "this leaves none of the columns in data.columns. Change that setting.");
        }

        IEnumerable<string> restored = table.ListStated(ColumnUse.Feature).Where(name => table.Revokes(name, ColumnUse.Unused));
        request = request with
        {
            Table = table,
            Label = label,
            TimeColumn = JoinedName.Join(
                Collect(table, ColumnUse.Time, request.TimeColumn), data.HasValue(Format) ? data.RequiredString(Format) : null),
            Columns = listed is [] ? [] : [.. listed.Concat(restored).DistinctBy(Wording.Key)],
            Ignored = Exclude(table, request.Ignored, options.IsTable ? [] : excluded),
        };
        options = options with { Request = request };
        return options.IsTable ? FillSite(data, options, table) : options;
    }

    /// <summary>Applies a table that belongs to the owner of the rows, whose stated roles are declarations.</summary>
    public static DataOptions FillSite(ConfigSection data, DataOptions options, ColumnTable table)
    {
        TableOptions own = options.Csv.Table;

        // A row that one of these lists has filled, and that now has another kind, was changed by a person.
        ColumnType? FindEdited(string name) => table.Find(name) is { Given: ColumnUse.Feature } entry ? entry.Kind : null;

        // The kind of a converted column describes the result, and not the file's cells.
        IEnumerable<ColumnEntry> converted = table.Entries
            .Where(entry => DataRequest.Names(options.Request.Derive?.Keys ?? [], entry.Name))
            .Select(entry => entry with { Kind = null });
        own = own with
        {
            Columns = table.With(converted),
            Group = Choose(data, table, ColumnUse.Person, "data.csv.group", own.Group),
            Ignored = Exclude(table, own.Ignored, table.Entries.Where(entry => entry.IsExcluded).Select(entry => entry.Name)),
            Categorical = [.. own.Categorical.Where(name => FindEdited(name) is null or ColumnType.Category or ColumnType.YesNo)],
            Numeric = [.. own.Numeric.Where(name => FindEdited(name) is null or ColumnType.Number)],
        };
        return options with { Csv = options.Csv with { Table = own } };
    }

    /// <summary>Applies what a run's table means for the sections other than <c>data</c>.</summary>
    public static FederationOptions FillRun(FederationOptions run)
    {
        if (run.Data.Request.Table is not { } table)
        {
            return run;
        }

        if (run.Model is { Kind: ModelKind.Auto, Auto: var auto })
        {
            string? series = JoinedName.Join(Collect(table, ColumnUse.Series, auto.Series));
            run = run with { Model = run.Model with { Auto = auto with { Series = series } } };
        }

        bool IsKept(string name) => table.Find(name) is not ({ IsExcluded: true } or { Stated: ColumnUse.Person });
        SortedDictionary<string, T> Keep<T>(IReadOnlyDictionary<string, T> declared) =>
            new(declared.Where(each => IsKept(each.Key)).ToDictionary(), StringComparer.Ordinal);
        return run.PersonPrivacy is not { } privacy ? run : run with
        {
            PersonPrivacy = privacy with
            {
                Numbers = privacy.Numbers?.Where(IsKept).ToArray(), Bounds = Keep(privacy.Bounds), Levels = Keep(privacy.Levels),
            },
        };
    }

    /// <summary>Returns the rows that this run cannot follow.</summary>
    public static IEnumerable<IneffectiveSetting> ListIneffective(ConfigSection root, FederationOptions run) =>
        from entry in run.Data.Request.Table?.Entries ?? []
        let reason = Explain(entry, run)
        where reason is not null
        let origin = root.OriginOf($"data.{ColumnTableSettings.PathOf(entry.Name)}")
        select new IneffectiveSetting($"data.{ColumnTableSettings.Name}.{entry.Name}", origin, reason);

    private static string? Explain(ColumnEntry entry, FederationOptions run)
    {
        if (entry.Stated == ColumnUse.Series && run.Model.Kind != ModelKind.Auto)
        {
            return "has the role series, which has no effect without model.kind = auto.";
        }

        if (run.PersonPrivacy is not { } privacy)
        {
            return null;
        }

        bool hasLevels = DataRequest.Names(privacy.Levels.Keys, entry.Name);
        bool isNumber = DataRequest.Names([.. privacy.Numbers ?? [], .. privacy.Bounds.Keys], entry.Name);
        bool differs = entry.Kind == ColumnType.Number ? hasLevels : entry.Kind == ColumnType.Category && isNumber;
        return differs || (entry.Stated == ColumnUse.Feature && !hasLevels && !isNumber)
            ? "has no effect, because a private run reads only the columns and levels that are declared public. Change "
                + $"{PersonPrivacy.Name}.numbers and {PersonPrivacy.Name}.levels too."
            : null;
    }

    /// <summary>Returns the column that has a role.</summary>
    /// <param name="named">The column that the setting names, or null.</param>
    private static string? Choose(ConfigSection data, ColumnTable table, ColumnUse role, string setting, string? named)
    {
        named = named is not null && table.Revokes(named, role) ? null : named;
        foreach (string stated in table.ListStated(role))
        {
            named ??= stated;
            if (!DataRequest.Names([named], stated))
            {
                throw ColumnTableSettings.Refuse(data, stated,
                    $"found the role {SettingType.Kebab(role)}, but {setting} names \"{named}\". Change one of the two.");
            }
        }

        return named;
    }

    /// <summary>Returns the columns that have a role that several can share.</summary>
    /// <param name="named">The <see cref="JoinedName"/> in the setting, or null.</param>
    private static string[] Collect(ColumnTable table, ColumnUse role, string? named) =>
    [
        .. JoinedName.ListColumns(named).Where(name => !table.Revokes(name, role)).Concat(table.ListStated(role))
            .DistinctBy(Wording.Key),
    ];

    private static string[] Exclude(ColumnTable table, IEnumerable<string> ignored, IEnumerable<string> excluded) =>
        [.. ignored.Where(name => !table.Revokes(name, ColumnUse.Unused)).Concat(excluded).DistinctBy(Wording.Key)];
}
