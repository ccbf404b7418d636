namespace FedActors.Learning.Tabular;

/// <summary>Where a numeric column lay in training. New rows that contradict it are probably in another unit.</summary>
/// <param name="Origin">What is known, to follow "the mean is 5 here but".</param>
internal sealed record TrainedRange(string Column, double Low, double High, string Origin)
{
    private const int RowsMin = 5, Deviations = 5, ShrinkFactor = 5;

    // A measurement whose deviation is below this share of its mean hardly ever differs from the mean by this factor.
    private const double VariationMax = 2.0 / 3, UnitFactor = 20;

    // Codes from -1 to -9 are also common values, so they count only in a positive measurement.
    private const int SmallCodeMin = -9;

    // The chance of a question for rows that are drawn like the training rows.
    private const double ChanceMax = 1e-5;

    /// <summary>At least this share of the training values lay in the range. If null, the range is for the mean.</summary>
    public double? Share { get; init; }

    /// <summary>New rows are never quite like the old. It is enough if this share of their nonzero values is inside.</summary>
    public double Tolerated { get; init; }

    /// <summary>Whether 0 and 1 count as in the range, because flags and absent amounts have no unit.</summary>
    public bool AdmitsFlags { get; init; } = true;

    /// <summary>A typical value if the column is a positive measurement; null if it can be sparse, skewed or signed.</summary>
    public double? Typical { get; init; }

    /// <summary>Whether a single value can contradict the range.</summary>
    public bool JudgesRows => Typical is not null || double.IsFinite(High - Low);

    /// <summary>Uses the inequalities of Chebyshev and Cantelli, which hold for any distribution.</summary>
    public static IEnumerable<TrainedRange> ListForMoments(string column, double mean, double deviation)
    {
        string origin = DescribeMean(mean);
        yield return new(column, mean - (Deviations * deviation), mean + (Deviations * deviation), origin)
        {
            Share = 1 - (1.0 / (Deviations * Deviations)), Tolerated = 0.8, AdmitsFlags = mean is >= 0 and <= 1,
            Typical = deviation > 0 && deviation < VariationMax * mean ? mean : null,
        };

        // A larger unit moves the values towards zero, which may be only a few deviations away.
        if (mean > 0)
        {
            double low = mean / ShrinkFactor, share = 1 / (1 + Math.Pow(deviation / (mean - low), 2));
            yield return new(column, low, double.PositiveInfinity, origin) { Share = share, Tolerated = share / 10 };
        }
    }

    public static string DescribeMean(double mean) => $"was {Format(mean)} in training";

    public static string Format(double value) => Math.Abs(value) is >= 1000 and < 1e15 ? $"{value:0}" : $"{value:G4}";

    /// <summary>Returns a question if a table's column contradicts the range; otherwise null.</summary>
    public string? FindShift(ColumnProfile column)
    {
        ColumnProfile found = DropCodes(column);
        if (found.Sample.Count < RowsMin || !Contradicts(found))
        {
            return null;
        }

        return $"the mean of {Column} is {Format(found.Mean)} here but {Origin}, and its values run from "
            + $"{Format(found.Sample[0])} to {Format(found.Sample[^1])}: are the units different? If so, convert them with "
            + $"data.derive. If not, list \"{Column}\" in data.csv.confirmed-units.";
    }

    public bool Contains(double value) => value >= Low && value <= High;

    /// <summary>Whether a value is a customary code for a missing one, and far outside the range.</summary>
    public bool IsCode(double value)
    {
        // A long tail reaches 99 and 999 too. The range of a mean ends where a value's effect is implausible.
        bool isFar = value < 0
            ? value < Low && (value < SmallCodeMin || Typical is not null)
            : value > 2 * Math.Abs(High) && (Typical is not null || Share is null);
        return isFar && MissingCodes.IsCustomary(value);
    }

    public bool IsInOtherUnit(double value) => (value < Low || value > High) && value != 0 && Typical is { } typical
        && (Math.Abs(value) >= UnitFactor * typical || (value > 0 && value <= typical / UnitFactor));

    /// <summary>A row with a code gets no prediction, and says nothing about the unit of the others.</summary>
    private ColumnProfile DropCodes(ColumnProfile column)
    {
        float[] rest = [.. column.Sample.Where(value => !(JudgesRows && IsCode(value)))];
        bool hasCodes = rest.Length < column.Sample.Count;
        return hasCodes ? column with { Sample = rest, Mean = rest.DefaultIfEmpty().Average() } : column;
    }

    private bool Contradicts(ColumnProfile found)
    {
        if (Share is not { } expected)
        {
            return !Contains(found.Mean);
        }

        bool IsFlag(float value) => AdmitsFlags && value is 0 or 1;
        int rows = found.Sample.Count, outside = found.Sample.Count(value => !Contains(value) && !IsFlag(value));
        double inside = 1 - ((double)outside / rows);
        if (inside >= expected || outside < (1 - Tolerated) * found.Sample.Count(value => value != 0))
        {
            return false;
        }

        // Chernoff's bound on the chance of so few values in the range.
        static double Weigh(double share, double usual) => share == 0 ? 0 : share * Math.Log(share / usual);
        return Math.Exp(-rows * (Weigh(inside, expected) + Weigh(1 - inside, 1 - expected))) < ChanceMax;
    }
}
