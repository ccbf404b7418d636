using System.Text.RegularExpressions;

namespace FedActors.Data.Tables.Columns;

/// <summary>How most values of a column are written.</summary>
internal enum ValueShape
{
    /// <summary>Ranges that do not overlap, such as 735-739.</summary>
    Band,

    /// <summary>Quantities, periods, or Chinese descriptions with figures.</summary>
    Term,
    Word,

    /// <summary>Chinese words that do not begin with surnames.</summary>
    Han,

    /// <summary>Several words with capitals, such as the names of firms.</summary>
    Title,

    /// <summary>Short codes such as E11.9 or JFK.</summary>
    Code,

    /// <summary>Codes that could be pseudonyms: they have room for very many people, or count up.</summary>
    Opaque,
    Serial,
    Hash,
    Name,
    Address,
}

/// <summary>Finds the <see cref="ValueShape"/> of a column.</summary>
internal static partial class ValueShapes
{
    private const int CodesMax = LongLists.CodesMax, WordsMax = LongLists.WordsMax;

    // The number of different codes for which a format has room, as a binary logarithm.
    private const double OpaqueBits = 15.5, HashBits = 26;

    private const int PrefixesMax = 5, SerialDigitsMin = 3, PhoneDigitsMin = 7, LongDigitsMin = 8;

    /// <param name="values">The distinct values, the most frequent first.</param>
    public static ValueShape Find(string[] values)
    {
        bool AreMost(Func<string, bool> holds) => IsMost(values.Count(holds), values);
        if (IsMost(CountBands(values), values))
        {
            return ValueShape.Band;
        }

        if (FindIdentity(values) is { } identity)
        {
            return identity;
        }

        if (AreMost(value => Quantity().IsMatch(value)))
        {
            return ValueShape.Term;
        }

        if (values.Length > CodesMax && (FindNumbering(values) ?? FindRandomness(values)) is { } generated)
        {
            return generated;
        }

        if (AreMost(value => value.Any(PersonalNames.IsHan) && !LongCode().IsMatch(value)))
        {
            return FindHanShape(values);
        }

        bool areCodes = AreMost(value => value.Any(char.IsDigit) && value.Count(' ') < 3)
            || (values.Length > WordsMax && AreMost(value => value.Length == 3 && value.All(char.IsUpper)));
        if (areCodes)
        {
            return ValueShape.Code;
        }

        return AreMost(Title().IsMatch) ? ValueShape.Title : ValueShape.Word;
    }

    /// <summary>Whether a value is a long number that ends in a letter, as the numbers of some identity cards do.</summary>
    public static bool HasCheckLetter(ReadOnlySpan<char> value) => value.Length > LongDigitsMin
        && char.IsAsciiLetter(value[^1]) && !value[..^1].ContainsAnyExceptInRange('0', '9');

    private static bool IsMost(int count, string[] values) => count > 0 && 3 * count >= 2 * values.Length;

    /// <summary>A floor plan has small figures or a year. Longer figures may number a flat or a person.</summary>
    private static ValueShape FindHanShape(string[] values)
    {
        if (!IsMost(values.Count(value => value.Any(char.IsDigit)), values))
        {
            return ValueShape.Han;
        }

        return IsMost(values.Count(value => !LongFigure().IsMatch(value)), values) ? ValueShape.Term : ValueShape.Code;
    }

    /// <summary>Finds the shapes that identify someone even if a site has only a few such values.</summary>
    private static ValueShape? FindIdentity(string[] values)
    {
        bool AreMost(Func<string, bool> holds) => IsMost(values.Count(holds), values);
        bool AreMany(Func<string, bool> holds) => values.Count(holds) > Math.Max(CodesMax, values.Length / 4) || AreMost(holds);
        bool IsSerial(string value) => Serial().IsMatch(value) || HasCheckLetter(value)
            || (values.Length > CodesMax && IsPhoneNumber(value) && !Quantity().IsMatch(value));
        if (values.Count(Mail().IsMatch) > CodesMax
            || AreMost(value => Mail().IsMatch(value) || (value.Any(char.IsDigit) && Street().IsMatch(value))))
        {
            return ValueShape.Address;
        }

        if (AreMost(IsSerial))
        {
            return ValueShape.Serial;
        }

        if (AreMany(value => !value.Contains(' ') && Hexadecimal().IsMatch(value)))
        {
            return ValueShape.Hash;
        }

        return PersonalNames.AreMost(values) ? ValueShape.Name : null;
    }

    private static bool IsPhoneNumber(string value) =>
        value.Count(char.IsAsciiDigit) >= PhoneDigitsMin && value.All(sign => char.IsAsciiDigit(sign) || "+-/() ".Contains(sign));

    /// <summary>Counts the most ranges that do not overlap. Codes such as 01-003 and 01-004 all overlap.</summary>
    public static int CountBands(string[] values)
    {
        static double Read(Group number) => double.Parse(number.ValueSpan, CultureInfo.InvariantCulture);
        IEnumerable<(double From, double To)> bands = values.Select(value => Band().Match(value)).Where(band => band.Success)
            .Select(band => (From: Read(band.Groups["from"]), To: Read(band.Groups["to"]))).Where(band => band.From < band.To);
        (int count, double end) = (0, double.NegativeInfinity);
        foreach ((double from, double to) in bands.OrderBy(band => band.To))
        {
            if (from >= end)
            {
                (count, end) = (count + 1, to);
            }
        }

        return count;
    }

