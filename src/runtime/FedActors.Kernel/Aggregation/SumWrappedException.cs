namespace FedActors.Core.Aggregation;

/// <summary>An unmasked sum was too large for its narrow ring. The model is unchanged.</summary>
internal sealed class SumWrappedException() : Exception(
    "the sum was much larger than the last ones and did not fit the narrow masks, so the same sites send their updates again "
    + "with more bits");
