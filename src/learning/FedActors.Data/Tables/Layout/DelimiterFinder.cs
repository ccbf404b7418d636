using System.Text.RegularExpressions;

namespace FedActors.Data.Tables.Layout;

/// <summary>
/// Detects the field delimiter: the character that splits the first lines into a consistent number of plausible values.
/// </summary>
internal static partial class DelimiterFinder
{
    private const int LinesMax = 200, CharactersMax = 1 << 20, LinesMin = 3;

    // The candidate delimiters in tie-breaking order: the characters that are least likely to occur within a field come first.
    private static readonly char[] Known = ['\t', ';', '|', ','];

    public static (char Delimiter, IReadOnlyList<SampledRow> Rows) Find(TableFile file, string source, char? stated)
    {
        (string text, char? said) = Sample(file);
        if ((stated ?? said) is { } known)
        {
            return (known, Split(text, source, known));
        }

        if (QuotedNames().IsMatch(text))
        {
            return (' ', Split(text, source, ' '));
        }

        (char Delimiter, IReadOnlyList<SampledRow> Rows, double Fit, int Width) best = (',', [], 0, 0);
        foreach (char delimiter in Known)
        {
            IReadOnlyList<SampledRow> rows = Split(text, source, delimiter);
            (double fit, int width) = Judge(rows);
            if (best.Rows.Count == 0 || fit > best.Fit + 1e-9 || (fit > best.Fit - 1e-9 && width > best.Width))
            {
                best = (delimiter, rows, fit, width);
            }
        }

        // Some tables are aligned with spaces but also contain a few tabs. In that case, the tab is not the delimiter.
        bool isSpaced = best is { Delimiter: '\t', Width: < 4 } && best.Rows.Count(row => row.Cells.Any(cell => cell.Trim().Contains("   ", StringComparison.Ordinal))) * 10L > best.Rows.Count * 9L;
        if (best.Width > 1 && !isSpaced)
        {
            return (best.Delimiter, best.Rows);
        }

        if (best.Width == 1 && HoldsOnlyTimes(best.Rows))
        {
            return (',', Split(text, source, ','));
        }

        IReadOnlyList<SampledRow> spaced = Split(text, source, ' ');
        return Judge(spaced, isSpaced: true) is { Fit: > 0.9, Width: > 1 } ? (' ', spaced) : best.Width > 1 ? (best.Delimiter, best.Rows) : (',', Split(text, source, ','));
    }

    /// <summary>Returns the width of the table: the most common number of fields per row.</summary>
    public static int WidthOf(IReadOnlyList<SampledRow> rows) =>
        rows.Count == 0 ? 0 : rows.GroupBy(row => row.Cells.Length).OrderByDescending(same => same.Count()).ThenByDescending(same => same.Key).First().Key;

    /// <summary>Reads a sample of the first non-empty rows.</summary>
    public static IReadOnlyList<SampledRow> Take(CellRows rows)
    {
        var taken = new List<SampledRow>();
        try
        {
            for (int cells = 0; taken.Count < LinesMax && (cells < CharactersMax / 8 || taken.Count < LinesMin) && rows.Read(); cells += rows.Count)
            {
                if (!rows.IsEmpty())
                {
                    taken.Add(new SampledRow(rows.Line, rows.Texts(), rows.BeginsQuoted));
                }
            }
        }
        catch (MalformedInputException) when (taken.Count > 0)
        {
            // The sample may end inside a quoted field, so ignore the error here. A real error is reported when all rows are
            // read.
        }

        return taken;
    }

    private static IReadOnlyList<SampledRow> Split(string text, string source, char delimiter)
    {
        var reader = new BoundedText(new StringReader(text), source, delimiter);
        using CellRows rows = delimiter == ' ' ? new SpacedRows(reader) { Source = source } : new DelimitedRows(reader, delimiter) { Source = source };
        return [.. Take(rows).Where(row => !IsSepLine(row))];
    }

    /// <summary>Whether the lines below the first are times such as 2025-04-28 00:00, whose space is no delimiter.</summary>
    private static bool HoldsOnlyTimes(IReadOnlyList<SampledRow> rows)
    {
        DateSigns signs = DateSigns.None;
        string[] cells = [.. rows.Skip(1).Select(row => row.Cells[0]).Where(cell => !Cells.Usual.IsMissing(cell))];
        return cells is not [] && cells.All(cell => DateText.TryRead(cell, DateOrder.DayFirst, out _, ref signs)
            || DateText.TryRead(cell, DateOrder.MonthFirst, out _, ref signs));
    }

    private static bool IsSepLine(SampledRow row) => row.Line == 1 && row.Cells[0].StartsWith("sep=", StringComparison.OrdinalIgnoreCase) && row.Filled == 1;

    private static (double Fit, int Width) Judge(IReadOnlyList<SampledRow> rows, bool isSpaced = false)
    {
        int width = WidthOf(rows);
        if (width < 2)
        {
            return (0, width);
        }

        long cells = 0, values = 0;
        foreach (SampledRow row in rows.Where(row => row.Cells.Length == width))
        {
            cells += width;
            values += row.Cells.Count(IsValue);
        }

        // R writes no header field for the row names, so the header may be one field shorter than the rows.
        int fitting = rows.Count(row => row.Cells.Length == width) + (isSpaced && rows.Count > 2 && rows[0].Cells.Length == width - 1 ? 1 : 0);
        return ((double)values / cells * fitting / rows.Count, width);
    }

    /// <summary>Whether a field is plausible: a number, text with spaces, or text without any candidate delimiter.</summary>
    private static bool IsValue(string cell)
    {
        NumberSigns signs = NumberSigns.None;
        return cell.AsSpan().IndexOfAny(Known) < 0 || cell.Contains(' ', StringComparison.Ordinal) || NumberText.TryRead(cell, '.', out _, ref signs);
    }

    /// <summary>Returns the file's first lines, and the delimiter that an Excel <c>sep=;</c> line declares, if any.</summary>
    private static (string Text, char? Said) Sample(TableFile file)
    {
        using TextReader reader = file.OpenText();
        var text = new StringBuilder();
        char? said = null;
        for (int lines = 0; lines < LinesMax && (text.Length < CharactersMax || lines < LinesMin) && reader.ReadLine() is { } line; lines++)
        {
            string plain = line.Trim('"', ' ');
            said = lines == 0 && plain.Length == 5 && plain.StartsWith("sep=", StringComparison.OrdinalIgnoreCase) ? plain[4] : said;
            text.Append(line).Append('\n');
        }

        return (text.ToString(), said);
    }

    /// <summary>
    /// Matches the header of R's write.table: quoted names separated by spaces. The rows may have decimal commas.
    /// </summary>
    [GeneratedRegex("""\A"[^"\n]*"( "[^"\n]*")+\n""")]
    private static partial Regex QuotedNames();
}
