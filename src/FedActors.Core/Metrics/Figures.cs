namespace FedActors.Core.Metrics;

/// <summary>Formats numbers for the console and for reports.</summary>
internal static class Figures
{
    /// <summary>
    /// Formats a proportion in [0, 1] as a percentage with one decimal, or as a dash if it is null or not finite.
    /// </summary>
    public static string Percent(double? share) => share is { } s && double.IsFinite(s) ? $"{s * 100:0.0} %" : "-";

    /// <summary>
    /// Formats a loss with four decimals, or in scientific notation if it is very large or small. Null becomes a dash.
    /// </summary>
    public static string Loss(double? loss) => loss switch
    {
        null => "-",
        { } l when double.IsNaN(l) => "NaN",
        { } l when double.IsInfinity(l) => l > 0 ? "∞" : "-∞",
        { } l when Math.Abs(l) >= 1000 || (l != 0 && Math.Abs(l) < 0.001) => $"{l:0.###e+0}",
        { } l => $"{l:0.0000}",
    };

    /// <summary>Formats a named metric like a loss, except that integers and values of 1000 or more have no decimals.</summary>
    public static string Metric(double? value) =>
        value is { } number && Math.Abs(number) < 1e9 && (Math.Abs(number) >= 1000 || double.IsInteger(number)) ? $"{number:0}" : Loss(value);

    /// <summary>Formats a model's accuracy, if measured, and its loss.</summary>
    public static string Quality(double? accuracy, double? loss, string between = "  ") => $"{(accuracy is null ? "" : $"accuracy {Percent(accuracy)}{between}")}loss {Loss(loss)}";

    /// <summary>
    /// Formats a table value with five significant digits. A value with more than five integer digits keeps all of them.
    /// </summary>
    public static string Value(double value) =>
        value.ToString(Math.Abs(value) is >= 1e5 and < 1e15 ? "0" : "G5", System.Globalization.NumberFormatInfo.InvariantInfo);

    /// <summary>Formats an epsilon with three decimals, or as a dash if it is null.</summary>
    public static string Epsilon(double? epsilon) => epsilon is { } spent ? $"{spent:0.000}" : "-";

    /// <summary>
    /// Formats a duration in suitable units: <c>0.042 s</c>, <c>12.3 s</c>, <c>2 min 05 s</c>, <c>3 h 20 min</c>, <c>2 d 4
    /// h</c>.
    /// </summary>
    public static string Seconds(double seconds) => seconds switch
    {
        _ when !double.IsFinite(seconds) || seconds < 0 => "-",
        < 1 => $"{seconds:0.000} s",
        < 59.95 => $"{seconds:0.0} s",
        < 3599.5 => $"{Math.Floor(Math.Round(seconds) / 60):0} min {Math.Round(seconds) % 60:00} s",
        < 172_800 => $"{Math.Floor(seconds / 3600):0} h {Math.Floor(seconds % 3600 / 60):00} min",
        _ => $"{Math.Floor(seconds / 86_400):0} d {Math.Floor(seconds % 86_400 / 3600):0} h",
    };

    public static string Bytes(long bytes) => bytes switch
    {
        < 1000 => $"{bytes} bytes",
        < 1_000_000 => $"{bytes / 1e3:0.0} kB",
        _ => $"{bytes / 1e6:#,0.0} MB",
    };

    /// <summary>Formats a count with a thin space as the thousands separator.</summary>
    public static string Count(long count) => count.ToString("#,0", CultureInfo.InvariantCulture).Replace(',', '\u2009');

    /// <summary>Formats a count with a singular or plural noun: <c>1 node</c>, <c>2 nodes</c>.</summary>
    public static string Count(long count, string one) => $"{count} {one}{(count == 1 ? "" : "s")}";

    /// <summary>
    /// Returns at most <paramref name="max"/> evenly spaced indices below <paramref name="count"/>, including the first and the
    /// last.
    /// </summary>
    public static IReadOnlyList<int> Spread(int count, int max) =>
        count <= max || max < 2
            ? [.. Enumerable.Range(0, Math.Min(count, Math.Max(max, 0)))]
            : [.. Enumerable.Range(0, max).Select(i => (int)((long)i * (count - 1) / (max - 1)))];

    /// <summary>Formats ascending numbers as ranges, such as "0, 41-50".</summary>
    public static string Ranges(IReadOnlyList<int> numbers)
    {
        var parts = new List<string>();
        for (int from = 0, to = 0; from < numbers.Count; from = ++to)
        {
            while (to + 1 < numbers.Count && numbers[to + 1] == numbers[to] + 1)
            {
                to++;
            }

            parts.Add(from == to ? $"{numbers[from]}" : $"{numbers[from]}-{numbers[to]}");
        }

        return string.Join(", ", parts);
    }
}
