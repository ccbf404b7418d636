namespace FedActors.Data.Tables.Scanning;

/// <summary>
/// Tells a program that omits an empty last field from a damaged row, which may have lost any field. Such a program does so in
/// several rows, and never writes that field empty beside rows that fill it.
/// </summary>
internal static class ShortRows
{
    private const int RowsMin = 3;

    public static bool OmitLastField(TableFile file, TableLayout layout)
    {
        if (file.Kind != TableFileKind.Text || layout is { Delimiter: ' ' } or { HeaderLine: 0 })
        {
            return false;
        }

        (long omitted, long filled, long blank, int width) = (0, 0, 0, layout.Names.Count);
        using CellRows rows = file.OpenRows(layout.Delimiter);
        var shape = new RowShape();
        for (long empty = 0; TableScan.ReadRow(rows, layout, ref empty, shape);)
        {
            omitted += rows.Count == width - 1 ? 1 : 0;
            filled += rows.Count == width && !rows[width - 1].IsEmpty ? 1 : 0;
            blank += rows.Count == width && rows[width - 1].IsEmpty ? 1 : 0;
        }

        // If no row has the field, the header may as well have a name too many.
        bool hasWholeRows = filled + blank > 0;
        return omitted >= RowsMin && hasWholeRows && (filled == 0 || blank == 0);
    }
}
