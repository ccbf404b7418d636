namespace FedActors.Data.Values;

/// <summary>
/// Parses dates and times as days since 1970-01-01: 2024-02-01, 2024/02/01 13:45, 1.2.2024, 01/02/2024, 1 Feb 2024, 1er février
/// 2024, Feb 1, 2024, 2024年2月1日, 2024-02-01T13:45:00Z, 01FEB2024:13:45:00, 20240201, Thu, 1.2.2024, 13:45. A time without a
/// date is a fraction of a day and may exceed one day, as in 26:15. A month without a day means its first day.
/// </summary>
internal static class DateText
{
    private const int LengthMax = 40, HoursOfDay = 24, HoursMax = 10_000_000;

    private static readonly NumberFormatInfo WithCommas = new() { NumberDecimalSeparator = "," };

    // Words between the parts of a date, as in "3 de enero", and suffixes of the day, as in "1st".
    private static readonly string[] Fillers = ["de", "del", "of"], Ordinals = ["st", "nd", "rd", "th", "er", "\u00BA"];

    // French and Spanish weekdays are omitted, because their abbreviations clash with month names.
    private static readonly string[] Weekdays =
    [
        "mon", "tue", "tues", "wed", "thu", "thur", "thurs", "fri", "sat", "sun", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday",
        "mo", "di", "mi", "do", "fr", "sa", "so", "montag", "dienstag", "mittwoch", "donnerstag", "freitag", "samstag", "sonnabend", "sonntag",
    ];

    private static readonly string[] Clocks = ["uhr", "gmt", "utc"];

    /// <summary>Parses a trimmed date or time.</summary>
    /// <param name="openOrder">The order to assume for ambiguous dates such as 01/02/2024.</param>
    /// <param name="days">The days since 1970-01-01, with the time as a fraction.</param>
    /// <param name="signs">Accumulates the evidence about date order.</param>
    public static bool TryRead(ReadOnlySpan<char> text, DateOrder openOrder, out double days, ref DateSigns signs)
    {
        days = 0;
        text = FullWidth.IsIn(text) ? FullWidth.Plain(text) : text;
        text = text.Length <= LengthMax && EastAsianTimes.TranslateDate(text) is { } translated ? translated : text;
        if (text.Length is < 4 or > LengthMax || text.IndexOfAnyInRange('0', '9') < 0)
        {
            return false;
        }

        // macOS writes the accent of février as a separate combining character.
        text = text.IndexOfAnyInRange('\u0300', '\u036F') < 0 ? text : Accents.Join(text.ToString());

        text = WithoutWords(text);
        if (TryReadCompact(text, out days))
        {
            return true;
        }

        int time = text.IndexOf(':');
        if (time < 0)
        {
            return WithColons(text) is { } plain ? TryRead(plain, openOrder, out days, ref signs) : TryReadDay(text, openOrder, out days, ref signs);
        }

        if (TryReadTimeSpan(text, time, out days))
        {
            return true;
        }

        // The time begins with the digits before the first colon.
        int start = time;
        while (start > 0 && char.IsAsciiDigit(text[start - 1]))
        {
            start--;
        }

        if (start == 1 && text[0] == '-' && TryReadClock(text[1..], HoursMax, out days))
        {
            days = -days;
            return true;
        }

        // In SAS's format, as in 01FEB2024:13:45:00, the first colon follows the four-digit year instead of the hour.
        bool isYear = start > 0 && time - start == 4;
        ReadOnlySpan<char> day = isYear ? text[..time] : text[..start].TrimEnd();
        start = isYear ? time + 1 : start;
        day = day.Length > 0 && text[start - 1] == 'T' ? day[..^1] : day;
        if (TryReadDays(day, out int whole) && TryReadTime(text[start..], HoursOfDay, out days))
        {
            days += whole;
            return true;
        }

        if (!TryReadTime(text[start..], day.Length > 0 ? HoursOfDay : HoursMax, out double part) || (day.Length > 0 && !TryReadDay(day, openOrder, out days, ref signs)))
        {
            return false;
        }

        days += part;
        return true;
    }

