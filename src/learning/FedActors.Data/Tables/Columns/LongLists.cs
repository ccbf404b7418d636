using System.Text.RegularExpressions;

namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Decides whether a column's values are a long list. Nothing in the values tells 40 diagnoses from 40 doctors, so only their
/// number counts. See decision 84.
/// </summary>
internal static partial class LongLists
{
    /// <summary>The most codes that stages, grades and coded answers commonly have.</summary>
    public const int CodesMax = 10;

    /// <summary>The most words or small quantities of a short list.</summary>
    public const int WordsMax = 20;

    private static readonly TimeKind[] Periods = [TimeKind.Year, TimeKind.Quarter, TimeKind.Month, TimeKind.Week];

    /// <param name="values">The distinct values.</param>
    public static bool IsLong(string[] values)
    {
        if (values.Length <= CodesMax || AreRanges(values))
        {
            return false;
        }

        int codes = values.Count(value => value.Any(char.IsDigit) && !SmallQuantity().IsMatch(value));
        return values.Length > WordsMax || codes > CodesMax || 2 * codes > values.Length;
    }

    /// <summary>Whether numbers or dates would be a long list, if a run used them as levels.</summary>
    /// <param name="sorted">The values in ascending order, with repeats.</param>
    public static bool IsLong(double[] sorted, ColumnKind kind)
    {
        double[] distinct = [.. sorted.Where((value, at) => at == 0 || value != sorted[at - 1])];
        if (distinct.Length <= CodesMax)
        {
            return false;
        }

        if (kind == ColumnKind.Date)
        {
            return !Array.TrueForAll(distinct, days => double.IsInteger(days) && DateTime.UnixEpoch.AddDays(days).Day == 1);
        }

        // Formatting every number of a measurement would be slow.
        bool mayBeShort = distinct.Length <= WordsMax || IsPeriod($"{distinct[distinct.Length / 2]:R}");
        return !mayBeShort || IsLong(Array.ConvertAll(distinct, value => $"{value:R}"));
    }

    /// <summary>Whether the values are bands or periods, apart from a few such as "unknown".</summary>
    public static bool AreRanges(string[] values)
    {
        int othersMax = Math.Min(CodesMax, values.Length / 3);
        return values.Where(value => !IsPeriod(value)).Take(othersMax + 1).Count() <= othersMax
            || values.Length - ValueShapes.CountBands(values) <= othersMax;
    }

    public static bool IsQuantityOrPeriod(string value) => SmallQuantity().IsMatch(value) || IsPeriod(value);

    private static bool IsPeriod(string value) => TimeOfDay().IsMatch(value)
        || Array.Exists(Periods, unit => PeriodText.Read(value, unit) is { Year: >= 1900 and <= 2100 });

    // 7, 2.5, 10+ years or < 1 year.
    [GeneratedRegex(@"^[-<>=≤≥ ]*[0-9]{1,2}([.,][0-9])?\+?( \p{Ll}+)?$")]
    private static partial Regex SmallQuantity();

    [GeneratedRegex("^([01]?[0-9]|2[0-4]):[0-5][0-9]$")]
    private static partial Regex TimeOfDay();
}
