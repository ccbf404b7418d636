using System.Collections;
using System.Text.RegularExpressions;

namespace FedActors.Jobs;

/// <summary>Writes a program's value as <c>path=value</c>, so that text stays text.</summary>
internal static partial class SettingText
{
    public static string Format(string name, object? value) => PathPattern().IsMatch(name)
        ? $"{name}={FormatValue(value)}"
        : throw new ArgumentException($"\"{name}\" is not a setting's path, such as training.batch-size.", nameof(name));

    public static string ReadName(string setting) => setting.Split('=', 2)[0];

    private static string FormatValue(object? value) => value switch
    {
        null => "null",
        string text => HoconText.Quoted(text),
        bool flag => flag ? "true" : "false",
        Enum choice => JsonNamingPolicy.KebabCaseLower.ConvertName($"{choice}"),
        TimeSpan time => $"{(decimal)time.Ticks / TimeSpan.TicksPerMillisecond}ms",
        IDictionary section => $"{{{string.Join(", ", section.Keys.Cast<object>().Select(key => FormatEntry(section, key)))}}}",
        IEnumerable list => $"[{string.Join(", ", list.Cast<object?>().Select(FormatValue))}]",
        _ when Convert.GetTypeCode(value) is >= TypeCode.SByte and <= TypeCode.Decimal => $"{value}",
        _ => throw new ArgumentException(
            $"A setting cannot be a {value.GetType().Name}. Give a number, text, Boolean, enum, TimeSpan, list or dictionary.",
            nameof(value)),
    };

    private static string FormatEntry(IDictionary section, object key) =>
        $"{HoconText.Quoted($"{key}")}={FormatValue(section[key])}";

    [GeneratedRegex(@"^[\w-]+(\.[\w-]+)*\z")]
    private static partial Regex PathPattern();
}