    /// <summary>
    /// Parses a compact date as SAP writes it, 20240201, optionally with a time: 20240201134500 or 20240201T134500.
    /// </summary>
    public static bool TryReadCompact(ReadOnlySpan<char> text, out double days)
    {
        days = 0;
        if (text.Length is not (8 or 14 or 15) || (text.Length == 15 && text[8] != 'T') || text[..8].ContainsAnyExceptInRange('0', '9') || text[^6..].ContainsAnyExceptInRange('0', '9'))
        {
            return false;
        }

        int day = int.Parse(text[..8], NumberStyles.None, NumberFormatInfo.InvariantInfo);
        int time = text.Length == 8 ? 0 : int.Parse(text[^6..], NumberStyles.None, NumberFormatInfo.InvariantInfo);
        (int hours, int minutes, int seconds) = (time / 10_000, time / 100 % 100, time % 100);
        bool isDate = hours < HoursOfDay && minutes < 60 && seconds < 60 && TryCount(day / 10_000, day / 100 % 100, day % 100, out days);
        days += isDate ? (hours + ((minutes + (seconds / 60.0)) / 60)) / HoursOfDay : 0;
        return isDate;
    }

    /// <summary>
    /// Parses the days of a duration, as in pandas' "2 days 01:00:00" and "-1 days +23:00:00", or Python's "1 day, 1:00:00".
    /// </summary>
    public static bool TryReadDays(ReadOnlySpan<char> text, out int days)
    {
        days = 0;
        text = text.TrimEnd("+, ");
        return text.IndexOf(' ') is > 0 and var gap && text[gap..] is " day" or " days"
            && int.TryParse(text[..gap], NumberStyles.AllowLeadingSign, NumberFormatInfo.InvariantInfo, out days);
    }

    /// <summary>Removes the offset from a time such as 2024-02-01T13:45+02:00. Other text stays as it is.</summary>
    public static ReadOnlySpan<char> RemoveOffset(ReadOnlySpan<char> text)
    {
        (int colon, int sign) = (text.IndexOf(':'), text.LastIndexOfAny('+', '-'));
        return colon >= 0 && sign > colon ? text[..sign].TrimEnd() : text;
    }

    public static bool HasOffset(string text) => RemoveOffset(text).Length < text.Length;

    /// <summary>Parses a duration with days as .NET prints it, such as 1.02:30:00.</summary>
    private static bool TryReadTimeSpan(ReadOnlySpan<char> text, int colon, out double days)
    {
        days = 0;
        if (text[..colon].Count('.') != 1 || text.Count(':') != 2
            || !TimeSpan.TryParseExact(text, "c", DateTimeFormatInfo.InvariantInfo, out TimeSpan time))
        {
            return false;
        }

        // The number must equal that of the typed value to the last digit.
        DateSigns signs = DateSigns.None;
        return Math.Abs(time.TotalHours) < HoursMax && TryRead(TypedText.Of(time), default, out days, ref signs);
    }

    /// <summary>Removes a leading weekday and a trailing word for "o'clock", as in "Thu, 1.2.2024 13:45 Uhr".</summary>
    private static ReadOnlySpan<char> WithoutWords(ReadOnlySpan<char> text)
    {
        int letters = 0;
        while (char.IsLetter(text[letters]))
        {
            letters++;
        }

        text = letters > 0 && IsOneOf(text[..letters], Weekdays) ? text[letters..].TrimStart(".,- ") : text;
        int last = text.LastIndexOf(' ');
        return last > 0 && IsOneOf(text[(last + 1)..], Clocks) ? text[..last] : text;
    }

