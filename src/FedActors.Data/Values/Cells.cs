namespace FedActors.Data.Values;

/// <summary>Tells which cells hold no value.</summary>
/// <param name="stated">The words and numbers that a person names beside the usual words, or instead of them where the empty text is among them; null for none.</param>
internal sealed class Cells(IReadOnlyList<string>? stated)
{
    private const int DateLengthMin = 8;

    private static readonly string[] Everywhere =
        ["?", "na", "n/a", "n/d", "n.a.", "#n/a", "#n/a n/a", "#nv", "#n/d", "#n/b", "nan", "-nan", "-1.#ind", "1.#qnan", "null", "<na>", "<null>", "[null]", "nat", "\\n"];

    // Among words these may be values: no job, no answer. Among numbers they are none.
    private static readonly string[] AmongNumbers =
    [
        "none", "nil", "x", "nd", "n.d.", "nr", "n.r.", "tbd", "unk", "unknown", "missing", "not available", "not known", "not applicable", "not done", "not measured", "not recorded", "no data", "pending", "refused", "bad input", "i/o timeout",
        "k.a.", "k. a.", "n.v.", "n/v", "n.b.", "n. b.", "n.e.", "keine", "keine angabe", "ohne angabe", "unbekannt", "nicht bekannt", "nicht verfügbar", "nicht erhoben", "nicht gemessen", "entfällt", "fehlt",
        "s/o", "s/d", "s.d.", "inconnu", "manquant", "non disponible", "desconocido", "no disponible", "sin datos", "sconosciuto", "onbekend", "brak", "brak danych", "(null)", "(none)", "(blank)", "(leer)", "(vide)",
    ];

    // Strokes of any number, and a date of zeros as SAP and MySQL write it.
    private static readonly SearchValues<char> Strokes = SearchValues.Create("?*.-_/ \u2013\u2014"), Zeros = SearchValues.Create("0.-/: ");

    // Whoever gives the empty text wants only his own words.
    private readonly bool _areUsual = stated?.Contains("") != true;
    private readonly HashSet<string> _words = With(Everywhere, stated), _numberWords = With(AmongNumbers, stated);

    // What the stated numbers are where a point, or a comma, stands before open decimals.
    private readonly double[] _withPoint = NumbersOf(stated, '.'), _withComma = NumbersOf(stated, ',');

    public static Cells Usual { get; } = new(null);

    /// <summary>Whether the cell holds no value, wherever it stands. Excel has an error such as #DIV/0! or #WERT! in each language.</summary>
    public bool IsMissing(ReadOnlySpan<char> cell) => cell.IsEmpty || _words.GetAlternateLookup<ReadOnlySpan<char>>().Contains(cell)
        || (_areUsual && cell is ['#', _, .., '!' or '?']);

    /// <summary>Whether it holds none in a column of numbers or dates.</summary>
    public bool IsMissingNumber(ReadOnlySpan<char> cell) => IsMissing(cell) || _numberWords.GetAlternateLookup<ReadOnlySpan<char>>().Contains(cell)
        || (_areUsual && (IsStrokes(cell) || (cell.Length >= DateLengthMin && !cell.ContainsAnyExcept(Zeros)) || IsSpecial(cell)));

    /// <summary>A regular expression in the syntax of RE2 for the cells of which <see cref="IsMissingNumber"/> is true.</summary>
    public string MissingPattern()
    {
        static string Literal(string word) => string.Concat(word.Select(letter => char.IsAscii(letter) && !char.IsAsciiLetterOrDigit(letter) ? $@"\x{{{(int)letter:X}}}" : $"{letter}"));
        string[] usual = _areUsual ? [@"[?*._/ \x{2013}\x{2014}-]*", $"[0./: -]{{{DateLengthMin},}}", "#.+[!?]"] : [];
        return $@"(?i)\s*(?:|{string.Join('|', _words.Union(_numberWords).Order(StringComparer.Ordinal).Select(Literal).Concat(usual))})\s*";
    }

    /// <summary>Whether a person has named numbers that stand for a missing value.</summary>
    public bool HaveNumbers => _withPoint.Length > 0;

    /// <summary>These numbers, as a file with decimal points has them.</summary>
    public double[] Numbers => _withPoint;

    /// <summary>Whether a number is one of them, in whichever spelling.</summary>
    /// <param name="openDecimal">How its column reads 9,999.</param>
    public bool IsMissing(double number, char openDecimal) => _withPoint.Length > 0 && (openDecimal == '.' ? _withPoint : _withComma).Contains(number);

    /// <summary>Puts NaN for numbers that may be missing, so that their cells are looked at.</summary>
    public void Mark(Span<double> numbers)
    {
        foreach (ref double number in numbers)
        {
            number = _withPoint.Contains(number) || _withComma.Contains(number) ? double.NaN : number;
        }
    }

    /// <summary>Whether a cell has only dashes, dots and similar strokes.</summary>
    public static bool IsStrokes(ReadOnlySpan<char> cell) => !cell.ContainsAnyExcept(Strokes);

    /// <summary>SAS has further missing values, .A to .Z.</summary>
    private static bool IsSpecial(ReadOnlySpan<char> cell) => cell is ['.', var letter] && char.IsAsciiLetter(letter);

    public static string Shorten(string text) => text.Length <= 60 ? text : $"{text[..60]}...";

    /// <summary>Names in quotes for a message, twenty at most.</summary>
    public static string List(IEnumerable<string> names)
    {
        string[] shown = [.. names.Take(21).Select(name => $"\"{Shorten(name)}\"")];
        return string.Join(", ", shown.Take(20)) + (shown.Length > 20 ? " and more" : "");
    }

    private static HashSet<string> With(string[] usual, IReadOnlyList<string>? stated) =>
        new(stated is null ? usual : stated.Contains("") ? stated : [.. usual, .. stated], StringComparer.OrdinalIgnoreCase);

    private static double[] NumbersOf(IReadOnlyList<string>? stated, char openDecimal)
    {
        NumberSigns signs = NumberSigns.None;
        return [.. (stated ?? []).Select(word => NumberText.TryRead(word.Trim(), openDecimal, out double number, ref signs) ? number : double.NaN).Where(double.IsFinite)];
    }
}
