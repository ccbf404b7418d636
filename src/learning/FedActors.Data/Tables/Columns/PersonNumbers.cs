namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Tells whole numbers that were handed out to people or rows from measurements. Two measurements are equal only by chance or by
/// rounding, and large ones become rare gradually. Decision 84 has the reasons for the limits.
/// </summary>
internal sealed class PersonNumbers
{
    private const int RowsMin = 200, EventsMin = 10, TailValuesMin = 50, SureTailValuesMin = 150, SitesMax = 20;
    private const double FiveDigits = 1e4, SixDigits = 1e5, SevenDigits = 1e6, EightDigits = 1e7;

    private readonly string _name;
    private readonly double[] _rows, _values;
    private readonly List<long> _counts = [];

    // The values that have several rows, and those whose successor also occurs. Chance gives half as many of the former.
    private readonly int _repeated, _adjacent;

    private PersonNumbers(string name, double[] rows, double[] sorted)
    {
        (_name, _rows, _values) = (name, rows, [.. sorted.Where((value, at) => at == 0 || value != sorted[at - 1])]);
        for (int start = 0, end = 0; start < sorted.Length; start = end)
        {
            while (end < sorted.Length && sorted[end] == sorted[start])
            {
                end++;
            }

            _counts.Add(end - start);
        }

        _repeated = _counts.Count(count => count > 1);
        _adjacent = ListSteps(_values).Count(step => step == 1);
    }

    /// <summary>
    /// Whether no number occurs twice, although chance would repeat many, or the numbers are a site's part of a larger table's
    /// row numbers.
    /// </summary>
    public bool AreRowKeys
    {
        get
        {
            if (_repeated > 0 || _rows.Length < RowsMin)
            {
                return false;
            }

            bool avoidRepeats = _adjacent >= 3 * EventsMin;
            bool countFromOne = _values[^1] <= SitesMax * _rows.Length && EventsMin * _values[0] <= _values[^1];
            return ListSteps(_rows).All(step => step > 0) ? avoidRepeats || countFromOne : avoidRepeats && !HaveFixedSteps;
        }
    }

    private bool HaveFixedSteps => 20 * ListSteps(_rows).CountBy(step => step).Select(same => same.Value)
        .OrderDescending().Take(2).Sum() >= 19 * _rows.Length;

    /// <summary>Whether the values thin out towards the top, as those of a bell curve do on a logarithmic scale.</summary>
    private bool HaveTail =>
        Math.Log(Quantile(0.98) / Quantile(0.75)) / Math.Log(Quantile(0.75) / Quantile(0.25)) is >= 0.6 and <= 4;

    private bool AreRounded => 3 * _values.Count(IsRound) >= 2 * _values.Length
        || ListSteps(_values).CountBy(step => step).Any(same => same.Key > 1 && 4 * same.Value >= _values.Length);

    /// <summary>Whether the numbers may be Unix times of recent years, or begin with a year and a month or week.</summary>
    private bool AreTimes => ((double[])[1, 1e3]).Any(unit => _values[0] >= 1.2e9 * unit && _values[^1] <= 2e9 * unit)
        || _values.All(value => value >= SixDigits && BeginsWithPeriod(value));

    /// <summary>Returns null unless there are many whole numbers under a heading that names no measurement.</summary>
    /// <param name="rows">The sampled numbers in the order of the file.</param>
    /// <param name="sorted">The same in ascending order.</param>
    public static PersonNumbers? Read(string name, double[] rows, double[] sorted) =>
        sorted is [>= 0, ..] && sorted.All(double.IsInteger) && !Identifiers.NamesMeasurement(name)
        && new PersonNumbers(name, rows, sorted) is { _values.Length: > LongLists.CodesMax } numbers ? numbers : null;