    /// <summary>
    /// Converts a time in Oracle's format, such as 01-FEB-24 01.45.00.000000 PM, by replacing the separating dots with colons.
    /// Returns null for other text.
    /// </summary>
    private static string? WithColons(ReadOnlySpan<char> text)
    {
        bool isHalf = text.EndsWith(" AM", StringComparison.OrdinalIgnoreCase) || text.EndsWith(" PM", StringComparison.OrdinalIgnoreCase);
        int start = isHalf ? text[..^3].LastIndexOf(' ') + 1 : 0;
        string[] parts = start > 0 ? text[start..^3].ToString().Split('.', 4) : [];
        return parts.Length < 3 ? null : $"{text[..start]}{parts[0]}:{parts[1]}:{string.Join('.', parts[2..])}{text[^3..]}";
    }

    private static bool TryReadTime(ReadOnlySpan<char> text, int hoursMax, out double part)
    {
        part = 0;
        double offset = 0;
        if (text[^1] == 'Z')
        {
            text = text[..^1];
        }
        else if (text.LastIndexOfAny('+', '-') is var sign and > 0)
        {
            if (!TryReadClock(text[(sign + 1)..], HoursOfDay, out offset))
            {
                return false;
            }

            offset = text[sign] == '-' ? -offset : offset;
            text = text[..sign];
        }

        bool isAfternoon = text.EndsWith("pm", StringComparison.OrdinalIgnoreCase), isHalf = isAfternoon || text.EndsWith("am", StringComparison.OrdinalIgnoreCase);
        if (!TryReadClock(isHalf ? text[..^2].TrimEnd() : text, hoursMax, out part) || (isHalf && part >= 13.0 / 24))
        {
            return false;
        }

        part = (isHalf && part >= 0.5 ? part - 0.5 : part) + (isAfternoon ? 0.5 : 0) - offset;
        return true;
    }

    /// <summary>Parses hours, minutes and optional fractional seconds as a fraction of a day.</summary>
    private static bool TryReadClock(ReadOnlySpan<char> text, int hoursMax, out double part)
    {
        part = 0;
        double unit = 1.0 / 24;
        int parts = 0;
        foreach (Range range in text.Split(':'))
        {
            ReadOnlySpan<char> digits = text[range];
            double max = parts == 0 ? hoursMax : 60;
            if (++parts > 3 || digits.Length is 0 or > 12 || (parts > 1 && digits.Length < 2) || !char.IsAsciiDigit(digits[0])
                || !double.TryParse(digits, parts == 3 ? NumberStyles.AllowDecimalPoint : NumberStyles.None, digits.Contains(',') ? WithCommas : NumberFormatInfo.InvariantInfo, out double value) || value >= max)
            {
                return false;
            }

            part += value * unit;
            unit /= 60;
        }

        return true;
    }

    private static bool TryReadDay(ReadOnlySpan<char> text, DateOrder openOrder, out double days, ref DateSigns signs)
    {
        days = 0;
        Span<int> numbers = stackalloc int[3];
        Span<int> lengths = stackalloc int[3];
        int count = 0, named = -1;
        char between = '\0';
        for (int i = 0; i < text.Length;)
        {
            int from = i;
            bool isNumber = char.IsAsciiDigit(text[i]);
            while (i < text.Length && (isNumber ? char.IsAsciiDigit(text[i]) : char.IsLetter(text[i])))
            {
                i++;
            }

            ReadOnlySpan<char> part = text[from..i];
            if (isNumber || count == 0 || !IsOneOf(part, Fillers))
            {
                if (i == from || count == 3 || !TryReadPart(part, out numbers[count]))
                {
                    return false;
                }

                named = isNumber ? named : named < 0 ? count : 3;
                lengths[count++] = i - from;
                i += isNumber ? OrdinalLength(text[i..]) : 0;
            }

            int gap = i;
            while (i < text.Length && text[i] is '-' or '/' or '.' or ' ' or ',' or '\u5E74' or '\u6708' or '\u65E5')
            {
                between = count == 1 ? text[i] : between;
                i++;
            }

            // Letters and digits need no separator between them, because SAS writes dates such as 01FEB2024.
            if (i - gap > 2 || (i < text.Length && i == gap && char.IsAsciiDigit(text[i]) == isNumber))
            {
                return false;
            }
        }

        return (count == 3 && named < 3 && TryOrder(numbers, lengths, named, between, openOrder, ref signs, out days))
            || (count == 2 && TryMonth(numbers, lengths, named, between, out days));
    }

