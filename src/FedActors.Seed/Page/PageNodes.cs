namespace FedActors.Seed.Page;

/// <summary>The dashboard's table of nodes, as text. Sent only to operators.</summary>
internal sealed record PageNodes(IReadOnlyList<string> Heads, IReadOnlyList<string[]> Rows, IReadOnlyList<string> Notes)
{
    private const int RowsMax = 50;

    /// <summary>Puts the slow nodes first, and omits the columns that are empty. Returns null if there is no node.</summary>
    public static PageNodes? Create(IReadOnlyList<MemberRow> sites)
    {
        string[] heads = [.. NodeTable.Columns.Select(column => column.Head), "doing"];
        string[][] rows =
        [
            .. from site in sites.OrderBy(site => site.Node?.SlowCause is null).Take(RowsMax)
               select (string[])[.. NodeTable.ListCells(site.Name, site.Node!), MemberStates.Describe(site.State).Split(':')[0]],
        ];
        int[] filled = [.. Enumerable.Range(0, heads.Length).Where(column => rows.Any(row => row[column] != "-"))];
        string[] more = sites.Count > RowsMax ? [$"`fedactors members` lists {sites.Count - RowsMax} more"] : [];
        return rows is [] ? null : new PageNodes(
            [.. filled.Select(column => heads[column])], [.. rows.Select(row => filled.Select(column => row[column]).ToArray())],
            [.. NodeTable.ListNotes(sites), .. more]);
    }
}
