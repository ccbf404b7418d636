namespace FedActors.Data.Values;

/// <summary>
/// Parses numbers in the formats of many countries: 1234.56, 1,234.56, 1.234,56, 1 234,56, 1'234.56, 12 %, &lt;0.5, −3, 2e-5,
/// and the negative forms (3) and 300-. The only ambiguous case is a single separator before three digits, for which the caller
/// chooses the interpretation.
/// </summary>
internal static class NumberText
{
    /// <summary>The maximum length of a number, in characters.</summary>
    private const int LengthMax = 64;

    // The number of decimal digits that always fit in 64 bits.
    private const int DigitsMax = 19;

    private const string Currency = "$€£¥￥₹₽₺₩₪฿₫₴₦";

    private static readonly SearchValues<char> Currencies = SearchValues.Create(Currency);
    private static readonly SearchValues<char> Spaces = SearchValues.Create(" \u00A0\u2009\u202F\t");

    /// <summary>Parses a trimmed number.</summary>
    /// <param name="openDecimal">The decimal separator to assume for ambiguous numbers: a point or a comma.</param>
    /// <param name="signs">Accumulates the evidence about number format.</param>
    public static bool TryRead(ReadOnlySpan<char> text, char openDecimal, out double number, ref NumberSigns signs)
    {
        int start = text.Length > 0 && text[0] == '-' ? 1 : 0, at = start;
        ulong digits = ReadDigits(text, ref at, 0);
        int point = at, decimals = 0;
        if (at < text.Length && text[at] == '.')
        {
            at++;
            digits = ReadDigits(text, ref at, digits);
            decimals = at - 1 - point;
        }

        bool isOpen = decimals == 3 && point > start && point <= start + 3 && text[start] != '0', isWhole = point == text.Length;
        if (at < text.Length || (isWhole ? point == start : decimals == 0) || (isOpen && openDecimal != '.')
            || text.Length - start - (isWhole ? 0 : 1) > DigitsMax || !TryDivide(digits, decimals, out number))
        {
            return TryReadAny(text, openDecimal, out number, ref signs);
        }

        signs |= isWhole ? NumberSigns.None : isOpen ? NumberSigns.PointIsOpen : NumberSigns.PointIsDecimal;
        number = start == 0 ? number : -number;
        return true;
    }

    /// <summary>Whether a text is a number with a mark that can also make it a level, as in "&gt;2" and "2-".</summary>
    public static bool IsQualified(ReadOnlySpan<char> text)
    {
        NumberSigns signs = NumberSigns.None;
        return TryRead(text, '.', out _, ref signs) && (signs & (NumberSigns.Limit | NumberSigns.ShortMinus)) != 0;
    }

    private static ulong ReadDigits(ReadOnlySpan<char> text, ref int at, ulong digits)
    {
        uint digit;
        for (; at < text.Length && (digit = (uint)text[at] - '0') <= 9; at++)
        {
            digits = (digits * 10) + digit;
        }

        return digits;
    }

    /// <summary>
    /// Divides the digits by a power of ten. Returns false if the correctly rounded float64 cannot be determined.
    /// </summary>
    private static bool TryDivide(ulong digits, int decimals, out double quotient)
    {
        double size = digits, power = PlainNumber.Powers[decimals];
        quotient = size / power;
        if (digits <= 1UL << 53)
        {
            return true;
        }

        // Compute the rounding error of converting the digits and dividing. It is accurate to about 50 bits, which is nearly
        // always enough to choose between two neighbouring float64 values.
        double rest = (Math.FusedMultiplyAdd(-quotient, power, size) + (long)(digits - (ulong)size)) / power, doubt = rest * 1e-15;
        double nearest = quotient + (rest - doubt);
        bool isSure = nearest == quotient + (rest + doubt);
        quotient = nearest;
        return isSure;
    }

    private static bool TryReadAny(ReadOnlySpan<char> text, char openDecimal, out double number, ref NumberSigns signs)
    {
        number = 0;
        if (text.Length is 0 or > LengthMax)
        {
            return false;
        }

        if (FullWidth.IsIn(text))
        {
            return TryRead(FullWidth.Plain(text), openDecimal, out number, ref signs);
        }

        NumberSigns found = NumberSigns.None;
        if (text[0] is '<' or '>' or '\u2264' or '\u2265')
        {
            found |= NumberSigns.Limit;
            text = text[(text.Length > 1 && text[1] == '=' ? 2 : 1)..].Trim();
        }

        bool isNegative = text is ['-' or '\u2212', var mark, ..] && Currencies.Contains(mark);
        text = isNegative ? text[1..] : text;
        found |= text is ['$' or '£' or '¥' or '￥' or '₹', ..] ? NumberSigns.LeadingCurrency : 0;
        text = WithoutCurrency(text);
        if (text is ['(', _, .., ')'])
        {
            found |= NumberSigns.Brackets;
            text = WithoutCurrency(text[1..^1].Trim());
        }

        if (text.Length > 0 && text[^1] == '%')
        {
            found |= NumberSigns.Percent;
            text = text[..^1].Trim();
        }

        // Accounting programs write a trailing minus sign, as in "1.250,00-".
        bool isMinusBehind = text is [.., >= '0' and <= '9', '-' or '\u2212'];
        found |= isMinusBehind && text.Length <= 3 ? NumberSigns.ShortMinus : 0;
        text = isMinusBehind ? text[..^1] : text;
        Span<char> plain = stackalloc char[LengthMax];
        int length = Simplify(text, openDecimal, plain, ref found);
        isNegative |= isMinusBehind || (found & NumberSigns.Brackets) != 0;
        if (length == 0 || (isNegative && plain[0] is '-' or '+') || !double.TryParse(plain[..length], NumberStyles.Float, NumberFormatInfo.InvariantInfo, out number))
        {
            return false;
        }

        number = (isNegative ? -number : number) / ((found & NumberSigns.Percent) != 0 ? 100 : 1);
        signs |= found;
        return true;
    }

