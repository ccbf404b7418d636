namespace FedActors.Reports.Sweeps;

/// <summary>A setting and its search space: a list of values or a numeric range.</summary>
/// <param name="Path">The setting's path, for example <c>training.learning-rate</c>.</param>
/// <param name="Values">The values in configuration syntax; empty for a range.</param>
internal sealed record SweptSetting(string Path, IReadOnlyList<string> Values, SweptRange? Range = null)
{
    /// <summary>
    /// Parses <c>path=value,value,...</c> or <c>path=low..high</c>. The suffix <c>:log</c> makes a range log-uniform.
    /// </summary>
    /// <exception cref="FormatException">The text is neither a list of values nor a range.</exception>
    public static SweptSetting Parse(string text)
    {
        int mark = text.IndexOf('=', StringComparison.Ordinal);
        string path = mark < 1 ? "" : text[..mark].Trim(), tried = text[(mark + 1)..].Trim();
        if (path.Length == 0 || tried.Length == 0)
        {
            throw new FormatException($"'{text}' is not a setting to sweep; write SETTING=VALUE,VALUE or SETTING=LOW..HIGH, for "
                + "example training.learning-rate=0.01,0.1.");
        }

        return SweptRange.Find(path, tried) is { } range ? new SweptSetting(path, [], range) : new SweptSetting(path, Split(tried));
    }

    public string Draw(SeededRandom random) => Assign(Range is { } range ? range.Draw(random) + range.Unit : Values[random.NextInt(Values.Count)]);

    public string Assign(string value) => HoconDocument.Assignment(Path, value);

    /// <summary>Splits at commas, except those within brackets, braces or quotes.</summary>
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

/// <summary>An inclusive numeric range.</summary>
/// <param name="IsWhole">Whether values are integers, which is the case if both ends are written as integers.</param>
/// <param name="IsLogarithmic">Whether values are sampled log-uniformly.</param>
/// <param name="Unit">The suffix of both ends, such as <c>s</c> in <c>1s..60s</c>.</param>
internal sealed record SweptRange(double Low, double High, bool IsWhole, bool IsLogarithmic, string Unit = "")
{
    private const string Logarithmic = ":log";

    /// <summary>Parses a range, or returns null if the text does not have the form of a range.</summary>
    /// <exception cref="FormatException">The range is empty or otherwise invalid.</exception>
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
            ? throw new FormatException($"{path}={text}: a range must go from a lower number to a higher "
                + $"one{(isLogarithmic ? ", and both must be above 0 in a :log range" : "")}.")
            : new SweptRange(low, high, ends.All(end => long.TryParse(end, NumberStyles.AllowLeadingSign | NumberStyles.AllowLeadingWhite | NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out _)), isLogarithmic, units[0]);
    }

    /// <summary>
    /// Samples a value. Real numbers are rounded to three significant digits, because a sweep cannot detect smaller
    /// differences.
    /// </summary>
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
