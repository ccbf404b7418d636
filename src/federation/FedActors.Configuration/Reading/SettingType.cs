using System.Text.Json.Nodes;

namespace FedActors.Configuration.Reading;

/// <param name="Words">The type and range, as shown to users.</param>
/// <param name="Read">Reads the named setting from a section. The last argument is the default.</param>
/// <param name="Json">Formats a value for the effective configuration.</param>
/// <param name="Text">Formats a value as a user would write it in a file.</param>
internal sealed record SettingType<T>(string Words, Func<ConfigSection, string, T, T> Read, Func<T, JsonNode?> Json, Func<T, string> Text);

internal static class SettingType
{
    public static SettingType<bool> Flag { get; } = new(
        "true or false", (section, name, usual) => section.Bool(name, usual), value => value, value => value ? "true" : "false");

    public static SettingType<string> Text { get; } = new("text", (section, name, usual) => section.String(name, usual), value => value, Quoted);

    /// <summary>Required, non-empty text.</summary>
    public static SettingType<string> RequiredText { get; } = Text with { Words = "text, required", Read = (section, name, _) => section.RequiredString(name) };

    /// <summary>Non-empty text, or null.</summary>
    public static SettingType<string?> TextOrNull { get; } = new(
        "text or null", (section, name, usual) => section.HasValue(name) ? section.RequiredString(name) : usual, value => value, value => value is null ? "null" : Quoted(value));

    public static SettingType<IReadOnlyList<string>> Texts { get; } = new(
        "list of texts", (section, name, usual) => section.Strings(name, usual), value => ListOf(value, each => each), value => $"[{string.Join(", ", value.Select(Quoted))}]");

    public static SettingType<IReadOnlyList<int>> Wholes(int min, int max) => new(
        $"list of whole numbers{Range(min, max)}", (section, name, usual) => section.Ints(name, usual, min, max), value =>
            ListOf(value, each => each), value => $"[{InvariantText.Join(", ", value)}]");

    public static SettingType<int> Whole(int min = 0, int max = int.MaxValue) => new(
        $"whole number{Range(min, max)}", (section, name, usual) => section.Int(name, usual, min, max), value => value, value => $"{value}");

    public static SettingType<long> Long(long min = 0, long max = long.MaxValue) => new(
        $"whole number{Range(min, max)}", (section, name, usual) => section.Long(name, usual, min, max), value => value, value => $"{value}");

    public static SettingType<double> Number(double? min = null, double? max = null, double? above = null, double? below = null)
    {
        string low = above is { } open ? $"above {Show(open)}" : min is { } least ? $"{Show(least)} or more" : "";
        string high = below is { } end ? $"below {Show(end)}" : max is { } most and < float.MaxValue ? $"at most {Show(most)}" : "";
        string range = min is { } from && max is { } to && above is null && below is null ? $"{Show(from)} to {Show(to)}" : string.Join(", ", new[] { low, high }.Where(each => each.Length > 0));
        return new(
            range.Length == 0 ? "number" : $"number, {range}",
            (section, name, usual) => section.Double(
                name, usual, above ?? min ?? double.NegativeInfinity, below ?? max ?? double.PositiveInfinity, above is not null, below is not null),
            value => value,
            Show);
    }

    public static SettingType<TimeSpan> Duration(TimeSpan min, TimeSpan max) => new(
        $"duration, {Show(min)} to {Show(max)}", (section, name, usual) => section.Duration(name, usual, min, max), value => (decimal)value.Ticks / TimeSpan.TicksPerMillisecond, Show);

    public static SettingType<long> Size(long min, long max) => new(
        $"size, {Show(min)} to {Show(max)}", (section, name, usual) => section.SizeBytes(name, usual, min, max), value => value, Show);

    public static SettingType<int> SmallSize(int min, int max) => new(
        max == int.MaxValue ? $"size, {Show((long)min)} or more" : $"size, {Show((long)min)} to {Show((long)max)}", (section, name, usual) => (int)section.SizeBytes(name, usual, min, max), value => value, value => Show((long)value));

    /// <summary>A member of an enum, written in lower case with hyphens.</summary>
    /// <remarks>Lambdas and the generic methods of Enum are avoided, because they cannot be precompiled for each enum.</remarks>
    public static SettingType<T> OneOf<T>()
        where T : struct, Enum
    {
        static T Read(ConfigSection section, string name, T usual) => section.Choice(name, usual);
        static JsonNode? Json(T value) => Kebab(value);
        return new(string.Join(", ", typeof(T).GetEnumNames().Select(Hyphenate)), Read, Json, Kebab);
    }

