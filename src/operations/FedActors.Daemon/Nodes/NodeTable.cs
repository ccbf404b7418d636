namespace FedActors.Daemon.Nodes;

/// <summary>The view of nodes, in the words that <c>fedactors members</c> and the dashboard share.</summary>
internal static class NodeTable
{
    private const string Absent = "-", Product = "fedactors ";
    private const int NamedMax = 5;

    /// <summary>The headings. A narrow terminal omits the columns of the highest rank first.</summary>
    public static IReadOnlyList<(string Head, int Rank)> Columns { get; } =
    [
        ("node", 0), ("release", 1), ("cores", 1), ("memory", 1), ("device", 2), ("examples/s", 1), ("training", 0),
        ("waiting", 0), ("link", 0), ("download/upload", 3),
    ];

    public static string[] ListCells(string site, NodeRow node) =>
    [
        site, node.Release?.Replace(Product, "", StringComparison.Ordinal) ?? Absent, node.Cores is { } cores ? $"{cores}" : Absent,
        node.MemoryBytes is { } bytes ? $"{bytes / 1e9:0.0} GB" : Absent, node.Device ?? Absent,
        node.Task?.ExamplesPerSecond is { } speed ? Figures.Count((long)Math.Round(speed)) : Absent,
        FormatSeconds(node.Task?.TrainingSeconds), FormatSeconds(node.Task?.WaitingSeconds),
        FormatSeconds(node.Task?.TransferSeconds + node.Task?.ReplySeconds),
        (node.DownloadBytesPerSecond ?? node.UploadBytesPerSecond) is null ? Absent
            : $"{FormatSpeed(node.DownloadBytesPerSecond)}/{FormatSpeed(node.UploadBytesPerSecond)} MB/s",
    ];

    /// <summary>Says why nodes are slow, and why cells are empty.</summary>
    public static IEnumerable<string> ListNotes(IReadOnlyList<MemberRow> sites)
    {
        foreach (IGrouping<SlowCause?, MemberRow> slow in sites.GroupBy(site => site.Node?.SlowCause))
        {
            if (slow.Key is { } cause)
            {
                yield return $"straggler {Name([.. slow])}: {Slowness.Describe(cause)}";
            }
        }

        if (sites.Where(site => site.Node?.Report == NodeReporting.Withheld).ToArray() is [_, ..] withheld)
        {
            yield return $"{Name(withheld)}: the site's policy withholds its device and times";
        }

        if (sites.Where(LacksReport).ToArray() is [_, ..] unreported)
        {
            yield return $"{Name(unreported)}: no report on the machine yet";
        }
    }

    private static bool LacksReport(MemberRow site) =>
        site is { Node.Report: NodeReporting.None, Centres: null }
        && site.State is not (MemberStates.Away or MemberStates.Reconnecting or MemberStates.Outdated);

    private static string Name(MemberRow[] sites) => string.Join(", ", sites.Take(NamedMax).Select(site => site.Name))
        + (sites.Length > NamedMax ? $" and {sites.Length - NamedMax} more" : "");

    private static string FormatSeconds(double? seconds) => seconds is { } known ? Figures.Seconds(known) : Absent;

    private static string FormatSpeed(double? bytesPerSecond) => (bytesPerSecond / 1e6) switch
    {
        null => Absent,
        > 1e6 => ">1000000",
        >= 10 and var fast => $"{fast:0}",
        var slow => $"{slow:0.###}",
    };
}
