using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Pooling.Binning;

/// <summary>A query for the number of a column's values in each subinterval of the given key intervals.</summary>
/// <param name="Shift">Each subinterval spans 2^Shift keys.</param>
/// <param name="Lowers">
/// The first key of each interval, in ascending order. Empty in the first round, which subdivides the whole key range.
/// </param>
internal sealed record EdgeQuery(int Feature, int Shift, int[] Lowers)
{
    public const int FirstShift = 20, StepBits = 5;

    /// <summary>A search that begins here needs a further round, but skips the many magnitudes that a column lacks.</summary>
    public const int CoarseShift = FirstShift + StepBits;

    [JsonIgnore]
    public bool IsFirst => Shift is FirstShift or CoarseShift && Lowers is [];

    /// <summary>The number of counts in the answer.</summary>
    [JsonIgnore]
    public int Length => IsFirst ? 1 << (32 - Shift) : Lowers.Length << StepBits;

    /// <summary>Returns a negative number, zero or a positive number if a value is below, in or above a subinterval.</summary>
    public long Compare(double value, int cell)
    {
        (int lower, int part) = IsFirst ? (int.MinValue, cell) : (Lowers[cell >> StepBits], cell % (1 << StepBits));
        return (((long)FloatKey.Of(TreeModel.FeatureValue(value)) - lower) >> Shift) - part;
    }

    /// <param name="rows">The indices of the training rows.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Answer(ReadOnlySpan<double> column, ReadOnlySpan<int> rows, Span<long> counts)
    {
        if (IsFirst)
        {
            foreach (int row in rows)
            {
                float value = TreeModel.FeatureValue(column[row]);
                counts[(FloatKey.Of(value) ^ int.MinValue) >>> Shift] += float.IsNaN(value) ? 0 : 1;
            }

            return;
        }

        // The key of NaN lies outside every interval, so missing values are not counted.
        (int[] lowers, int shift) = (Lowers, Shift);
        var search = new KeySearch(lowers.AsSpan(1));
        foreach (int row in rows)
        {
            int key = FloatKey.Of(TreeModel.FeatureValue(column[row]));
            int interval = search.Rank(key);
            uint part = (uint)(key - lowers[interval]) >> shift;
            counts[(interval << StepBits) + (int)(part % (1 << StepBits))] += part < 1 << StepBits ? 1 : 0;
        }
    }
}
