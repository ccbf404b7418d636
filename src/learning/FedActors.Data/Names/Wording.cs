namespace FedActors.Data.Names;

/// <summary>Compares different spellings of column names and values.</summary>
internal static class Wording
{
    private const char FirstEastAsian = '\u2E80';

    private static readonly HashSet<string> YesWords = 
    [
        "yes", "y", "true", "t", "1", "on", "x", "✓", "✔", "☑", "☒", "ja", "j", "wahr", "oui", "o", "vrai", "si", "sí", "s", "verdadero", "vero", "sim", "verdadeiro", "waar", "tak", "ano", "da", "да", "igen", "kyllä", "evet", "是",
    ];

    private static readonly HashSet<string> NoWords = 
    [
        "no", "n", "false", "f", "0", "off", "☐", "nein", "falsch", "non", "faux", "falso", "não", "nee", "onwaar", "nej", "nei", "nie", "ne", "nu", "не", "нет", "nem", "ei", "hayır", "否",
    ];


    /// <summary>
    /// Normalises a name: trims it, converts it to lower case and composes accents. Each run of spaces, underscores or hyphens
    /// between letters or digits becomes one space, as do the dots that R puts between words. "Blood.Pressure " and
    /// "blood_pressure" both become "blood pressure", but "A-" stays distinct from "A".
    /// </summary>
    public static string Key(string text)
    {
        var key = new StringBuilder(text.Length);
        ReadOnlySpan<char> rest = Accents.Join(text).AsSpan().Trim();
        for (int i = 0; i < rest.Length; i++)
        {
            int end = i;
            bool isBehindWord = i > 1 && char.IsLetter(rest[i - 1]) && char.IsLetter(rest[i - 2]), hasPoint = false;
            while (end < rest.Length && (char.IsWhiteSpace(rest[end]) || rest[end] is '_' or '-' || (rest[end] == '.' && isBehindWord)))
            {
                hasPoint |= rest[end] == '.';
                end++;
            }

            bool isBetween = end > i && i > 0 && end < rest.Length && char.IsLetterOrDigit(rest[i - 1]) && (hasPoint ? char.IsLetter(rest[end]) : char.IsLetterOrDigit(rest[end]));
            if (isBetween)
            {
                key.Append(' ');
                i = end - 1;
            }
            else
            {
                key.Append(char.ToLowerInvariant(rest[i]));
            }
        }

        return key.ToString();
    }

    /// <summary>Returns true if a value means "yes", false if it means "no", and null otherwise.</summary>
    public static bool? YesOrNo(string text) => Key(text) is var key && YesWords.Contains(key) ? true : NoWords.Contains(key) ? false : null;

    /// <summary>Whether there are exactly two values, one meaning "yes" and the other "no".</summary>
    public static bool AreYesNo(IReadOnlyList<string> values) => values.Count == 2 && values.Select(YesOrNo).OfType<bool>().Distinct().Count() == 2;

    /// <summary>Returns the subject of a sentence about one or more columns. It always takes a verb in the singular.</summary>
    public static string NameColumns(IReadOnlyList<string> names) =>
        (names.Count == 1 ? "column " : "each of the columns ") + string.Join(", ", names.Select(name => $"\"{name}\""));

    internal static IEnumerable<string> WordsFor(bool yes) => yes ? YesWords : NoWords;

    /// <summary>
    /// Returns the known name that is most similar to the given text, or null if none is similar enough. Error messages use it
    /// to suggest a correction.
    /// </summary>
    /// <param name="spelling">The text that the user wrote.</param>
    public static string? Nearest(string spelling, IEnumerable<string> known) =>
        FindClosest(spelling, known) is { } name && Distance(Key(spelling), Key(name)) <= Math.Max(1, Key(spelling).Length / 3)
            ? name : null;

    /// <summary>Returns the first known name with the smallest edit distance, however large; null if there is none.</summary>
    internal static string? FindClosest(string spelling, IEnumerable<string> known)
    {
        string key = Key(spelling);
        return known.MinBy(name => Distance(key, Key(name)));
    }

    /// <summary>
    /// Whether two words may be variants of each other, such as died and dead, or pos and positive. Numbers and single letters,
    /// as in type A and type B, never count as variants. Neither do words that differ in a Chinese character.
    /// </summary>
    public static bool AreAlike(string one, string other)
    {
        string[] words = Key(one).Split(' '), others = Key(other).Split(' ');
        (string First, string Second)[] differ = words.Length == others.Length ? [.. words.Zip(others).Where(pair => pair.First != pair.Second)] : [];
        return differ is [var (a, b)] && Math.Min(a.Length, b.Length) is >= 3 and var least && a[0] == b[0] && a.All(char.IsLetter) && b.All(char.IsLetter)
            && (a.StartsWith(b, StringComparison.Ordinal) || b.StartsWith(a, StringComparison.Ordinal)
                || (least > 3 && a.All(letter => letter < FirstEastAsian) && 2 * Distance(a, b) <= least));
    }

    /// <summary>
    /// Whether a word is probably a slip or an abbreviation for a known one. Codes such as W7 and "ward C" never are, and
    /// neither are north and south.
    /// </summary>
    public static bool IsMisspelt(string word, string known)
    {
        string[] words = Key(word).Split(' '), others = Key(known).Split(' ');
        (string a, string b) = (string.Concat(words.Except(others)), string.Concat(others.Except(words)));
        (int shorter, int longer) = (Math.Min(a.Length, b.Length), Math.Max(a.Length, b.Length));
        if (shorter < 3 || !(a + b).All(char.IsLetter))
        {
            return false;
        }

        bool isAbbreviated = shorter < 5 && a.AsSpan().CommonPrefixLength(b) == shorter;
        bool isLongEnough = longer >= 5 || (longer == 4 && a[0] == b[0]);
        return isAbbreviated || (isLongEnough && Distance(a, b) <= (longer < 10 ? 1 : 2));
    }

    /// <summary>Returns the edit distance, counting substitutions, insertions, deletions and swaps of adjacent letters.</summary>
    private static int Distance(string a, string b)
    {
        var costs = new int[a.Length + 1, b.Length + 1];
        for (int i = 0; i <= a.Length; i++)
        {
            for (int j = 0; j <= b.Length; j++)
            {
                costs[i, j] = i == 0 || j == 0 ? i + j
                    : Math.Min(Math.Min(costs[i - 1, j], costs[i, j - 1]) + 1, costs[i - 1, j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1));
                if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                {
                    costs[i, j] = Math.Min(costs[i, j], costs[i - 2, j - 2] + 1);
                }
            }
        }

        return costs[a.Length, b.Length];
    }
}
