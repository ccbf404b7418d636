namespace FedActors.Reports.Sweeps;

/// <summary>A setting and what a sweep tries for it: listed values, or numbers of a range.</summary>
/// <param name="Path">Its path, for example <c>training.learning-rate</c>.</param>
/// <param name="Values">Each as it is written in a configuration; none for a range.</param>
internal sealed record SweptSetting(string Path, IReadOnlyList<string> Values, SweptRange? Range = null)
{
    /// <summary>Reads <c>path=value,value,...</c> or <c>path=low..high</c>, with <c>:log</c> at the end for a range that is drawn by its logarithm.</summary>
    /// <exception cref="FormatException">It is neither, as a sentence.</exception>
    public static SweptSetting Parse(string text)
    {
        int mark = text.IndexOf('=', StringComparison.Ordinal);
        string path = mark < 1 ? "" : text[..mark].Trim(), tried = text[(mark + 1)..].Trim();
        if (path.Length == 0 || tried.Length == 0)
        {
            throw new FormatException($"'{text}' is no setting to try; write path=value,value or path=low..high, for example training.learning-rate=0.01,0.1.");
        }

        return SweptRange.Find(path, tried) is { } range ? new SweptSetting(path, [], range) : new SweptSetting(path, Split(tried));
    }

    public string Draw(SeededRandom random) => Assign(Range is { } range ? range.Draw(random) + range.Unit : Values[random.NextInt(Values.Count)]);

    public string Assign(string value) => HoconDocument.Assignment(Path, value);

    /// <summary>Commas within brackets, braces and quotes belong to a value.</summary>
    private static List<string> Split(string text)
    {
        var values = new List<string>();
        (int begin, int depth, bool isQuoted) = (0, 0, false);
        for (int i = 0; i <= text.Length; i++)
        {
            char letter = i < text.Length ? text[i] : ',';
            isQuoted ^= letter == '"';
            depth += isQuoted ? 0 : letter is '[' or '{' ? 1 : letter is ']' or '}' ? -1 : 0;
            if (i == text.Length || (letter == ',' && depth == 0 && !isQuoted))
            {
                values.Add(text[begin..i].Trim());
                begin = i + 1;
            }
        }

        return values.Contains("") ? throw new FormatException($"'{text}' has an empty value between its commas.") : values;
    }
}

/// <summary>Numbers from a lowest to a highest, both included.</summary>
/// <param name="IsWhole">Whether they are whole, as both ends are written.</param>
/// <param name="IsLogarithmic">Whether each power of ten is as likely as the others.</param>
/// <param name="Unit">What stands behind both ends, such as s in 1s..60s.</param>
internal sealed record SweptRange(double Low, double High, bool IsWhole, bool IsLogarithmic, string Unit = "")
{
    private const string Logarithmic = ":log";

    /// <summary>The range that a text is; null where it is none.</summary>
    /// <exception cref="FormatException">It is one that nothing can be drawn from.</exception>
    public static SweptRange? Find(string path, string text)
    {
        bool isLogarithmic = text.EndsWith(Logarithmic, StringComparison.Ordinal);
        string[] written = (isLogarithmic ? text[..^Logarithmic.Length] : text).Split("..", StringSplitOptions.TrimEntries);
        string[] units = [.. written.Select(end => string.Concat(end.Reverse().TakeWhile(char.IsAsciiLetter).Reverse()))], ends = [.. written.Zip(units, (end, unit) => end[..^unit.Length])];
        if (ends.Length != 2 || !TryNumber(ends[0], out double low) || !TryNumber(ends[1], out double high))
        {
            return null;
        }

        return units[0] != units[1] ? throw new FormatException($"{path}={text}: write both ends of a range with the same unit, for example 500ms..60000ms.")
            : low >= high || (isLogarithmic && low <= 0)
            ? throw new FormatException($"{path}={text}: a range goes from a lower number to a higher one{(isLogarithmic ? ", both above 0 with :log" : "")}.")
            : new SweptRange(low, high, ends.All(end => long.TryParse(end, NumberStyles.AllowLeadingSign | NumberStyles.AllowLeadingWhite | NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out _)), isLogarithmic, units[0]);
    }

    /// <summary>One of them with three digits, which is as much as a sweep can tell apart.</summary>
    public string Draw(SeededRandom random)
    {
        double share = random.NextDouble(), extra = IsWhole ? 1 : 0;
        double value = IsLogarithmic ? Low * Math.Pow((High + extra) / Low, share) : Low + (share * (High + extra - Low));
        return IsWhole
            ? ((long)Math.Min(Math.Floor(value), High)).ToString(CultureInfo.InvariantCulture)
            : Math.Clamp(double.Parse(value.ToString("G3", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture), Low, High).ToString(CultureInfo.InvariantCulture);
    }

    private static bool TryNumber(string text, out double number) => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out number) && double.IsFinite(number);
}
