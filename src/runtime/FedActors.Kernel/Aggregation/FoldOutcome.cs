namespace FedActors.Core.Aggregation;

/// <summary>The result of adding one update to a sum. A refused update leaves the sum unchanged, bit for bit.</summary>
/// <param name="Verdict">Whether the update was added, or why it was refused.</param>
/// <param name="Message">Empty if the update was added; otherwise the value that was found and the allowed range.</param>
/// <param name="BadIndex">The index of the first non-finite or out-of-range value, or -1 if no value caused the refusal.</param>
internal readonly record struct FoldOutcome(
    FoldResult Verdict, string Message = "", int BadIndex = -1, float BadValue = 0, int BadCount = 0)
{
    public bool IsFolded => Verdict == FoldResult.Folded;

    /// <summary>The reason for the refusal, with a fix if there is one; null if the update was added.</summary>
    public string? Refusal => IsFolded ? null
        : Verdict is FoldResult.ValueNotFinite or FoldResult.ValueOutOfRange
            ? $"{Message} If such values are sound, raise run.update-value-max. Otherwise lower the learning rate."
        : Message;

    internal static FoldOutcome Folded => new(FoldResult.Folded, "");

    internal static FoldOutcome BadValues(int index, float value, int count, float bound) => new(
        float.IsFinite(value) ? FoldResult.ValueOutOfRange : FoldResult.ValueNotFinite,
        $"Element {index} is {value:R}; elements must be finite and at most {bound:R} in magnitude. The update has {count} "
        + "invalid element(s).",
        index,
        value,
        count);
}

/// <summary>The result of adding an update to, or subtracting it from, a <see cref="ModelSum"/>.</summary>
internal enum FoldResult
{
    Folded,
    WrongLength,
    WeightNotPositive,
    WeightAboveMax,
    TotalWeightOutOfRange,
    ValueNotFinite,
    ValueOutOfRange,

    /// <summary>One of the scalars that the strategy appends to the update is not finite or is out of range.</summary>
    NumberOutOfRange,

    /// <summary>The update's Euclidean norm exceeds the clip bound that the privacy guarantee relies on.</summary>
    TooLong,
}
