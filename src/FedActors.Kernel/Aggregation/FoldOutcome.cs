namespace FedActors.Core.Aggregation;

/// <summary>The result of one fold. A refused update has left the sum as it was, bit for bit.</summary>
/// <param name="Verdict">Folded, or why not.</param>
/// <param name="Message">Empty when folded; else what was found and what is allowed.</param>
/// <param name="BadIndex">Index of the first value that is not finite or out of range; -1 where values are not the
/// reason.</param>
internal readonly record struct FoldOutcome(
    FoldResult Verdict, string Message = "", int BadIndex = -1, float BadValue = 0, int BadCount = 0)
{
    public bool IsFolded => Verdict == FoldResult.Folded;

    /// <summary>Why the update was refused, with a fix if there is one; null if it was folded.</summary>
    public string? Refusal => IsFolded ? null
        : Verdict is FoldResult.ValueNotFinite or FoldResult.ValueOutOfRange
            ? $"{Message} Lower training.learning-rate, or raise run.update-value-max."
        : Message;

    internal static FoldOutcome Folded => new(FoldResult.Folded, "");

    internal static FoldOutcome BadValues(int index, float value, int count, float bound) => new(
        float.IsFinite(value) ? FoldResult.ValueOutOfRange : FoldResult.ValueNotFinite,
        $"Element {index} is {value:R}; elements must be finite and at most {bound:R} in size. "
            + $"{count} element(s) of this update are not.",
        index,
        value,
        count);
}

/// <summary>What became of an update that was to enter, or leave, a <see cref="ModelSum"/>.</summary>
public enum FoldResult
{
    Folded,
    WrongLength,
    WeightNotPositive,
    WeightAboveMax,
    TotalWeightOutOfRange,
    ValueNotFinite,
    ValueOutOfRange,

    /// <summary>A number that a strategy sends beside the model is not finite, or exceeds its own bound.</summary>
    NumberOutOfRange,

    /// <summary>Its Euclidean norm exceeds the clip bound that privacy counts on.</summary>
    TooLong,
}
