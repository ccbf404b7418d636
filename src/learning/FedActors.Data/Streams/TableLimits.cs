namespace FedActors.Data.Streams;

/// <summary>
/// Limits on table files. A file that exceeds them is rejected before it can use excessive memory or time. The limits are
/// documented in docs/reference/input-files.md#table-files.
/// </summary>
internal static class TableLimits
{
    /// <summary>
    /// The maximum line length, in characters. The buffer of the CSV parser (the Sep library) is only slightly larger.
    /// </summary>
    public const int LineCharactersMax = 16_000_000;

    public const int ColumnsMax = 1_000_000;
}
