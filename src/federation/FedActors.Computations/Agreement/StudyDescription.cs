using FedActors.Analyses.Pooling;

namespace FedActors.Computations.Agreement;

/// <summary>
/// Describes a site's columns before a study starts: their kinds, units, and the levels that occur in complete rows.
/// </summary>
internal static class StudyDescription
{
    /// <summary>
    /// Describes a table. A numeric column that the study uses as a category is still described as numeric, and its levels are
    /// listed too.
    /// </summary>
    public static SiteTable Of(StudyTable table, int cellMin) => new(table.Options.Label ?? "",
    [
        .. table.Columns.Select(column => Describe(table, column, cellMin)),
        .. table.Skipped.Select(column => new SiteColumn(column.Name, ColumnKind.Category)
        {
            Words = [], PassedOver = column.Reason, IsUnreadable = table.Unreadable.Any(each => each.Name == column.Name),
        }),
    ])
    {
        // The empty class list only signals that the task is classification. The actual classes are sent as the levels of the
        // label column.
        Classes = table.Options is { Label: not null, IsRegression: false } ? [] : null,
        CellMin = cellMin,

        // Few people and nobody must give the same description.
        RowsPerPerson = cellMin > 1 && (table.AllPeople.Repeat || table.People.All < cellMin) ? table.RowsPerPerson : 1,
        GivesSums = false,
        MissingWords = table.Options.MissingWords,
        SeriesColumn = table.People.All >= cellMin ? table.SeriesColumn : null,
        HasSeriesDates = table.People.All >= cellMin && table.HasSeriesDates,
        HasDependentRows = table is not { Options.Label: null, Sides: null }
            && (table.Groups is not null || table.Times is not null),
        HasTimes = table.Times is not null,
        GroupName = table.Series is null ? null : table.Options.Group,
        Confirmations = table.Options.ListConfirmations(),
        HoldOut = SiteHoldOut.Describe(table, cellMin),
    };

    /// <summary>
    /// A region forwards its sites' descriptions, so that columns are merged as if each site took part directly.
    /// </summary>
    public static SiteTable OfRegion(IEnumerable<(string Site, SiteTable Table)> sites) =>
        new("", []) { GivesSums = false, Parts = sites.ToDictionary(each => each.Site, each => each.Table) };

    /// <summary>Returns the most sites that have only one and the same class. A model needs more sites than that.</summary>
    public static int CountWithOneClass(IEnumerable<SiteTable> tables) =>
        tables.Select(FindOnlyClass).OfType<string>().CountBy(name => name).Max(same => (int?)same.Value) ?? 0;

    private static string? FindOnlyClass(SiteTable table)
    {
        SiteColumn? label = table.Find(table.Label);
        return table.Classes is not null && label is { Words: [var only], HasOther: false } ? CategoryKey.Of(only) : null;
    }

    /// <summary>A profile knows only rows, so one person with several could set a column's order of magnitude.</summary>
    private static ColumnProfile CapPeople(ColumnProfile profile, NumberColumn values, People people, int cellMin)
    {
        if (!people.Repeat || cellMin == 1)
        {
            return profile;
        }

        var column = SiteValues.Select(values.ToArray(), people);
        if (Dominance.FindRest(column, cellMin) is not { } rest)
        {
            return profile;
        }

        double[] capped = rest.Clamp(column.Values);
        double mean = capped.Average(), variance = capped.Average(value => (value - mean) * (value - mean));
        return profile with
        {
            Mean = mean, Squares = variance * profile.Present, Quantiles = rest.Clamp([.. profile.Quantiles]), Sample = [],
        };
    }

    private static SiteColumn Describe(StudyTable table, ValueColumn column, int cellMin)
    {
        if (column.Texts is not null)
        {
            return new SiteColumn(column.Name, ColumnKind.Number) { IsText = true };
        }

        ValueColumn complete = table.Incomplete == 0 ? column : column.Subset(table.CompleteRows);
        ColumnProfile profile = PeopleProfile.OfColumn(complete, table.People, cellMin) with { PassedOver = null };
        if (column.Words is null)
        {
            int rowsMin = table.AllPeople.RowsMin(cellMin);
            return SiteColumn.Of(CapPeople(profile, complete.Values, table.People, cellMin), cellMin)
                .WithSlot(column.Slot, profile, rowsMin).MarkStamp(profile, table.Options, rowsMin) with
            {
                HasOffsets = column.HasOffsets, Calendar = profile.Present >= cellMin ? column.Calendar : null,
            };
        }

        SiteColumn described =
            SiteColumn.Of(profile with { Kind = ColumnKind.Category }, cellMin, SchemaFit.ValuesOf(table.Options, column.Name));
        return described.IsEmpty ? described with { HasOther = profile.Present >= cellMin }
            : described with { Kind = profile.Kind };
    }
}
