using System.Text.RegularExpressions;

namespace FedActors.Data.Values;

/// <summary>Finds values of <c>data.time-format</c> to offer in a message. None is applied until the user states it.</summary>
internal static partial class FormatSuggestions
{
    // Smaller numbers are more likely to be weeks than days of the year.
    private const int WeeksMax = 54;

    // The orders of codes. Those of a later group are offered only if no earlier one fits.
    private static readonly string[][] Orders =
        [["YmdHMS", "dmYHMS", "mdYHMS", "mY"], ["YE"], ["YV"], ["ymdHMS", "dmyHMS", "mdyHMS"], ["YjHMS"]];

    /// <summary>Returns the formats that read all the texts, and have more than a year.</summary>
    public static string[] List(string[] texts)
    {
        string example = texts.MaxBy(text => text.Length) ?? "";
        bool ReadsAll(string codes) => TimeFormat.Validate(codes) is null
            && TimeFormat.Parse(codes) is { Parts.Length: > 1 } format && texts.All(text => format.Read(text) is not null)
            && (!format.Parts.Contains(TimePart.DayOfYear) || texts.Any(text => format.Read(text)?.DayOfYear > WeeksMax));
        return Orders.Select(group => group.Select(order => Spell(example, order)).Distinct().Where(ReadsAll).ToArray())
            .FirstOrDefault(found => found is not [], []);
    }

    [GeneratedRegex(@"[0-9]+|\p{L}+|\s+|%")]
    private static partial Regex Token();

    private static string Spell(string example, string order)
    {
        var codes = new Queue<char>(order);
        string SpellNumbers(int digits) => digits > 0 && codes.TryDequeue(out char code)
            ? $"%{code}{SpellNumbers(digits - code switch { 'Y' => 4, 'j' => 3, _ => 2 })}"
            : "";
        string format = Token().Replace(example, token => token.Value switch
        {
            [>= '0' and <= '9', ..] => SpellNumbers(token.Length),
            "AM" or "PM" or "am" or "pm" => "%p",
            "%" => "%%",
            var word when MonthNames.Find(word) > 0 && codes.TryDequeue(out _) => "%b",
            var other => string.IsNullOrWhiteSpace(other) ? " " : other,
        });
        return format.Contains("%p", StringComparison.Ordinal) ? format.Replace("%H", "%I", StringComparison.Ordinal) : format;
    }
}
