namespace FedActors.Data.Tables.Scanning;

/// <summary>The rows at the end of a file that are not data.</summary>
/// <param name="SumUp">Whether all of these rows are totals, and none is a text remark.</param>
internal sealed record TableEnd(long Line, IReadOnlyList<string> Texts, bool SumUp);
