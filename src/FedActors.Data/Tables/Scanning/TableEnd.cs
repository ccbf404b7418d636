namespace FedActors.Data.Tables.Scanning;

/// <summary>The rows at the end of a file that are not data.</summary>
/// <param name="SumUp">Whether all of the trailing rows are totals, as opposed to text remarks.</param>
internal sealed record TableEnd(long Line, IReadOnlyList<string> Texts, bool SumUp);
