using System.Text.RegularExpressions;

namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Decides from a column's values alone whether they may stand for people. Values cannot tell 40 patients from 40 beds, so both
/// are skipped until a setting says which they are. Decision 64 has the reasons for the limits.
/// </summary>
internal static partial class PersonCodes
{
    public const string LevelsReason = $"{Question}categories, list it in data.csv.categorical)";
    public const string NumbersReason = $"{Question}measurements, list it in data.csv.numeric)";

    private const string Question =
        "its values may identify people (if they do, name the column in each site's data.csv.group; if they are ";

    private const int CodesMax = 10, WordsMax = 20, LettersMin = 4, NumberMin = 100_000, RowsPerNumberMin = 3;

    // A value is common if it has this many rows, and this share of all rows.
    private const double CommonRows = 20, CommonShare = 0.02;

    /// <summary>Whether most values are written like codes, addresses or full names, however many rows each has.</summary>
    public static bool LookLikeCodes(IReadOnlyList<CategoryCount> levels)
    {
        string[] values = [.. levels.Select(level => level.Value)];
        bool AreMost(int count) => count > 0 && 3 * count >= 2 * values.Length;
        int tokens = values.Count(IsToken);
        if (tokens > CodesMax || AreMost(tokens))
        {
            return !AreMost(CountBands(values));
        }

        if (values.Length > WordsMax && AreMost(values.Count(value => Initials().IsMatch(value))))
        {
            return true;
        }

        return values.Length > CodesMax && !AreMost(CountBands(values))
            && (AreMost(values.Count(IsCodeOrName)) || AreMost(CountOfOneLength(values)));
    }

    /// <summary>Whether many uncommon values share a third of the rows, as surnames do.</summary>
    public static bool AreScattered(IReadOnlyList<CategoryCount> levels)
    {
        long rows = levels.Sum(level => level.Count);
        double common = Math.Max(CommonRows, CommonShare * rows);
        return levels.Count(level => !Quantity().IsMatch(level.Value)) > WordsMax
            && 3 * levels.Where(level => level.Count < common).Sum(level => level.Count) > rows;
    }

    /// <summary>Whether there are many values, and nine in ten occur at only one site, as people do.</summary>
    public static bool AreOfSingleSites(IReadOnlyList<IReadOnlyList<string>> sites)
    {
        int[] holders = [.. sites.SelectMany(values => values).CountBy(CategoryKey.Of).Select(value => value.Value)];
        return holders.Length > WordsMax && sites.Count(values => 2 * values.Count > CodesMax) > 1
            && 10 * holders.Count(count => count == 1) >= 9 * holders.Length;
    }

    /// <summary>
    /// Whether long whole numbers of one width repeat, and are consecutive or irregular. Measurements and times that repeat lie
    /// on a grid, so that one distance between neighbours is frequent.
    /// </summary>
    public static bool LookLikeCodes(float[] sorted)
    {
        if (sorted is not [>= NumberMin and var least, .., var greatest]
            || (int)Math.Log10(least) != (int)Math.Log10(greatest) || !sorted.All(float.IsInteger))
        {
            return false;
        }

        float[] values = [.. sorted.Distinct()];
        if (values.Length <= CodesMax || sorted.Length < RowsPerNumberMin * values.Length)
        {
            return false;
        }

        bool areMonths = values.All(value => value is > 190_000 and < 210_000 && value % 100 is >= 1 and <= 12);
        bool areConsecutive = greatest - least == values.Length - 1;
        int onGrid = values.Zip(values.Skip(1)).CountBy(pair => pair.Second - pair.First).Max(distance => distance.Value);
        return !areMonths && (areConsecutive || 4 * onGrid < values.Length);
    }

    private static bool IsToken(string value) => !value.Contains(' ') && Token().IsMatch(value);

    private static bool IsCodeOrName(string value) =>
        FullName().IsMatch(value) || (value.Any(char.IsDigit) && !Quantity().IsMatch(value) && value.Count(' ') < 3);

    /// <summary>Counts values such as 20-24 and 25-29. If they overlap, as 01-003 and 01-004 do, none is a band.</summary>
    private static int CountBands(string[] values)
    {
        static double Read(Group number) => double.Parse(number.ValueSpan, CultureInfo.InvariantCulture);
        double[] limits = [.. values.Select(value => Band().Match(value)).Where(band => band.Success)
            .Select(band => new[] { Read(band.Groups["from"]), Read(band.Groups["to"]) })
            .OrderBy(band => band[0]).SelectMany(band => band)];
        return limits.Order().SequenceEqual(limits) ? limits.Length / 2 : 0;
    }

    /// <summary>Codes of letters have one length, and words do not. A prefix, as in "ward A", does not count.</summary>
    private static int CountOfOneLength(string[] values)
    {
        string[] same = [.. values.GroupBy(value => value.Length).MaxBy(group => group.Count())!];
        int prefix = same.Min(value => value.AsSpan().CommonPrefixLength(same[0]));
        return same[0].Length - prefix < LettersMin ? 0 : same.Count(value => value.All(IsInLetterCode));
    }

    private static bool IsInLetterCode(char letter) => char.IsAscii(letter) && letter is not (' ' or (>= '0' and <= '9'));

    // An e-mail address, a hash or UUID, or a serial number such as P00123 or 0012345.
    [GeneratedRegex(@"\w@[\w-]+\.\w|[0-9a-fA-F]{8}|^(\p{L}|\p{Lu}{1,4})[-_]?[0-9]{5}|^0[0-9]{5,}$")]
    private static partial Regex Token();

    [GeneratedRegex(@"^\p{Lu}[^ ,]*(, ?| )([^ ]+ ){0,2}\p{Lu}[^ ]+$")]
    private static partial Regex FullName();

    // Three capitals, or initials such as F.T.
    [GeneratedRegex(@"^(\p{Lu}{3}|(\p{Lu}\. ?){2,3})$")]
    private static partial Regex Initials();

    // A small number, a fraction, a number with a unit, a time of day, or a period such as 2024-Q1.
    [GeneratedRegex(@"^([-<>=≤≥ ]*([0-9]{1,2}\+?|[0-9]+[.,][0-9]{1,2}|[0-9.,]+\+? [\p{L}%/]+)|[0-9]{1,2}:[0-9]{2}"
        + @"|(19|20)[0-9]{2}([-/ ]?[QWM]?[0-9]{1,2})?|(Q[1-4]|\p{Lu}\p{Ll}+)[-/ ](19|20)[0-9]{2})$")]
    private static partial Regex Quantity();

    [GeneratedRegex(@"^[^0-9]*(?<from>[0-9]+(\.[0-9]+)?)[^0-9.]+(?<to>[0-9]+(\.[0-9]+)?)[^0-9]*$")]
    private static partial Regex Band();
}
