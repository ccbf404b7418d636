namespace FedActors.Cli.Site;

/// <summary>Shows whoever holds the rows every list that a site would publish, and says what each waits for.</summary>
internal static class OwnValueText
{
    /// <summary>Returns all values that can leave the site as it is set up now. Yes and no are left out.</summary>
    /// <param name="person">A column that no run will read, although the table's options do not say so yet.</param>
    public static IEnumerable<string> DescribeAll(Table table, DataSetRules rules, string? label, string? person)
    {
        ColumnProfile[] offered = [.. SiteTable.Offered(table.Profile, table.Options with { Label = person ?? "" })
            .Where(column => column.PassedOver is null)];
        bool Waits(ColumnProfile column, IEnumerable<string> values) =>
            rules.OwnValues == OwnValueRule.Withhold && !DataRequest.Names([label ?? ""], column.Name)
            && (column.Kind == ColumnKind.Number || ShortLists.ListUnpublished(column.Name, values, table.Options) is not []);
        ILookup<bool, string> lines = (
            from column in offered
            let values = ListValues(column, rules.CellMin, table.Options)
            where values.Count > 0
            select (Waits: Waits(column, values), Line: FormatLine(column.Name, values))
        ).ToLookup(each => each.Waits, each => each.Line);
        return [.. AddHeading("Runs make these values public:", lines[false]), .. DescribeWaiting(lines[true])];
    }

    /// <summary>Returns the values of short lists that have not left yet.</summary>
    public static IEnumerable<string> Describe(IEnumerable<WithheldList> lists) =>
        DescribeWaiting(lists.Select(list => FormatLine(list.Column, list.Withheld.Select(level => level.Value))));

    private static IEnumerable<string> DescribeWaiting(IEnumerable<string> lines) => AddHeading(
        "Runs make each of these values public if another site has it too, or if its column is the label. "
        + $"Otherwise it counts as \"{SchemaColumn.Other}\" until the column is allowed:", lines);

    private static IEnumerable<string> AddHeading(string heading, IEnumerable<string> lines) =>
        lines.ToArray() is [_, ..] all ? all.Prepend(heading) : [];

    private static string FormatLine(string column, IEnumerable<string> values) =>
        $"  {SafeText.Visible($"{column}: {string.Join(", ", values)}")}";

    private static IReadOnlyList<string> ListValues(ColumnProfile column, int cellMin, TableOptions options) => column.Kind switch
    {
        ColumnKind.Category => SiteColumn.Of(column, cellMin, SchemaFit.ValuesOf(options, column.Name)).Words!,
        ColumnKind.Number when ShortLists.MayHoldCodes(column, cellMin, options) => ShortLists.ListNumbers(column, cellMin),
        _ => [],
    };
}
