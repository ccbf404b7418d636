using System.Text.RegularExpressions;

namespace FedActors.Data.Values;

/// <summary>
/// The name of a time or a series that has several columns or a stated format, such as <c>[year, week] as %Y %E</c>. The name is
/// the whole definition, so requests, plans and model files carry it like any column's. Model files store it: it must not change.
/// </summary>
internal sealed partial record JoinedName(IReadOnlyList<string> Columns, string? Format)
{
    private const string Column = @"(`(?<column>([^`]|``)+)`|(?<column>[^,\[\]` ][^,\[\]`]*))";

    /// <summary>Returns null for the name of a plain column.</summary>
    public static JoinedName? Parse(string? name)
    {
        if (name is not ['[', ..] || Whole().Match(name) is not { Success: true } match)
        {
            return null;
        }

        string[] columns = [.. match.Groups["column"].Captures.Select(each => each.Value.Replace("``", "`").Trim())];
        string? format = match.Groups["format"] is { Success: true } stated ? stated.Value : null;
        return columns.Length > 1 || format is not null ? new(columns, format) : null;
    }

    /// <summary>Returns the table's columns behind a name.</summary>
    public static IReadOnlyList<string> ListColumns(string? name) => name is null ? [] : Parse(name)?.Columns ?? [name];

    /// <summary>Returns null for no column, and the plain name for one without a format.</summary>
    public static string? Join(IReadOnlyList<string> columns, string? format = null)
    {
        static string Quote(string column) => column.AsSpan().ContainsAny(",[]`") ? $"`{column.Replace("`", "``")}`" : column;
        return (columns, format) switch
        {
            ([], _) => null,
            ([var only], null) => only,
            _ => $"[{string.Join(", ", columns.Select(Quote))}]{(format is null ? "" : $" as {format}")}",
        };
    }

    /// <summary>Returns a setting that lists columns, as a file or <c>--set</c> takes it.</summary>
    public static string WriteSetting(string setting, IReadOnlyList<string> columns)
    {
        IEnumerable<string> names = columns.Select(name => name.All(char.IsLetter) ? name : QuoteText(name));
        return columns.Count == 1 ? $"{setting}={names.First()}" : $"{setting}=[{string.Join(", ", names)}]";
    }

    /// <summary>Returns text as a quoted value of a setting.</summary>
    public static string QuoteText(string text) => $"\"{text.Replace(@"\", @"\\").Replace("\"", "\\\"")}\"";

    [GeneratedRegex($@"^\[{Column}(, *{Column})*\]( as (?<format>.+))?$", RegexOptions.ExplicitCapture)]
    private static partial Regex Whole();
}
