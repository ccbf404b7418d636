namespace FedActors.Data.Tables.Scanning;

/// <summary>Finds the rows at the end of a table that sum up those above or say something of them, as reports and spreadsheets have them.</summary>
internal sealed class TotalsFinder
{
    private const int WordMax = 24, RowsMin = 2, EmptyMax = 2, SummedMin = 8, OddMax = 10;

    private static readonly HashSet<string>.AlternateLookup<ReadOnlySpan<char>> Words = new HashSet<string>(StringComparer.OrdinalIgnoreCase)
    {
        "total", "totals", "grand total", "grand totals", "overall", "sum", "sums", "summe", "summen", "gesamt", "gesamtsumme", "gesamtergebnis", "insgesamt", "totale", "totali", "somme", "total général",
        "suma", "soma", "total general", "total geral", "totaal", "som", "razem", "celkem", "totalt", "yhteensä", "összesen", "итого", "всего", "合计", "合計", "总计", "average", "averages", "avg", "mean",
        "means", "mittelwert", "durchschnitt", "moyenne", "media", "promedio", "média", "gemiddelde", "średnia", "průměr", "среднее", "平均",
    }.GetAlternateLookup<ReadOnlySpan<char>>();

    private readonly List<(long Line, string Text, bool IsTotal, string[]? Odd)> _last = [];
    private bool _isWordOfRows;

    /// <summary>Why a row of another width is refused where it is none of those at the end.</summary>
    public MalformedInputException? Refusal { get; private set; }

    /// <summary>How often the names of the columns stand among the rows again, as on each page of a report and where files were joined.</summary>
    public long NamesAgain { get; set; }

    /// <summary>The first of the last rows that are none, and how they begin; null where there is none.</summary>
    /// <param name="rows">How many rows the table has with them, but without those that <see cref="Takes"/> took.</param>
    /// <param name="judge">Knows what the columns hold; null where that takes another pass.</param>
    /// <exception cref="MalformedInputException">A row of another width is one like the others.</exception>
    public TableEnd? Find(long rows, FooterDetector? judge)
    {
        string[] texts = [.. _last.Select(row => row.Text)];
        bool isEnd = !_isWordOfRows && texts.Length > 0 && rows >= RowsMin + _last.Count(row => row.Odd is null) && texts.Distinct(StringComparer.OrdinalIgnoreCase).Count() == texts.Length;
        string[][] odd = [.. _last.Where(row => row is { IsTotal: false, Odd.Length: > 0 }).Select(row => row.Odd!)];
        return isEnd && odd.Length > 0 && judge is null ? null
            : isEnd && odd.All(cells => judge!.IsRemark(cells, isApart: false, own: 0)) ? new TableEnd(_last[0].Line, texts, _last.TrueForAll(row => row.IsTotal))
            : Refusal is null ? null : throw Refusal;
    }

    /// <summary>The last row where its numbers are the sums of those above it, whatever it begins with; null where it is one like the others.</summary>
    /// <param name="columns">What has been read with it; a column that is read for its words says nothing.</param>
    /// <param name="last">The values of that row by column, as <see cref="CachedRows"/> has them, and its line.</param>
    public static TableEnd? FindSums(IReadOnlyList<ColumnScan?> columns, ReadOnlySpan<float> last)
    {
        int sums = 0, gaps = 0;
        string text = "";
        for (int i = 0; i < columns.Count; i++)
        {
            if (columns[i] is not { IsDone: false, WantsWords: false, Words: null } column)
            {
                continue;
            }

            RunningMoments numbers = column.Numbers;
            double above = (numbers.Moments().Mean * numbers.Count) - last[i];

            // The last of few ones may be the sum of the others by chance.
            bool isSum = Math.Abs(above - last[i]) <= Math.Abs(last[i]) * 1e-5 && column.Sample.Count(value => Math.Abs(value) > 0) >= SummedMin;
            (sums, gaps) = (sums + (isSum ? 1 : 0), gaps + (float.IsNaN(last[i]) ? 1 : 0));
            text = isSum && text.Length == 0 ? $"{column.Name} {last[i].ToString("0.##", NumberFormatInfo.InvariantInfo)}" : text;
        }

        return sums > 1 || (sums == 1 && gaps > 0) ? new TableEnd(BitConverter.SingleToInt32Bits(last[^1]), [text], SumUp: true) : null;
    }

    /// <summary>Looks at the next row: its first word may stand behind an empty cell or two, as below the numbers of the rows.</summary>
    /// <param name="isCategory">Whether somebody has said that the first column has words: one of them may be "average", in a row without gaps.</param>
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

    /// <summary>Takes a row of another width, which may be one of those at the end.</summary>
    /// <param name="refusal">What is thrown where others follow.</param>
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

        bool isTotal = char.IsLetter(first[0]) && first.Length <= WordMax && Words.Contains(first.TrimEnd(" :.")) && (!isCategory || HasGap(rows));
        if (!isTotal && !(IsRemark(first) && IsAlone(rows, place)))
        {
            return false;
        }

        _last.Add((rows.Line, first.ToString(), isTotal, odd));
        return true;
    }

    /// <summary>A line below the table, such as "(12 rows)" or "Source: ward 3". One word may be what is left of a row.</summary>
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

        // Beside one other column, a name without a value is a row.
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
