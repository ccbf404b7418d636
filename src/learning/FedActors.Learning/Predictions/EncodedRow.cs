namespace FedActors.Learning.Predictions;

/// <summary>A table row whose features have been encoded and are waiting to be scored.</summary>
/// <param name="Kept">The cells to output with the prediction.</param>
/// <param name="Truth">The row's true class or value; null if it has none.</param>
/// <param name="Problem">Why the row cannot be scored; null if it can.</param>
internal sealed record EncodedRow(long Line, string[] Kept, double? Truth, string? Problem);
