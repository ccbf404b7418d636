using System.Text.RegularExpressions;

namespace FedActors.Data.Expressions;

/// <summary>
/// Parses the values in a filter. Unlike table cells, filter values have one fixed format, so that a filter has the same
/// meaning at every site.
/// </summary>
internal static partial class FilterValue
{
    private const double MillisecondsPerDay = 86_400_000;

    /// <summary>Parses a number or date into its kind and numeric value. Returns null for other text.</summary>
    public static (ColumnKind Kind, double Number)? Ordered(string text)
    {
        NumberSigns signs = NumberSigns.None;
        DateSigns dates = DateSigns.None;
        return Number().IsMatch(text) && NumberText.TryRead(text, '.', out double number, ref signs) ? (ColumnKind.Number, number)
            : IsoDate().IsMatch(text) && DateText.TryRead(text, DateOrder.DayFirst, out double days, ref dates) ? (ColumnKind.Date, Instant(days))
            : null;
    }

    /// <summary>Parses a date as days since 1970. Returns null for other text.</summary>
    public static double? Days(string text) =>
        Ordered(text) is (ColumnKind.Date, var instant) ? instant / MillisecondsPerDay : null;

    /// <summary>
    /// Converts days to whole milliseconds, so that different representations of the same instant compare as equal.
    /// </summary>
    public static double Instant(double days) => Math.Round(days * MillisecondsPerDay);

    /// <summary>
    /// Parses only unambiguous words for "yes" and "no". For example, "f" is excluded because it may mean "female".
    /// </summary>
    public static bool? YesOrNo(string text) => Wording.Key(text) switch { "yes" or "true" => true, "no" or "false" => false, _ => null };

    [GeneratedRegex(@"\A[+-]?([0-9]+\.?[0-9]*|\.[0-9]+)([eE][+-]?[0-9]+)?%?\z")]
    private static partial Regex Number();

    [GeneratedRegex(@"\A([0-9]{4}-[0-9]{2}-[0-9]{2}|([0-9]{4}-[0-9]{2}-[0-9]{2}[T ])?[0-9]{1,2}:[0-9]{2}(:[0-9]{2}(\.[0-9]+)?)?Z?)\z")]
    private static partial Regex IsoDate();
}
