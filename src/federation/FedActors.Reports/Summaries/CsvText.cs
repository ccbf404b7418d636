namespace FedActors.Reports.Summaries;

/// <summary>Escapes user-supplied text for CSV files.</summary>
internal static class CsvText
{
    /// <summary>
    /// Returns the text as one cell. Text that a spreadsheet would evaluate as a formula gets a leading apostrophe.
    /// </summary>
    public static string Cell(string text)
    {
        bool isFormula = text.AsSpan().TrimStart() is ['=' or '+' or '-' or '@', ..]
            && !double.TryParse(text, CultureInfo.InvariantCulture, out _);
        string cell = isFormula ? $"'{text}" : text;
        return cell.AsSpan().ContainsAny("\",;\t\r\n") ? $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : cell;
    }
}
