namespace FedActors.Data.Tables.Scanning;

/// <summary>Rows at the end of a file that are none of the table.</summary>
/// <param name="SumUp">Whether all of them sum up the rows above, and none is a remark.</param>
internal sealed record TableEnd(long Line, IReadOnlyList<string> Texts, bool SumUp);
