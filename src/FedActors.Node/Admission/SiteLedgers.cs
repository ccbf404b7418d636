namespace FedActors.Node.Admission;

/// <summary>
/// The records that protect a site over all its runs. Each exists once for a data set and is shared by the runs under way, so
/// that they cannot exceed a bound together. Safe for many threads.
/// </summary>
internal sealed class SiteLedgers(ILogger log)
{
    private readonly Dictionary<(Type Kind, string State), object> _opened = [];

    /// <summary>Rounds per day, opened sums, and what runs with client-level privacy have spent.</summary>
    /// <exception cref="MalformedInputException">Its file is damaged.</exception>
    public SiteMemory Memory(NodeOptions options) => Open(options, () => FileSiteMemory.Open(
        options.State, Today, trouble => log.Event(LogLevel.Warning, "memory", trouble), options.Rules.Policy));

    /// <exception cref="MalformedInputException">Its file is damaged.</exception>
    public ExampleLedger Examples(NodeOptions options) =>
        Open(options, () => new ExampleLedger(Path.Combine(options.State, "example-ledger.json")));

    public RowHistory Rows(NodeOptions options) => Open(options, () => RowHistory.In(options.State, options.Rules.CellMin));

    public StudyHistory Studies(NodeOptions options) =>
        Open(options, () => new StudyHistory(options.State, Rows(options), options.Rules.CellMin));

    /// <summary>Null if the node keeps none.</summary>
    public SiteReceipts? Receipts(NodeOptions options) => options.ReceiptsMax == 0 ? null
        : Open(options, () => new SiteReceipts(Path.Combine(options.State, "receipts"), options.ReceiptsMax));

    private T Open<T>(NodeOptions options, Func<T> open)
        where T : class
    {
        lock (_opened)
        {
            return (T)(_opened.GetValueOrDefault((typeof(T), options.State)) ?? (_opened[(typeof(T), options.State)] = open()));
        }
    }

    private static DateOnly Today() => DateOnly.FromDateTime(TimeProvider.System.GetUtcNow().UtcDateTime);
}
