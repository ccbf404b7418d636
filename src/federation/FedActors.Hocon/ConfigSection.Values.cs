namespace FedActors.Hocon;

/// <content>Reads typed values and lists.</content>
internal sealed partial class ConfigSection
{
    private delegate bool Reading<T>(string text, out T value);

    /// <summary>
    /// Reads a 32-bit integer in [<paramref name="min"/>, <paramref name="max"/>]. The forms 1e3 and "10" are accepted.
    /// </summary>
    public int Int(string name, int fallback, int min = int.MinValue, int max = int.MaxValue) => (int)Long(name, fallback, min, max);

    /// <summary>Reads a 64-bit integer in [<paramref name="min"/>, <paramref name="max"/>].</summary>
    public long Long(string name, long fallback, long min = long.MinValue, long max = long.MaxValue) =>
        Read<long>(name, TryWhole, n => n >= min && n <= max, WholeWanted(min, max), Example(min, max, fallback)) ?? fallback;

    /// <summary>
    /// Reads a finite number from <paramref name="min"/> to <paramref name="max"/>. NaN and infinities are rejected.
    /// </summary>
    /// <param name="fallback">The value to return if the setting is absent. It is not validated.</param>
    /// <param name="minExclusive">Whether <paramref name="min"/> itself is excluded.</param>
    /// <param name="maxExclusive">Whether <paramref name="max"/> itself is excluded.</param>
    public double Double(
        string name,
        double fallback,
        double min = double.NegativeInfinity,
        double max = double.PositiveInfinity,
        bool minExclusive = false,
        bool maxExclusive = false)
    {
        bool Allowed(double n) => (minExclusive ? n > min : n >= min) && (maxExclusive ? n < max : n <= max);
        var example = NumberExample(min, max, double.IsFinite(fallback) && Allowed(fallback) ? fallback : null);
        return Read<double>(name, TryNumber, Allowed, NumberWanted(min, max, minExclusive, maxExclusive), example) ?? fallback;
    }

    /// <summary>Reads a boolean: true, yes or on; false, no or off.</summary>
    public bool Bool(string name, bool fallback) =>
        Read<bool>(name, TryBoolean, _ => true, "a Boolean value (true/false, yes/no or on/off)", "true") ?? fallback;

    /// <summary>Reads a string. Numbers and booleans are returned as they appear in the source text.</summary>
    public string String(string name, string fallback) => ReadText(name) ?? fallback;

    /// <summary>Like <see cref="String"/>, for a setting that is required and must not be empty.</summary>
    public string RequiredString(string name)
    {
        var text = ReadText(name) ?? throw MissingAt(name, "a text", "\"...\"");
        return text.Length > 0 ? text : throw Error(name, "found an empty string; expected at least one character.");
    }

    private string? ReadText(string name) => Find(name, out var path) switch
    {
        null => null,
        HoconScalar scalar => scalar.Text,
        var other => throw Wrong(other, path, "a text", $"{path[^1]} = \"...\""),
    };

    /// <summary>
    /// Reads a member of an enum, written with hyphens and in any case: <c>TrimmedMean</c> is <c>trimmed-mean</c>.
    /// </summary>
    public TEnum Choice<TEnum>(string name, TEnum fallback)
        where TEnum : struct, Enum => ReadChoice<TEnum>(name) ?? fallback;

    public TEnum RequiredChoice<TEnum>(string name)
        where TEnum : struct, Enum
    {
        var names = typeof(TEnum).GetEnumNames().Select(Names.Kebab).ToList();
        return ReadChoice<TEnum>(name) ?? throw MissingAt(name, $"one of {string.Join(", ", names)}", names[0]);
    }

