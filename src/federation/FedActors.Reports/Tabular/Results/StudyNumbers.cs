using System.Text.RegularExpressions;

namespace FedActors.Reports.Tabular.Results;

/// <summary>Formats statistics with the precision that is customary in scientific journals.</summary>
internal static partial class StudyNumbers
{
    private static readonly Dictionary<string, string> Spellings = new(StringComparer.Ordinal)
    {
        ["aic"] = "AIC", ["bic"] = "BIC", ["auc"] = "AUC", ["rmse"] = "RMSE", ["r2"] = "R²", ["r squared"] = "R²", ["f"] = "F",
        ["p value"] = "p-value", ["log likelihood"] = "log-likelihood", ["log rank"] = "log-rank", ["wald"] = "Wald",
        ["chi squared"] = "χ²", ["df"] = "degrees of freedom",
    };

    /// <summary>
    /// Formats an integer in full, and any other number with three significant digits and at least one decimal.
    /// </summary>
    public static string Value(double value) => double.IsInteger(value) && Math.Abs(value) < 1e15 ? Count((long)value)
        : Fixed(value, Math.Max(1, Decimals(value, 3)));

    public static string Count(long count) => Math.Abs(count) < 10_000 ? $"{count}" : $"{count:#,0}";

    /// <summary>Formats a p-value. Small values get three decimals, to show whether they are above or below 0.05.</summary>
    public static string PValue(double p) => p switch
    {
        < 0.001 => "<0.001",
        > 0.99 => ">0.99",
        < 0.1 => p.ToString("0.000", CultureInfo.InvariantCulture),
        _ => p.ToString("0.00", CultureInfo.InvariantCulture),
    };

    /// <summary>
    /// Formats an estimate as <c>1.52 (1.10 to 2.09)</c>, with enough decimals to show two digits of the interval's width.
    /// </summary>
    /// <param name="isRatio">
    /// Whether the estimate is a ratio, in which case a value near zero keeps two significant digits.
    /// </param>
    public static string WithInterval(Interval interval, bool isRatio = false, int decimalsMin = 2)
    {
        double estimate = interval.Estimate;
        if (interval is not { Lower: { } lower, Upper: { } upper })
        {
            return Value(estimate);
        }

        double size = isRatio ? estimate : Math.Max(Math.Abs(lower), Math.Abs(upper));
        int decimals = Math.Max(Decimals(upper - lower, 2), size switch { < 10 => decimalsMin, < 100 => 1, _ => 0 });
        return $"{One(estimate)} ({One(lower)} to {One(upper)})";

        string One(double value) => Fixed(value, !isRatio ? decimals : value >= 1000 ? 0 : Math.Max(decimals, Decimals(value, 2)));
    }

    /// <summary>
    /// Formats an estimate as <c>0.412 (0.163)</c>. The standard error has three significant digits, and the estimate has the
    /// same number of decimal places.
    /// </summary>
    public static string WithError(double estimate, double error) =>
        $"{Fixed(estimate, Decimals(error, 3))} ({Fixed(error, Decimals(error, 3))})";

    /// <summary>
    /// Converts a key of <see cref="AnalysisResult.Statistics"/> to a label: <c>logRankPValue</c> becomes "Log-rank p-value".
    /// </summary>
    public static string StatisticName(string key)
    {
        string words = Capital().Replace(key, letter => $" {letter.Value.ToLowerInvariant()}").Trim();
        words = Spellings.Aggregate($" {words} ", (text, pair) => text.Replace($" {pair.Key} ", $" {pair.Value} ")).Trim();
        return words.StartsWith("p-", StringComparison.Ordinal) ? words : Capitalised(words);
    }

    public static string Statistic(string key, double value) =>
        key.EndsWith("pValue", StringComparison.OrdinalIgnoreCase) ? PValue(value) : Value(value);

    public static string Capitalised(string text) => text is [>= 'a' and <= 'z', ..] ? $"{(char)(text[0] - 32)}{text[1..]}" : text;

    /// <summary>
    /// Formats with a fixed number of decimals, or in scientific notation if the value is extreme. Zero has no sign.
    /// </summary>
    public static string Fixed(double value, int decimals)
    {
        if (!double.IsFinite(value))
        {
            return value > 0 ? "∞" : value < 0 ? "-∞" : "NaN";
        }

        if (Math.Abs(value) >= 1e9 || (decimals > 6 && Math.Abs(value) is > 0 and < 1e-3))
        {
            return value.ToString("0.00e0", CultureInfo.InvariantCulture);
        }

        string text =
            value.ToString($"{(Math.Abs(value) < 10_000 ? 'F' : 'N')}{Math.Min(decimals, 9)}", CultureInfo.InvariantCulture);
        return text.AsSpan().ContainsAnyExcept("-0.") ? text : text.TrimStart('-');
    }

    private static int Decimals(double value, int digits) =>
        value == 0 || !double.IsFinite(value) ? 0 : Math.Max(0, digits - 1 - (int)Math.Floor(Math.Log10(Math.Abs(value))));

    [GeneratedRegex("[A-Z]+(?![a-z])|[A-Z]")]
    private static partial Regex Capital();
}
