namespace FedActors.Data.Tables.Scanning;

/// <summary>What <see cref="TableScan.ReadRow"/> observes while the end of the table is not yet known.</summary>
internal sealed class RowShape
{
    /// <summary>The error to report if the current row is data; null if the row has the right number of fields.</summary>
    public MalformedInputException? WidthError { get; set; }

    /// <summary>How often the header is repeated among the rows, as in paged reports and concatenated files.</summary>
    public long RepeatedHeaders { get; set; }
}