    private TEnum? ReadChoice<TEnum>(string name)
        where TEnum : struct, Enum
    {
        var at = At(name, out var last);
        Find(name, out var path);
        if (at.StatedValueOf(last) is not { } value)
            return null;
        var members = typeof(TEnum).GetEnumNames();
        var names = members.Select(Names.Kebab).ToList();
        var text = (value as HoconScalar)?.Text;
        if (text is not null && names.FindIndex(name => name.Equals(text.Trim(), StringComparison.OrdinalIgnoreCase)) is >= 0 and var chosen)
            return Enum.Parse<TEnum>(members[chosen]);
        var nearest = text is null ? null : Names.NearestSetting(text, names);
        if (IsSkipped(path))
            return nearest is null ? null : Enum.Parse<TEnum>(members[names.IndexOf(nearest)]);
        throw Wrong(value, path, $"one of {string.Join(", ", names)}", $"{path[^1]} = {nearest ?? names[0]}");
    }

    /// <summary>
    /// Reads a duration with a unit (ns, us, ms, s, m, h, d or their long names; the default is ms). The default minimum is
    /// zero.
    /// </summary>
    public TimeSpan Duration(string name, TimeSpan fallback, TimeSpan? min = null, TimeSpan? max = null)
    {
        var least = min ?? TimeSpan.Zero;
        var most = max ?? TimeSpan.MaxValue;
        var bounds = max is null ? $" of at least {Units.Show(least)}" : $" from {Units.Show(least)} to {Units.Show(most)}";
        var example = fallback >= least && fallback <= most ? fallback : least;
        return Read<TimeSpan>(
            name, Units.TryDuration, d => d >= least && d <= most, Units.DurationWanted + "," + bounds, Units.Show(example)) ?? fallback;
    }

    /// <summary>
    /// Reads a size in bytes, with a unit (kB, MB and so on are powers of 1000; KiB, MiB and so on are powers of 1024).
    /// </summary>
    public long SizeBytes(string name, long fallback, long min = 0, long max = long.MaxValue)
    {
        var bounds = max == long.MaxValue ? $" of at least {min} bytes" : $" from {min} to {max} bytes";
        return Read<long>(name, Units.TrySize, n => n >= min && n <= max, Units.SizeWanted + "," + bounds, SizeExample(fallback, min, max)) ?? fallback;
    }

    /// <summary>
    /// Reads a list of strings. If the setting is absent or null, returns the fallback, or an empty list if there is no
    /// fallback.
    /// </summary>
    public IReadOnlyList<string> Strings(string name, IReadOnlyList<string>? fallback = null) => ReadList<string>(
        name, (text, out value) => (value = text) is not null, _ => true, "a text", "[\"one\", \"two\"]") ?? fallback ?? [];

    /// <summary>Reads a list of finite numbers, each from <paramref name="min"/> to <paramref name="max"/>.</summary>
    public IReadOnlyList<double> Doubles(
        string name,
        IReadOnlyList<double>? fallback = null,
        double min = double.NegativeInfinity,
        double max = double.PositiveInfinity)
    {
        var example = NumberExample(min, max);
        var wanted = NumberWanted(min, max, minExclusive: false, maxExclusive: false);
        return ReadList<double>(name, TryNumber, n => n >= min && n <= max, wanted, $"[{example}, {example}]") ?? fallback ?? [];
    }

    /// <summary>Reads a list of 32-bit integers, each from <paramref name="min"/> to <paramref name="max"/>.</summary>
    public IReadOnlyList<int> Ints(
        string name, IReadOnlyList<int>? fallback = null, int min = int.MinValue, int max = int.MaxValue)
    {
        var example = Example(min, max);
        var longs = ReadList<long>(name, TryWhole, n => n >= min && n <= max, WholeWanted(min, max), $"[{example}, {example}]");
        return longs is null ? fallback ?? [] : [.. longs.Select(n => (int)n)];
    }

    private List<T>? ReadList<T>(string name, Reading<T> read, Func<T, bool> allowed, string wanted, string example)
    {
        var at = At(name, out var last);
        at.Know(last);
        return at.ListOf(last, $"a list, each value {wanted}", example)?
            .Select((item, i) => Convert(item, [.. at._path, last, $"[{i}]"], read, allowed, wanted, $"{last} = {example}"))
            .ToList();
    }

