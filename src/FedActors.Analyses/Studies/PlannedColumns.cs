namespace FedActors.Analyses.Studies;

/// <summary>Reads what only a feature plan needs of a site's table: its free text, and the series of each row.</summary>
internal static class PlannedColumns
{
    public const string NoPermission =
        "it is free text. To use its words, the site must add free-text to node.policy.permissions";

    /// <summary>Takes the columns of free text out of those that are skipped, if the site permits that.</summary>
    public static (ValueColumn[] Texts, IReadOnlyList<(string Name, string Reason)> Skipped) ReadTexts(
        Table table, IReadOnlyList<(string Name, string Reason)> skipped, SitePermissions permissions)
    {
        ValueColumn[] texts = [.. FreeText.Read(table, skipped.Select(column => table.Profile.Find(column.Name)!))];
        bool IsText((string Name, string Reason) column) => texts.Any(text => text.Name == column.Name);
        if (permissions.HasFlag(SitePermissions.FreeText))
        {
            return (texts, [.. skipped.Where(column => !IsText(column))]);
        }

        return ([], [.. skipped.Select(column => IsText(column) ? (column.Name, NoPermission) : column)]);
    }

    /// <summary>Returns a number for each row's series, or null if the table is one series.</summary>
    /// <exception cref="DataRequestException">The site does not offer the column.</exception>
    public static double[]? ReadSeries(SiteRows rows, string? series, int[]? groups)
    {
        double[]? ofGroups = groups is null ? null : Array.ConvertAll(groups, group => (double)group);
        double[] Read(string column) =>
            ofGroups is not null && DataRequest.Names([rows.Table.Options.Group!], column) ? ofGroups : ReadKeys(rows, column);
        return series is null ? ofGroups : JoinedName.ListColumns(series).Select(Read).Aggregate(FreeText.CombineKeys);
    }

    private static double[] ReadKeys(SiteRows rows, string column)
    {
        TableOptions own = rows.Offered.Options;
        IEnumerable<string> excluded = own.Ignored.Except(own.Unused).Concat(own.Owners());
        if (rows.Table.PlaceOf(column) is not null && !DataRequest.Names(excluded, column))
        {
            return FreeText.NumberKeys(FreeText.ReadCells(rows.Table, column));
        }

        IEnumerable<string> offered =
            rows.Offered.Profile.Columns.Select(each => each.Name).Where(name => !DataRequest.Names(excluded, name));
        string near = Wording.Nearest(column, offered) is { } nearest ? $" Did you mean \"{nearest}\"?" : "";
        string problem = $"model.series names \"{column}\", but {DataRequestException.NoSuchColumn}.{near}";
        throw new DataRequestException(
            rows.Table.Profile.Source, problem, problem) { Column = column, Problem = DataProblem.NoColumn };
    }
}
