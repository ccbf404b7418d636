namespace FedActors.Learning.Tabular;

/// <summary>Identifies a row of a table that waits in a <see cref="InputBlock"/>.</summary>
/// <param name="Kept">The cells to output with the prediction.</param>
internal readonly record struct EncodedRow(long Line, string[] Kept, string? Warning = null);
