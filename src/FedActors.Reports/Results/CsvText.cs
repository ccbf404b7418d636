namespace FedActors.Reports.Results;

/// <summary>Users' text in CSV files.</summary>
internal static class CsvText
{
    /// <summary>The text as one cell. What a spreadsheet would take for a formula gets a leading apostrophe.</summary>
    public static string Cell(string text)
    {
        bool isFormula = text.AsSpan().TrimStart() is ['=' or '+' or '-' or '@', ..]
            && !double.TryParse(text, CultureInfo.InvariantCulture, out _);
        string cell = isFormula ? $"'{text}" : text;
        return cell.AsSpan().ContainsAny("\",;\t\r\n") ? $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : cell;
    }
}
