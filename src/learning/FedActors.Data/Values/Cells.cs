namespace FedActors.Data.Values;

/// <summary>Recognises cells that hold a missing value.</summary>
/// <param name="stated">
/// Additional missing-value markers; null for none. If the list contains the empty string, it replaces the built-in markers.
/// </param>
internal sealed class Cells(IReadOnlyList<string>? stated)
{
    private const int DateLengthMin = 8;

    private static readonly string[] Everywhere =
        ["?", "na", "n/a", "n/d", "n.a.", "#n/a", "#n/a n/a", "#nv", "#n/d", "#n/b", "nan", "-nan", "-1.#ind", "1.#qnan", "null", "<na>", "<null>", "[null]", "nat", "\\n"];

    // These markers denote a missing value only in numeric columns. In a text column they may be real values, such as "none"
    // for an occupation.
    private static readonly string[] AmongNumbers =
    [
        "none", "nil", "x", "nd", "n.d.", "nr", "n.r.", "tbd", "unk", "unknown", "missing", "not available", "not known", "not applicable", "not done", "not measured", "not recorded", "no data", "pending", "refused", "bad input", "i/o timeout",
        "k.a.", "k. a.", "n.v.", "n/v", "n.b.", "n. b.", "n.e.", "keine", "keine angabe", "ohne angabe", "unbekannt", "nicht bekannt", "nicht verfügbar", "nicht erhoben", "nicht gemessen", "entfällt", "fehlt",
        "inf", "+inf", "-inf", "infinity", "+infinity", "-infinity", "na", "nan", "nat",
        "s/o", "s/d", "s.d.", "inconnu", "manquant", "non disponible", "desconocido", "no disponible", "sin datos", "sconosciuto", "onbekend", "brak", "brak danych", "(null)", "(none)", "(blank)", "(leer)", "(vide)",
        "无", "暂无", "暂无数据", "无数据", "没有数据", "暂无信息", "暂无资料", "暂缺", "缺失", "缺失值", "缺", "缺测", "空", "空值", "空白", "(空白)", "未知", "不详", "不明",
        "不清楚", "不知道", "不适用", "未填", "未填写", "未提供", "未记录", "无记录", "未测", "未测量", "未检测", "未查", "未做", "未公布", "未披露", "待定", "待查", "保密",
        "無", "暫無", "暫無數據", "暫無資料", "無數據", "無資料", "不詳", "不適用", "未填寫", "未測", "なし", "無し", "データなし", "該当なし", "欠損", "欠測", "未測定", "未記入",
        "無回答", "없음", "미상", "모름", "결측", "해당없음", "н/д", "нет данных", "неизвестно",
    ];

    // The characters used in two kinds of missing-value marker: runs of dashes or similar punctuation, and the all-zero date
    // that SAP and MySQL write.
    private static readonly SearchValues<char> Strokes = SearchValues.Create("?*.-_/ \u2013\u2014\u2015\uFF0D\uFF0F\uFF1F"),
        Zeros = SearchValues.Create("0.-/: ");

    // An empty string among the configured markers disables the built-in markers.
    private readonly bool _areUsual = stated?.Contains("") != true;
    private readonly HashSet<string> _words = With(Everywhere, stated), _numberWords = With(AmongNumbers, stated);

    // The configured numeric markers, parsed with a point and with a comma as the decimal separator.
    private readonly double[] _withPoint = NumbersOf(stated, '.'), _withComma = NumbersOf(stated, ',');

    public static Cells Usual { get; } = new(null);

    /// <summary>
    /// Whether the cell is missing in any kind of column. This includes Excel errors in any language, such as #DIV/0! or
    /// #WERT!.
    /// </summary>
    public bool IsMissing(ReadOnlySpan<char> cell) => cell.IsEmpty
        || (_words.GetAlternateLookup<ReadOnlySpan<char>>().Contains(cell) && (!IsName(cell) || IsStated(cell)))
        || (_areUsual && cell is ['#', _, .., '!' or '?']);

    /// <summary>Whether the cell is empty or one of the configured markers.</summary>
    public bool IsStated(ReadOnlySpan<char> cell) =>
        cell.IsEmpty || stated?.Contains(cell.ToString(), StringComparer.OrdinalIgnoreCase) == true;

