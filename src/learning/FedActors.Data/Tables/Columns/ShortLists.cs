namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Decides which values of a short list need another site that has them too. Nothing in the values tells eight wards from eight
/// nurses, but sites rarely share their staff. See decision 84.
/// </summary>
internal static class ShortLists
{
    /// <summary>Why a column of numbers is skipped if no other site has them.</summary>
    public const string OwnCodes = "no other site has its few long numbers, so they may be people's codes (if they are "
        + "measurements, list the column in data.csv.numeric)";

    /// <summary>Returns the values that could name somebody. Answers, small quantities, bands and periods cannot.</summary>
    public static string[] ListNames(IEnumerable<string> values)
    {
        string[] all = [.. values];
        return LongLists.AreRanges(all) ? [] : Array.FindAll(all, value => !IsGeneric(value));
    }

    /// <summary>Returns those of a column's values that could name somebody, and are neither allowed nor public.</summary>
    /// <param name="options">The options of a site's table; see <see cref="TableOptions.FindPublic"/>.</param>
    public static string[] ListUnpublished(string column, IEnumerable<string> values, TableOptions options)
    {
        if (FindRole(column, options).IsAllowed)
        {
            return [];
        }

        ListGuard guard = ListGuard.Create(column, options);
        return Array.FindAll(ListNames(values), value => !guard.Permits(value));
    }

    /// <summary>Returns the frequent values of a column that holds only a few long whole numbers; otherwise nothing.</summary>
    /// <param name="rowsMin">The disclosure threshold in rows.</param>
    public static string[] ListNumbers(ColumnProfile column, int rowsMin) =>
        Array.ConvertAll(FindFrequentNumbers(column, rowsMin), number => $"{number:R}");

    /// <summary>Whether the column's numbers may be people's codes, and neither a setting nor an earlier run uses them.</summary>
    /// <inheritdoc cref="ListUnpublished" path="/param"/>
    public static bool MayHoldCodes(ColumnProfile column, int rowsMin, TableOptions options) =>
        PersonNumbers.MayBeFewCodes(column.Name, FindFrequentNumbers(column, rowsMin))
        && FindRole(column.Name, options) is { IsNamed: false, IsNumber: false }
        && options.FindPublic!(column.Name).Use != PublicUse.Numbers;

    private static double[] FindFrequentNumbers(ColumnProfile column, int rowsMin)
    {
        const float FourDigits = 1000;
        if (column is not { Kind: ColumnKind.Number, Unit: null, PassedOver: null, Sample: [.., >= FourDigits] })
        {
            return [];
        }

        // Rare values must not change the answer, because it leaves the site.
        float[] frequent = [.. column.Sample.CountBy(number => number).Where(same => same.Value >= rowsMin)
            .Select(same => same.Key)];
        bool areFew = frequent.Length <= LongLists.WordsMax && 2 * column.Sample.Count(frequent.Contains) >= column.Sample.Count;
        float[] codes = Array.FindAll(frequent, number => number >= FourDigits && float.IsInteger(number));

        // One short number can stand for nobody, as 0 often does.
        return areFew && codes.Length >= frequent.Length - 1 ? Array.ConvertAll(codes, number => (double)number) : [];
    }

    // The stored types belong to the places of the whole table.
    private static ColumnRole FindRole(string column, TableOptions options) =>
        ColumnRole.Of([column], options with { StoredTypes = null })[0];

    private static bool IsGeneric(string value) => Wording.YesOrNo(value) is not null || LongLists.IsQuantityOrPeriod(value)
        || Cells.Usual.IsMissingNumber(value) || CategoryKey.Of(value) == SchemaColumn.Other;
}