    /// <summary>Finds values that are a number after one of very few prefixes. Classifications have many prefixes.</summary>
    private static ValueShape? FindNumbering(string[] values)
    {
        Match[] numbered = [.. values.Select(value => Numbered().Match(value)).Where(match => match.Success)];
        if (numbered.Length == values.Length && numbered.All(match => match.Groups["prefix"].Length == 0))
        {
            double[] numbers =
                [.. numbered.Select(match => double.Parse(match.Groups["number"].ValueSpan, CultureInfo.InvariantCulture))];
            return 2 * numbers.Length > numbers.Max() - numbers.Min() ? ValueShape.Opaque : null;
        }

        IGrouping<string, int>[] prefixes = [.. numbered.Where(match => match.Groups["prefix"].Length > 0)
            .GroupBy(match => match.Groups["prefix"].Value, match => match.Groups["number"].Length)
            .OrderByDescending(same => same.Count()).Take(PrefixesMax)];
        if (prefixes is [var usual, ..] && IsMost(usual.Count(), values))
        {
            return usual.Max() >= SerialDigitsMin ? ValueShape.Serial : ValueShape.Opaque;
        }

        // Each site may number its people after a prefix of its own.
        return IsMost(prefixes.Sum(same => same.Count(digits => digits >= SerialDigitsMin)), values) ? ValueShape.Opaque : null;
    }

    /// <summary>Finds codes whose places take so many different characters that they may have been drawn at random.</summary>
    private static ValueShape? FindRandomness(string[] values)
    {
        string[] codes = Array.FindAll(values, value => value.All(sign => char.IsAscii(sign) && sign != ' '));
        string[] ofOneLength = [.. codes.GroupBy(code => code.Length).MaxBy(same => same.Count())?.ToArray() ?? []];
        if (IsMost(ofOneLength.Length, values))
        {
            return MeasureBits(ofOneLength) switch
            {
                >= HashBits => ValueShape.Hash,
                >= OpaqueBits => ValueShape.Opaque,
                _ => null,
            };
        }

        string[] withDigits = Array.FindAll(codes, code => code.Any(char.IsAsciiDigit));
        return IsMost(withDigits.Length, values) && MeasureBits(withDigits) >= OpaqueBits ? ValueShape.Opaque : null;
    }

    private static double MeasureBits(string[] codes)
    {
        double Measure(int place)
        {
            char[] signs = [.. codes.Where(code => place < code.Length).Select(code => code[place])];
            bool isFree = IsMost(signs.Length, codes) && signs.Distinct().Count() >= Math.Min(8, codes.Length / 3);
            int alphabet = 4 * signs.Count(char.IsAsciiLetter) >= signs.Length ? 26 : 10;
            return isFree ? Math.Log2(alphabet) : 0;
        }

        return Enumerable.Range(0, codes.Max(code => code.Length)).Sum(Measure);
    }

    [GeneratedRegex(@"\w@[\w-]+\.\w")]
    private static partial Regex Mail();

    [GeneratedRegex(@"(?i)\p{L} (street|st|road|rd|avenue|ave|lane|ln|drive|dr|way|court|ct|place|close|boulevard|blvd)\b"
        + @"|(straße|strasse|str\.|weg|gasse|platz|allee|straat|laan) ?[0-9]|\b(rue|calle|avenida|rua|via|ul)\.? \p{L}"
        + "|[路街道巷弄村组][0-9]+号(?!线)|[0-9]+(栋|幢|单元|号楼)")]
    private static partial Regex Street();

    // P00123, 0012345 or 12345678.
    [GeneratedRegex(@"^(\p{L}|\p{Lu}{1,4})[-_]?[0-9]{5}|^0[0-9]{5,}$|^[0-9]{8,}$")]
    private static partial Regex Serial();

    [GeneratedRegex("[0-9A-Z]{5}")]
    private static partial Regex LongCode();

    [GeneratedRegex("(?<![0-9.])(?!(19|20)[0-9]{2}(?![0-9]))[0-9]{3}")]
    private static partial Regex LongFigure();

    [GeneratedRegex("[0-9a-fA-F]{8}")]
    private static partial Regex Hexadecimal();

    // 17, P17 or 患者17号.
    [GeneratedRegex("^(?<prefix>(.*[^0-9.])?)(?<number>[0-9]+)[号號番번]?$")]
    private static partial Regex Numbered();

    [GeneratedRegex(@"^\p{Lu}[^ ,]*(, ?| )([^ ]+ ){0,2}\p{Lu}[^ ]+$")]
    private static partial Regex Title();

    // A small number, a fraction, a number with a unit, a time of day, or a period such as 2024-Q1.
    [GeneratedRegex(@"^([-<>=≤≥ ]*([0-9]{1,2}\+?|[0-9]+[.,][0-9]{1,2}|[0-9.,]+\+? [\p{L}%/]+)|[0-9]{1,2}:[0-9]{2}"
        + @"|(19|20)[0-9]{2}([-/ ]?[QWM]?[0-9]{1,2})?|(Q[1-4]|\p{Lu}\p{Ll}+)[-/ ](19|20)[0-9]{2})$")]
    private static partial Regex Quantity();

    [GeneratedRegex(@"^[^0-9]*?(?<from>((?<!\w)-)?(?>[0-9]+(,[0-9]{3}(?![0-9]))*(\.[0-9]+)?))[^0-9.]+?"
        + @"(?<to>((?<=, ?|to )-)?(?>[0-9]+(,[0-9]{3}(?![0-9]))*(\.[0-9]+)?))[^0-9]*$")]
    private static partial Regex Band();
}