    private static ReadOnlySpan<char> WithoutCurrency(ReadOnlySpan<char> text) =>
        text.Length > 1 && (Currencies.Contains(text[0]) || Currencies.Contains(text[^1])) ? text.Trim(Currency).Trim() : text;

    /// <summary>
    /// Writes the number with a decimal point and no thousands separators. Returns its length, or 0 if the text is not a
    /// number.
    /// </summary>
    private static int Simplify(ReadOnlySpan<char> text, char openDecimal, Span<char> plain, ref NumberSigns signs)
    {
        int length = 0;
        if (text.Length > 0 && text[0] is '-' or '+' or '\u2212' or '\u2013' or '\uFF0D')
        {
            plain[length++] = text[0] == '+' ? '+' : '-';
            text = text[1..].TrimStart();
        }

        int exponent = text.IndexOfAny('e', 'E');
        ReadOnlySpan<char> mantissa = exponent < 0 ? text : text[..exponent];
        if (mantissa.IndexOfAnyInRange('0', '9') < 0 || DecimalMark(mantissa, openDecimal, exponent >= 0, ref signs) is not { } mark)
        {
            return 0;
        }

        // Also accept Indian grouping, as in 12,34,567: groups of two digits, and a last group of three.
        int place = mark == 0 ? mantissa.Length : mantissa.LastIndexOf(mark), sinceGroup = -1, groupLength = 0;
        for (int i = 0; i < place; i++)
        {
            if (char.IsAsciiDigit(mantissa[i]))
            {
                plain[length++] = mantissa[i];
                sinceGroup = sinceGroup < 0 ? -1 : sinceGroup + 1;
            }
            else if (i == 0 || !IsGroupMark(mantissa[i]) || mantissa[0] == '0' || (sinceGroup < 0 ? i > 3
                : sinceGroup != 3 && !(sinceGroup == 2 && mantissa[i] == ',' && groupLength is 0 or 2)) || (groupLength == 2 && sinceGroup == 3))
            {
                return 0;
            }
            else
            {
                groupLength = sinceGroup < 0 ? 0 : sinceGroup;
                sinceGroup = 0;
            }
        }

        if (sinceGroup is >= 0 and not 3)
        {
            return 0;
        }

        ReadOnlySpan<char> rest = text[Math.Min(place + (mark == 0 ? 0 : 1), text.Length)..];
        if (mark != 0)
        {
            plain[length++] = '.';
        }

        // The remaining text must consist of digits and an optional exponent, which double.TryParse validates.
        if (rest.IndexOfAny(Spaces) >= 0)
        {
            return 0;
        }

        rest.CopyTo(plain[length..]);
        return length + rest.Length;
    }

    /// <summary>Returns the decimal separator, 0 if there are no decimals, or null if the separators are inconsistent.</summary>
    private static char? DecimalMark(ReadOnlySpan<char> mantissa, char openDecimal, bool hasExponent, ref NumberSigns signs)
    {
        int points = mantissa.Count('.'), commas = mantissa.Count(',');
        if (points == 0 && commas == 0)
        {
            return '\0';
        }

        if (points > 0 && commas > 0)
        {
            char last = mantissa.LastIndexOf('.') > mantissa.LastIndexOf(',') ? '.' : ',';
            signs |= Shows(last) | NumberSigns.Groups;
            return (last == '.' ? points : commas) == 1 ? last : null;
        }

        char mark = points > 0 ? '.' : ',', other = points > 0 ? ',' : '.';
        if (points + commas > 1)
        {
            signs |= Shows(other);
            return '\0';
        }

        // A single separator can group thousands only if it follows one to three digits without a leading 0, and precedes
        // exactly three digits with no exponent.
        int place = mantissa.IndexOf(mark);
        bool isOpen = !hasExponent && mantissa.Length - place == 4 && place is >= 1 and <= 3 && mantissa[0] != '0' && !mantissa[..place].ContainsAnyExceptInRange('0', '9');
        if (!isOpen)
        {
            signs |= mantissa.Length - place > 1 ? Shows(mark) : 0;
            return mark;
        }

        signs |= mark == '.' ? NumberSigns.PointIsOpen : NumberSigns.CommaIsOpen;
        return mark == openDecimal ? mark : '\0';
    }

    private static NumberSigns Shows(char mark) => mark == '.' ? NumberSigns.PointIsDecimal : NumberSigns.CommaIsDecimal;

    private static bool IsGroupMark(char mark) => mark is '.' or ',' or '\'' or '\u2019' || Spaces.Contains(mark);
}