    /// <summary>Whether a marker is a word, such as "none", as opposed to punctuation or SAS's ".A".</summary>
    public static bool IsWord(string marker) => marker.Any(char.IsLetter) && !IsSpecial(marker);

    /// <summary>Whether a marker means "none", which can also be a class or the lowest level of a scale.</summary>
    public static bool MeansNone(string marker) =>
        Wording.Key(marker) is "none" or "nil" or "keine" or "无" or "無" or "なし" or "無し" or "없음";

    /// <summary>Whether the cell is missing in a numeric or date column.</summary>
    public bool IsMissingNumber(ReadOnlySpan<char> cell) => IsMissing(cell) || _numberWords.GetAlternateLookup<ReadOnlySpan<char>>().Contains(cell)
        || (_areUsual && (IsStrokes(cell) || (cell.Length >= DateLengthMin && !cell.ContainsAnyExcept(Zeros)) || IsSpecial(cell)));

    /// <summary>Whether the cell is missing among dates. Programs that store 20240201 as a number write 0 for no date.</summary>
    public bool IsMissingDate(ReadOnlySpan<char> cell) => IsMissingNumber(cell) || (_areUsual && cell is "0");

    /// <summary>
    /// Returns an RE2 regular expression that matches the cells for which <see cref="IsMissingNumber"/> is true.
    /// </summary>
    public string MissingPattern()
    {
        static string Literal(string word) => string.Concat(word.Select(letter => char.IsAscii(letter) && !char.IsAsciiLetterOrDigit(letter) ? $@"\x{{{(int)letter:X}}}" : $"{letter}"));
        string[] usual = _areUsual
            ? [@"[?*._/ \x{2013}\x{2014}\x{2015}\x{FF0D}\x{FF0F}\x{FF1F}-]*", $"[0./: -]{{{DateLengthMin},}}", "#.+[!?]"] : [];
        return $@"(?i)\s*(?:|{string.Join('|', _words.Union(_numberWords).Order(StringComparer.Ordinal).Select(Literal).Concat(usual))})\s*";
    }

    /// <summary>Whether any numbers are configured as missing-value markers.</summary>
    public bool HaveNumbers => _withPoint.Length > 0;

    /// <summary>The numeric missing-value markers, parsed with a decimal point.</summary>
    public double[] Numbers => _withPoint;

    /// <summary>Whether a number equals one of the numeric missing-value markers.</summary>
    /// <param name="openDecimal">The column's decimal separator for ambiguous numbers such as 9,999.</param>
    public bool IsMissing(double number, char openDecimal) => _withPoint.Length > 0 && (openDecimal == '.' ? _withPoint : _withComma).Contains(number);

    /// <summary>
    /// Replaces numbers that may be missing-value markers with NaN, so that their cells are parsed on the slow path.
    /// </summary>
    public void Mark(Span<double> numbers)
    {
        foreach (ref double number in numbers)
        {
            number = _withPoint.Contains(number) || _withComma.Contains(number) ? double.NaN : number;
        }
    }

    /// <summary>Whether a cell contains only dashes, dots and similar punctuation.</summary>
    public static bool IsStrokes(ReadOnlySpan<char> cell) => !cell.ContainsAnyExcept(Strokes);

    /// <summary>No program writes NA, NaN or NaT in these ways, but sodium and some names are written so.</summary>
    private static bool IsName(ReadOnlySpan<char> cell) => cell is "Na" or "Nan" or "Nat" or "NAT";

    /// <summary>SAS has special missing values, .A to .Z.</summary>
    private static bool IsSpecial(ReadOnlySpan<char> cell) => cell is ['.', var letter] && char.IsAsciiLetter(letter);

    private static HashSet<string> With(string[] usual, IReadOnlyList<string>? stated) =>
        new(stated is null ? usual : stated.Contains("") ? stated : [.. usual, .. stated], StringComparer.OrdinalIgnoreCase);

    private static double[] NumbersOf(IReadOnlyList<string>? stated, char openDecimal)
    {
        NumberSigns signs = NumberSigns.None;
        return [.. (stated ?? []).Select(word => NumberText.TryRead(word.Trim(), openDecimal, out double number, ref signs) ? number : double.NaN).Where(double.IsFinite)];
    }
}