    /// <summary>
    /// Returns the items of a list. An object whose keys are all indices also counts as a list, because .properties files write
    /// lists that way.
    /// </summary>
    private IReadOnlyList<HoconValue>? ListOf(string name, string wanted, string example)
    {
        switch (ValueOf(name))
        {
            case null:
                return null;
            case HoconArray list:
                return list.Items;
            case HoconObject { Fields.Count: > 0 } map when map.Fields.Keys.All(k => Position(k) is not null):
                return [.. map.Fields.OrderBy(f => Position(f.Key)).Select(f => f.Value.Value)];
            case var other:
                throw Wrong(other, [.. _path, name], wanted, $"{name} = {example}");
        }
    }

    private static uint? Position(string name) =>
        uint.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var position) ? position : null;

    private T? Read<T>(string name, Reading<T> read, Func<T, bool> allowed, string wanted, string example)
        where T : struct
    {
        if (Find(name, out var path) is not { } value)
            return null;
        return Convert(value, path, read, allowed, wanted, $"{path[^1]} = {example}");
    }

    private static T Convert<T>(
        HoconValue value, IReadOnlyList<string> path, Reading<T> read, Func<T, bool> allowed, string wanted, string example) =>
        value is HoconScalar scalar && read(scalar.Text, out var result) && allowed(result)
            ? result
            : throw Wrong(value, path, wanted, example);

    private HoconException MissingAt(string name, string wanted, string example)
    {
        var at = At(name, out var last);
        return at.Missing([.. at._path, last], wanted, example);
    }

    private static bool TryWhole(string text, out long value)
    {
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out value))
            return true;
        // Also compare with the value parsed as a double, to reject numbers such as 1e-30 that decimal parsing rounds to an
        // integer.
        if (!decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            || number != decimal.Truncate(number)
            || number is < long.MinValue or > long.MaxValue
            || (double)number != double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture))
        {
            return false;
        }

        value = (long)number;
        return true;
    }

    private static bool TryNumber(string text, out double value) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out value) && double.IsFinite(value);

    private static bool TryBoolean(string text, out bool value)
    {
        var word = text.Trim().ToLowerInvariant();
        value = word is "true" or "yes" or "on";
        return value || word is "false" or "no" or "off";
    }

    private static string WholeWanted(long min, long max) => (min, max) switch
    {
        (int.MinValue or long.MinValue, int.MaxValue or long.MaxValue) => "a whole number",
        (_, int.MaxValue or long.MaxValue) => $"a whole number of at least {min}",
        (int.MinValue or long.MinValue, _) => $"a whole number of at most {max}",
        _ => $"a whole number from {min} to {max}",
    };

    private static string NumberWanted(double min, double max, bool minExclusive, bool maxExclusive)
    {
        var low = double.IsInfinity(min) ? "" : FormattableString.Invariant($" {(minExclusive ? "above" : "of at least")} {min}");
        var high = double.IsInfinity(max) ? "" : FormattableString.Invariant($" {(maxExclusive ? "below" : "at most")} {max}");
        return "a number" + low + (low.Length > 0 && high.Length > 0 ? " and" : "") + high;
    }

    // Returns an example value for error messages: the default, or a small number in range if the default is not valid.
    private static string Example(long min, long max, long? usual = null) =>
        (usual >= min && usual <= max ? usual.Value : Math.Clamp(10, min, max)).ToString(CultureInfo.InvariantCulture);

    private static string NumberExample(double min, double max, double? usual = null)
    {
        // Pick an example value strictly inside the bounds. For a narrow range far from zero, only the midpoint qualifies.
        double[] small = [0.5, 1.5, min + 1, max - 1, min / 2 + max / 2];
        var value = usual ?? small.FirstOrDefault(n => n > min && n < max, min);
        return value.ToString("R", CultureInfo.InvariantCulture);
    }

    private static string SizeExample(long usual, long min, long max)
    {
        long bytes = usual > 0 && usual >= min && usual <= max ? usual : Math.Clamp(64 << 20, min, max);
        return bytes % (1 << 20) == 0 ? $"{bytes >> 20} MiB" : bytes % (1 << 10) == 0 ? $"{bytes >> 10} KiB" : $"{bytes} B";
    }
}
