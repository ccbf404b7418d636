using System.Collections.Frozen;

namespace FedActors.Data.Tables.Columns;

/// <summary>A cell that is a missing value in one table and a measurement in another, so that only its owner can know.</summary>
/// <param name="Cells">The values as <c>data.csv.missing</c> takes them; empty if that would also remove real values.</param>
internal sealed record OpenMeaning(DoubtCause Cause, string Question, IReadOnlyList<string> Cells);

/// <summary>Finds the customary codes for a missing value, such as -999, and "none" where it may mean 0.</summary>
internal static class MissingCodes
{
    private const int TimesMin = 3, SmallCodesMax = 4;

    private static readonly FrozenSet<double> Numbers = ListNumbers().ToFrozenSet();

    // The days of 9999-12-31, 1900-01-01 and 1899-12-30, which databases and spreadsheets write for no date.
    private static readonly FrozenSet<double> Days = [2_932_896, -25_567, -25_569];

    /// <param name="others">The table's other columns.</param>
    public static OpenMeaning? Find(ColumnScan column, ColumnKind kind, IEnumerable<ColumnScan> others, TableOptions options)
    {
        if (kind is not (ColumnKind.Number or ColumnKind.Date) || column.Role.IsFactor)
        {
            return null;
        }

        double[] codes = options.ConfirmsValues(column.Name) ? [] : List(column, kind);
        if (codes is not [])
        {
            return AskAboutCodes(column, kind, codes, others);
        }

        // If the column has a 0, "none" is something else.
        string[] words = kind == ColumnKind.Number && column.Numbers is { Count: > 0, Least: > 0 }
            ? [.. column.Markers.Where(Cells.MeansNone).Order(StringComparer.Ordinal)]
            : [];
        return words is [] ? null : new(DoubtCause.NoneOrZero,
            $"{Quote.List(words)} may mean 0 or a missing value, because the column has no 0. Map it to 0 with "
            + "data.csv.spellings, or list it in data.csv.missing.", words);
    }

    public static bool IsCustomary(double number) => Numbers.Contains(Math.Round(number, 2));

    /// <summary>Returns the codes that occur repeatedly and lie far outside the column's other values.</summary>
    public static double[] List(ColumnScan column, ColumnKind kind)
    {
        (FrozenSet<double> usual, RunningMoments all) =
            kind == ColumnKind.Date ? (Days, column.Dates) : (Numbers, column.Numbers);
        if (!usual.Contains(all.Least) && !usual.Contains(all.Greatest))
        {
            return [];
        }

        // A scale that goes down to -9 has most of the numbers on the way.
        bool isSigned = column.ExactSample.Where(value => value is > -9 and < 0).Distinct().Count() > SmallCodesMax;
        bool IsUsual(double value) => usual.Contains(value) && !(isSigned && value is >= -9 and < 0);
        double[] rest = [.. column.ExactSample.Where(value => !double.IsNaN(value) && !IsUsual(value))];
        (double low, double high) = rest is [] ? (0, 0) : (rest.Min(), rest.Max());
        bool IsCode(double value) => IsUsual(value) && low < high && IsFar(value, low, high);
        double[] far = [.. column.ExactSample.Where(IsCode)];

        // The sample of a large table can lack a rare code, but the extremes are those of all rows.
        bool isSampled = all.Count + column.Missing > column.ExactSample.Count;
        double[] extremes = isSampled ? Array.FindAll([all.Least, all.Greatest], IsCode) : [];
        return far.Length < TimesMin && extremes is [] ? [] : [.. far.Union(extremes).Order()];
    }

    private static bool IsFar(double code, double low, double high)
    {
        double gap = Math.Max(low - code, code - high), range = high - low;
        return code switch
        {
            // Scales such as -2 to 2 go below zero too.
            > -9 and < 0 => low >= 0 && gap > 2 * range,
            < 0 when low >= 0 => true,
            _ => 2 * gap > range,
        };
    }

    private static OpenMeaning AskAboutCodes(ColumnScan column, ColumnKind kind, double[] codes, IEnumerable<ColumnScan> others)
    {
        string[] cells = Array.ConvertAll(codes, code => OddNumbers.TextOf(code, column));
        bool HasAsValue(ColumnScan other) =>
            !other.IsCategory && codes.Intersect(other.ExactSample).Except(List(other, kind)).Any();
        string[] sharing = [.. others.Where(HasAsValue).Select(other => other.Name)];
        string remedy = sharing is []
            ? $"set data.csv.missing = [{Quote.List(cells)}]"
            : $"empty those cells, or use ifelse() in data.derive; data.csv.missing would also empty {Quote.List(sharing)}";
        return new(DoubtCause.MissingCode,
            $"some values lie far from all others: {string.Join(", ", cells)}. If they stand for missing values, {remedy}. "
            + "If they are real, list the column in data.csv.confirmed-values.", sharing is [] ? cells : []);
    }

    /// <summary>Lists -1 to -9, and with either sign numbers such as 77, 888, 9996 to 9999 and 999.9.</summary>
    private static IEnumerable<double> ListNumbers()
    {
        List<double> sizes = [999.25, 32_767, 32_768, 65_535];
        for (double nines = 99; nines < 1e10; nines = (10 * nines) + 9)
        {
            sizes.AddRange([nines, nines - 1, nines - 2, nines - 3, nines / 9 * 7, nines / 9 * 8]);
            sizes.AddRange([((10 * nines) + 9) / 10, ((100 * nines) + 99) / 100]);
        }

        return [.. sizes, .. sizes.Select(size => -size), .. Enumerable.Range(-9, 9).Select(code => (double)code)];
    }
}