    /// <summary>Whether a few long whole numbers are neither prices nor years. They give no further evidence.</summary>
    /// <param name="values">The distinct numbers in ascending order.</param>
    public static bool MayBeFewCodes(string name, double[] values) =>
        values.Length > 1 && !values.All(IsRound) && !Identifiers.NamesMeasurement(name)
        && !values.All(value => value is >= 1900 and <= 2100) && !new PersonNumbers(name, values, values).AreTimes;

    /// <param name="haveAges">See <see cref="PersonTraits"/>. It is called only if it can matter.</param>
    /// <param name="mayBeListed">Whether uneven rows may pass for a list of codes. It is called only if it can matter.</param>
    public Suspicion? Suspect(Func<bool> haveAges, Func<bool> mayBeListed)
    {
        // Postcodes and the codes of procedures are long too, but a few of them have most rows.
        var spread = new LevelSpread(_counts);
        bool AreListed() => _values[^1] < SevenDigits && !Identifiers.NamesKey(_name)
            && spread.IsConcentrated(PersonCodes.CodeUnevenness) && !haveAges() && mayBeListed();
        if (Quantile(0.75) >= FiveDigits && !AreRounded && !AreTimes && FindLongNumbers() is { } evidence && !AreListed())
        {
            return new(evidence);
        }

        if (_values.Length <= LongLists.WordsMax || _repeated < EventsMin)
        {
            return null;
        }

        if (spread.IsConcentrated(PersonCodes.WordUnevenness))
        {
            return null;
        }

        if (Identifiers.NamesKey(_name) && spread.IsScattered && _values.Length > TailValuesMin)
        {
            return new("its name suggests an identifier, and no value stands out");
        }

        return AreCountedOff(haveAges) ? new("its values number groups of rows consecutively") : null;
    }

    private static bool IsRound(double value) => value % 5 == 0 || value % 100 == 99;

    private static IEnumerable<double> ListSteps(double[] values) =>
        values.Zip(values.Skip(1), (before, after) => after - before);

    private static bool BeginsWithPeriod(double value)
    {
        double period = Math.Floor(value / Math.Pow(10, Math.Floor(Math.Log10(value)) - 5));
        return period is > 190_000 and < 210_000 && period % 100 >= 1 && period % 100 <= (period == value ? 53 : 12);
    }

    private double Quantile(double share) => Math.Max(1, _values[(int)Math.Round(share * (_values.Length - 1))]);

    private string? FindLongNumbers()
    {
        bool areSix = Quantile(0.75) >= SixDigits, areEight = Quantile(0.75) >= EightDigits;
        bool haveOneWidth = (int)Math.Log10(Quantile(0)) == (int)Math.Log10(Quantile(1));
        bool lackTail = !HaveTail && (areSix || _values.Length >= TailValuesMin);

        // A few copied rows repeat a measurement too, which is why five digits need more repeats.
        bool repeat = _repeated >= Math.Min(EventsMin, _values.Length / 2) && (areSix || 2 * _rows.Length >= 3 * _values.Length);
        bool areTooFewForTail = areEight && _values.Length < SureTailValuesMin;
        if (repeat && _repeated >= 3 * _adjacent && (lackTail || areTooFewForTail || (areSix && haveOneWidth)))
        {
            return "its long numbers repeat far more often than by chance";
        }

        bool areDense = areSix && repeat && EventsMin * _adjacent >= _values.Length;
        return lackTail && (areDense || (areEight && _values.Length >= TailValuesMin)) ? "its values are serial numbers" : null;
    }

    /// <summary>Whether the numbers count from 1, 101 or the like, and do not behave like a scale with that range.</summary>
    private bool AreCountedOff(Func<bool> haveAges)
    {
        double range = _values[^1] - _values[0] + 1;
        if (_values[0] % 100 > 1 || _values.Length < 0.9 * range)
        {
            return false;
        }

        bool areTogether = ListSteps(_rows).Count(step => step != 0) < _values.Length;
        bool lackGaps = _values.Length == range && range * Math.Exp(-_rows.Length / range) >= EventsMin && !HaveFixedSteps;
        return areTogether || lackGaps || haveAges();
    }
}
