namespace FedActors.Data.Tables.Scanning;

/// <summary>Finds the totals and remarks that reports and spreadsheets put at the end of a table.</summary>
internal sealed class TotalsFinder
{
    private const int WordMax = 24, RowsMin = 2, EmptyMax = 2, SummedMin = 8, OddMax = 10, OthersPerSumMax = 7;
    private const double Tolerance = 1e-5;

    private static readonly HashSet<string>.AlternateLookup<ReadOnlySpan<char>> Words = new HashSet<string>(StringComparer.OrdinalIgnoreCase)
    {
        "total", "totals", "grand total", "grand totals", "overall", "sum", "sums", "summe", "summen", "gesamt", "gesamtsumme", "gesamtergebnis", "insgesamt", "totale", "totali", "somme", "total général",
        "suma", "soma", "total general", "total geral", "totaal", "som", "razem", "celkem", "totalt", "yhteensä", "összesen", "итого", "всего", "合计", "合計", "总计", "average", "averages", "avg", "mean",
        "means", "mittelwert", "durchschnitt", "moyenne", "media", "promedio", "média", "gemiddelde", "średnia", "průměr", "среднее", "平均",
    }.GetAlternateLookup<ReadOnlySpan<char>>();

    // Words for a total that are also common values, such as the country code SOM or the sector Media.
    private static readonly HashSet<string>.AlternateLookup<ReadOnlySpan<char>> AmbiguousWords =
        new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "som", "soma", "suma", "media" }.GetAlternateLookup<ReadOnlySpan<char>>();

    private readonly List<(long Line, string Text, bool IsTotal, string[]? Odd)> _last = [];
    private bool _isWordOfRows;

    /// <summary>The error to report if a row with the wrong number of fields turns out not to be part of the footer.</summary>
    public MalformedInputException? Refusal { get; private set; }

    /// <summary>
    /// The number of times that the header is repeated among the rows, as in paged reports and concatenated files.
    /// </summary>
    public long NamesAgain { get; set; }

    public static bool NamesTotal(string text) => Words.Contains(text) && !AmbiguousWords.Contains(text);

    /// <summary>
    /// Returns the line number at which the footer starts and the leading text of each footer row, or null if there is no
    /// footer.
    /// </summary>
    /// <param name="rows">The number of rows including the footer, but excluding those passed to <see cref="Takes"/>.</param>
    /// <param name="judge">Distinguishes footer remarks from data rows; null if the columns must be scanned again first.</param>
    /// <exception cref="MalformedInputException">A data row has the wrong number of fields.</exception>
    public TableEnd? Find(long rows, FooterDetector? judge)
    {
        string[] texts = [.. _last.Select(row => row.Text)];
        bool isEnd = !_isWordOfRows && texts.Length > 0 && rows >= RowsMin + _last.Count(row => row.Odd is null) && texts.Distinct(StringComparer.OrdinalIgnoreCase).Count() == texts.Length;
        string[][] odd = [.. _last.Where(row => row is { IsTotal: false, Odd.Length: > 0 }).Select(row => row.Odd!)];
        return isEnd && odd.Length > 0 && judge is null ? null
            : isEnd && odd.All(cells => judge!.IsRemark(cells, isApart: false, own: 0)) ? new TableEnd(_last[0].Line, texts, _last.TrueForAll(row => row.IsTotal))
            : Refusal is null ? null : throw Refusal;
    }

    /// <summary>
    /// Returns the last row if its numbers are the column sums of the rows above, whatever its first cell contains. Otherwise
    /// returns null.
    /// </summary>
    /// <remarks>
    /// In a column of small signed integers, a data row often equals the sum by chance, and a wide table has many such columns.
    /// Therefore a fair share of the row's numbers must be sums, and one of them must lie outside its column's range.
    /// </remarks>
    /// <param name="columns">The column scans, which include the last row. Text columns are ignored.</param>
    /// <param name="last">The last row's values by column, followed by its line number, as in <see cref="CachedRows"/>.</param>
    public static TableEnd? FindSums(IReadOnlyList<ColumnScan?> columns, ReadOnlySpan<float> last)
    {
        int sums = 0, others = 0, gaps = 0;
        string? text = null;
        for (int i = 0; i < columns.Count; i++)
        {
            if (columns[i] is not { IsDone: false, WantsWords: false, Words: null, Numbers.Count: > 0 } column)
            {
                continue;
            }

            RunningMoments numbers = column.Numbers;
            float value = last[i];
            double above = (numbers.Moments().Mean * numbers.Count) - value;
            if (float.IsNaN(value))
            {
                gaps++;
            }
            else if (Math.Abs(above - value) > Math.Abs(value) * Tolerance)
            {
                others++;
            }
            else if (column.Sample.Count(other => Math.Abs(other) > 0) >= SummedMin)
            {
                // A column with few non-zero values counts neither way, because it often matches by chance.
                sums++;
                text ??= StandsOut(value, column.Sample) ? $"{column.Name} {value.ToString("0.##", NumberFormatInfo.InvariantInfo)}" : null;
            }
        }

        return text is not null && (sums > 1 || gaps > 0) && others <= sums * OthersPerSumMax
            ? new TableEnd(BitConverter.SingleToInt32Bits(last[^1]), [text], SumUp: true) : null;
    }

    /// <summary>
    /// Checks whether the next row is a totals row. A word such as "Total" may follow one or two empty cells, for example below
    /// a column of row numbers.
    /// </summary>
    /// <param name="isCategory">
    /// Whether the first column is declared as a category. If so, a row that starts with a level such as "average" is a data
    /// row, unless it has an empty cell.
    /// </param>
    public void Look(CellRows rows, bool isCategory)
    {
        if (!Add(rows, isCategory, odd: null) && _last.Count > 0)
        {
            _isWordOfRows |= _last.Exists(row => row.IsTotal);
            _last.Clear();
            if (Refusal is not null)
            {
                throw Refusal;
            }
        }
    }

    /// <summary>Records a row with the wrong number of fields, which may be part of the footer.</summary>
    /// <param name="refusal">The error to throw if data rows follow.</param>
    public bool Takes(CellRows rows, MalformedInputException refusal)
    {
        Refusal ??= refusal;
        if (!Add(rows, isCategory: false, odd: []))
        {
            string[] cells = rows.Texts();
            _last.Add((rows.Line, string.Join(' ', cells), false, cells));
        }

        return _last.Count <= OddMax;
    }

    /// <summary>
    /// Whether a value exceeds all others in magnitude, and does not merely continue a doubling series, in which every value is
    /// nearly the sum of the earlier ones.
    /// </summary>
    /// <param name="sample">The column's sample, which may contain the value itself.</param>
    private static bool StandsOut(float value, List<float> sample) =>
        sample.Count(other => Math.Abs(other) >= Math.Abs(value)) <= 1 && !(HasShare(sample, value, 2) && HasShare(sample, value, 4));

    private static bool HasShare(List<float> sample, float value, int divisor) =>
        sample.Exists(other => Math.Abs((other * divisor) - value) <= Math.Abs(value) * Tolerance);

    private bool Add(CellRows rows, bool isCategory, string[]? odd)
    {
        int place = 0;
        while (rows[place].IsEmpty && place < Math.Min(EmptyMax, rows.Count - 1))
        {
            place++;
        }

        ReadOnlySpan<char> first = rows[place];
        if (first.IsEmpty || (char.IsAsciiDigit(first[0]) && char.IsAsciiDigit(first[^1])))
        {
            return false;
        }

        bool isTotal = char.IsLetter(first[0]) && first.Length <= WordMax && Words.Contains(first.TrimEnd(" :.")) && (!(isCategory || AmbiguousWords.Contains(first)) || HasGap(rows));
        if (!isTotal && !(IsRemark(first) && IsAlone(rows, place)))
        {
            return false;
        }

        _last.Add((rows.Line, first.ToString(), isTotal, odd));
        return true;
    }

    /// <summary>
    /// Whether a string looks like a footer, such as "(12 rows)" or "Source: ward 3". A single word does not count, because it
    /// may be an incomplete data row.
    /// </summary>
    private static bool IsRemark(ReadOnlySpan<char> text) => text.Length > 3 && text.Contains(' ');

    private static bool IsAlone(CellRows rows, int place)
    {
        for (int cell = place + 1; cell < rows.Count; cell++)
        {
            if (!rows[cell].IsEmpty)
            {
                return false;
            }
        }

        // In a two-column table, a row with only its first cell filled is a data row with a missing value, not a footer.
        return rows.Count != 2;
    }

    private static bool HasGap(CellRows rows)
    {
        for (int cell = 1; cell < rows.Count; cell++)
        {
            if (rows[cell].IsEmpty)
            {
                return true;
            }
        }

        return false;
    }
}
