namespace FedActors.Data.Tables.Layout;

/// <summary>A row from the sample at the start of a file that is used to detect the layout.</summary>
internal sealed record SampledRow(long Line, string[] Cells, bool BeginsQuoted)
{
    /// <summary>The number of fields, excluding trailing empty ones.</summary>
    public int Length { get; } = Array.FindLastIndex(Cells, cell => cell.Length > 0) + 1;

    public int Filled { get; } = Cells.Count(cell => cell.Length > 0);
}