    /// <summary>Also accepts a keyword, which is read as null.</summary>
    public static SettingType<T?> Or<T>(this SettingType<T> type, string keyword, T example)
        where T : struct => new(
            $"{type.Words}, or {keyword}",
            (section, name, usual) => section.Json(name) switch
            {
                null => usual,
                var json when json == $"\"{keyword}\"" => null,
                var json when Names.Nearest(json.Trim('"'), [keyword]) is not null
                    && char.IsLetter(json.Trim('"').FirstOrDefault()) =>
                    throw section.Error(name, $"found {json}. Did you mean {keyword}?"),
                _ => type.Read(section, name, example),
            },
            value => value is { } given ? type.Json(given) : keyword,
            value => value is { } given ? type.Text(given) : keyword);

    /// <summary>Makes a setting type nullable.</summary>
    /// <param name="example">The example value shown in error messages.</param>
    public static SettingType<T?> OrNull<T>(this SettingType<T> type, T example)
        where T : struct => new(
        $"{type.Words}, or null",
        (section, name, usual) => section.HasValue(name) ? type.Read(section, name, example) : usual,
        value => value is { } given ? type.Json(given) : null,
        value => value is { } given ? type.Text(given) : "null");

    /// <param name="flaw">
    /// Returns the validation error for a value (what was found, what was expected, and an example), or null if the value is
    /// valid.
    /// </param>
    public static SettingType<T> Unless<T>(this SettingType<T> type, Func<T, string?> flaw) => type with
    {
        Read = (section, name, usual) => type.Read(section, name, usual) is var value && flaw(value) is { } found ? throw section.Error(name, found) : value,
    };

    /// <summary>
    /// Returns a predicate that tests whether a section sets the named setting to <paramref name="value"/>. Directory paths are
    /// compared literally.
    /// </summary>
    public static Func<ConfigSection, bool> Matcher<T>(this SettingType<T> type, string name, T value) =>
        section => type.Text(type.Read(section, name, value)) == type.Text(value)
            || (value is string text && section.Json(name) is not ['{', ..] && section.String(name, "") == text);

    public static string Kebab<T>(T choice)
        where T : struct, Enum => Hyphenate($"{choice}");

    /// <summary>Makes a shallow copy of a record, like a <c>with</c> expression.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "MemberwiseClone")]
    public static extern object Clone(object options);

    private static string Hyphenate(string name) => string.Concat(name.Select(
        (letter, i) => char.IsUpper(letter) && i > 0 ? $"-{char.ToLowerInvariant(letter)}" : $"{char.ToLowerInvariant(letter)}"));

    private static JsonArray ListOf<T>(IReadOnlyList<T> values, Func<T, JsonNode?> write) => [.. values.Select(write)];

    private static string Range(long min, long max) => (min, max) switch
    {
        (_, int.MaxValue or long.MaxValue) => $", {min} or more",
        _ => $", {min} to {max}",
    };

    private static string Show(double value) =>
        value.ToString("R", CultureInfo.InvariantCulture).Replace("E-0", "e-", StringComparison.Ordinal).Replace("E+", "e", StringComparison.Ordinal).Replace('E', 'e');

    private static string Show(TimeSpan value) =>
        value.Ticks % TimeSpan.TicksPerSecond != 0 ? FormattableString.Invariant($"{value.TotalMilliseconds} ms")
        : value >= TimeSpan.FromDays(2) && value.Ticks % TimeSpan.TicksPerDay == 0 ? $"{value.Days} d"
        : value >= TimeSpan.FromHours(1) && value.Ticks % TimeSpan.TicksPerHour == 0 ? $"{value.TotalHours} h"
        : $"{value.TotalSeconds} s";

    private static string Show(long bytes)
    {
        string[] units = ["B", "KiB", "MiB", "GiB", "TiB"];
        int unit = 0;
        while (unit < units.Length - 1 && bytes >= 1024 && bytes % 1024 == 0)
        {
            (bytes, unit) = (bytes / 1024, unit + 1);
        }

        return $"{bytes} {units[unit]}";
    }

    private static string Quoted(string text) => text.Length > 0 && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.') ? text : JsonValue.Create(text).ToJsonString();
}
