using System.Text.RegularExpressions;

namespace FedActors.Data.Tables.Scanning;

/// <summary>
/// Recognises the row index of pandas and the row names of R. Tables are often sorted by outcome, so an index could leak the
/// label to the model.
/// </summary>
internal static partial class RowIndex
{
    private const string Reason = "it is the row index";
    private const int RowsMin = 10;

    /// <summary>Whether the name alone shows that a column is an index.</summary>
    public static bool IsIndexName(string name) => GeneratedIndex.IsName(name) || Placeholder().IsMatch(name);

    /// <summary>Marks the row-index columns as skipped, unless the settings refer to them by name.</summary>
    /// <param name="stored">The columns that the file itself declares as its index.</param>
    public static IReadOnlyList<ColumnProfile> Mark(
        IReadOnlyList<ColumnProfile> columns, TableScan scan, IReadOnlySet<string>? stored)
    {
        int leading = 0;
        while (leading < columns.Count && (scan.Layout.Unnamed.Contains(leading) || (!IsCoordinate(columns, leading) && LooksLikeIndex(columns[leading], scan.Columns[leading]))))
        {
            leading++;
        }

        return [.. columns.Select((column, place) =>
            (place < leading || stored?.Contains(column.Name) == true || GeneratedIndex.IsName(column.Name)) && column.Present > 0
            && scan.Roles[place] is { IsNamed: false, IsNumber: false }
                ? column with { PassedOver = column.PassedOver ?? Reason, Doubt = null } : column)];
    }

    /// <summary>Whether a column is the X of a pair X, Y of measurements. A last column named Y is usually the label.</summary>
    private static bool IsCoordinate(IReadOnlyList<ColumnProfile> columns, int place) =>
        columns[place].Name == "X" && place + 2 < columns.Count && columns[place + 1] is { Name: "Y", Kind: ColumnKind.Number };

    /// <summary>
    /// A column named X may also be a measurement, so check the values too: mostly distinct whole numbers, none missing.
    /// </summary>
    private static bool LooksLikeIndex(ColumnProfile column, ColumnScan? scan) => Placeholder().IsMatch(column.Name)
        || (Possible().IsMatch(column.Name) && column is { Kind: ColumnKind.Number, Missing: 0, Present: >= RowsMin } && scan is not null
            && scan.Sample.All(value => value >= 0 && float.IsInteger(value)) && scan.Sample.Distinct().Count() * 2 >= scan.Sample.Count);

    // The names that pandas, readr and R's database drivers give to an unnamed column.
    [GeneratedRegex(@"^(Unnamed: [0-9]+(\.[0-9]+)?|\.\.\.[0-9]+|[Rr]ow[._]?names?)$")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"^(X(\.[0-9]+)?|index|level_0|rn)$")]
    private static partial Regex Possible();
}
