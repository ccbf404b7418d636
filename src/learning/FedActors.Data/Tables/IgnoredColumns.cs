namespace FedActors.Data.Tables;

/// <summary>Finds the names in <c>data.csv.ignored</c> that match no column, so that the intended one would be offered.</summary>
internal static class IgnoredColumns
{
    public static string[] ListUnknown(Table table) =>
        ListUnknown(table.Options, [.. table.Layout.Names, .. table.Profile.Columns.Select(column => column.Name)]);

    /// <summary>A drafted column comes from some site's file, and a missing row key has its own error.</summary>
    public static string[] ListUnknown(TableOptions options, IReadOnlyList<string> columns) =>
    [
        .. from name in options.Ignored.ExceptBy(columns.Select(Wording.Key), Wording.Key)
           where options.Columns.Find(name) is not ({ Guess: not null } or { Given: not null } or { Role: ColumnUse.RowKey })
           select name,
    ];

    /// <param name="unknown">The result of <c>ListUnknown</c>.</param>
    /// <exception cref="MalformedInputException">There is such a name.</exception>
    public static void RequireNone(IReadOnlyList<string> unknown)
    {
        if (unknown is [var name, ..])
        {
            throw new MalformedInputException("data.csv.ignored", Explain(name));
        }
    }

    public static string Explain(string name) => $"\"{name}\" is to be left out, but the table has no such column. Correct or "
        + "remove the name in data.csv.ignored or in the table of columns.";
}