    private static bool IsOneOf(ReadOnlySpan<char> word, string[] words)
    {
        foreach (string known in words)
        {
            if (word.Equals(known, StringComparison.OrdinalIgnoreCase))
            {
                return true;
            }
        }

        return false;
    }

    private static int OrdinalLength(ReadOnlySpan<char> rest)
    {
        int length = 0;
        while (length < rest.Length && char.IsLetter(rest[length]))
        {
            length++;
        }

        return IsOneOf(rest[..length], Ordinals) ? length : 0;
    }

    /// <summary>Parses a month such as 2024-02, 02/2024 or Feb 2024. The form 02.2024 is treated as a number.</summary>
    private static bool TryMonth(ReadOnlySpan<int> numbers, ReadOnlySpan<int> lengths, int named, char between, out double days)
    {
        days = 0;
        return named == 0 ? lengths[1] == 4 && TryCount(numbers[1], numbers[0], 1, out days)
            : named < 0 && lengths[0] == 4 ? lengths[1] == 2 && between is '-' or '/' && TryCount(numbers[0], numbers[1], 1, out days)
            : named < 0 && lengths[0] == 2 && lengths[1] == 4 && between == '/' && TryCount(numbers[1], numbers[0], 1, out days);
    }

    private static bool TryOrder(
        ReadOnlySpan<int> numbers, ReadOnlySpan<int> lengths, int named, char between, DateOrder openOrder, ref DateSigns signs, out double days)
    {
        if (lengths[0] == 4 && named != 0)
        {
            return TryCount(numbers[0], numbers[1], numbers[2], out days);
        }

        days = 0;
        int year = lengths[2] == 4 ? numbers[2] : lengths[2] == 2 ? numbers[2] + (numbers[2] < 50 ? 2000 : 1900) : 0;
        if (named >= 0)
        {
            return named < 2 && TryCount(year, numbers[named], numbers[1 - named], out days);
        }

        // Reject forms such as 24-01-03, in which the year could be either the first or the last part.
        if (between is not ('/' or '.' or '-') || (between == '-' && lengths[2] == 2))
        {
            return false;
        }

        bool isDayFirst = between == '.' || numbers[0] > 12 || (numbers[1] <= 12 && openOrder == DateOrder.DayFirst);
        if (!TryCount(year, isDayFirst ? numbers[1] : numbers[0], isDayFirst ? numbers[0] : numbers[1], out days))
        {
            return false;
        }

        signs |= between == '.' || numbers[0] > 12 ? DateSigns.DayFirst
            : numbers[1] > 12 ? DateSigns.MonthFirst
            : numbers[0] == numbers[1] ? DateSigns.None : DateSigns.Open;
        return true;
    }

    private static bool TryReadPart(ReadOnlySpan<char> part, out int number)
    {
        if (char.IsAsciiDigit(part[0]))
        {
            number = 0;
            return part.Length <= 4 && int.TryParse(part, NumberStyles.None, NumberFormatInfo.InvariantInfo, out number);
        }

        number = MonthNames.Find(part);
        return number > 0;
    }

    private static bool TryCount(int year, int month, int day, out double days)
    {
        bool isDate = year is >= 1000 and <= 9999 && month is >= 1 and <= 12 && day >= 1 && day <= DateTime.DaysInMonth(year, month);
        days = isDate ? new DateOnly(year, month, day).DayNumber - new DateOnly(1970, 1, 1).DayNumber : 0;
        return isDate;
    }
}
