namespace FedActors.Data.Tables;

/// <summary>Summarises what was read from a table, for display at the start of a run.</summary>
internal static class TableSummary
{
    private const int NamesMax = 8;

    /// <param name="profile">The table's profile.</param>
    /// <param name="schema">The schema that the run uses.</param>
    public static IReadOnlyList<string> Of(TableProfile profile, Schema schema, TableRows rows)
    {
        string answer = schema.Label.IsClass ? $"classes: {Names(schema.Label.Classes)}" : "a number";
        string columns = schema.Columns.Count == 1 ? "1 column" : $"{schema.Columns.Count} columns";
        var lines = new List<string> { $"{Path.GetFileName(profile.Source)}: {rows.Examples.Count} rows, {columns} to predict \"{schema.Label.Name}\" ({answer})" };
        HashSet<string> used = [.. schema.Columns.Select(column => Wording.Key(column.Name)).Append(Wording.Key(schema.Label.Name))];
        lines.AddRange(profile.Columns.Where(column => !used.Contains(Wording.Key(column.Name)))
            .GroupBy(column => column.PassedOver ?? (column.Present == 0 ? "all values are "
                + "missing" : column.IsConstant ? "every value is the same" : "the run has no such column"), StringComparer.Ordinal)
            .Select(same => $"not used as a feature: {Names([.. same.Select(column => column.Name)])} ({same.Key})"));
        return [.. lines, .. profile.Notes, .. rows.Notes];
    }

    private static string Names(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(NamesMax).Select(Quote.Shorten)) + (names.Count > NamesMax ? $" and {names.Count - NamesMax} more" : "");
}
