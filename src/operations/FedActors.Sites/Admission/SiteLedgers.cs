using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Admission;

/// <summary>
/// The ledgers that protect a site across all its runs. Active runs share one instance of each ledger per data set, so that
/// together they cannot exceed a limit. Thread-safe.
/// </summary>
internal sealed class SiteLedgers(ILogger log)
{
    private readonly Dictionary<(Type Kind, string State, int Version), object> _opened = [];
    private readonly Lock _charging = new();

    /// <summary>Raised on the writer's thread, before it refuses the task that it could not record.</summary>
    public event Action<Exception>? WriteFailed;

    /// <summary>Whether a run is only reviewed, possibly beside a running node, so that its rows must not be recorded.</summary>
    public bool IsTrial { get; init; }

    /// <summary>Whether ledgers that were opened with one version of a node's settings can serve the other too.</summary>
    public static bool CanShare(NodeOptions before, NodeOptions after) =>
        ListTerms(before).Join(ListTerms(after), set => set.Name, set => set.Name, (one, other) => one == other)
            .All(isSame => isSame);

    public void ReportWriteFailure(Exception error) => WriteFailed?.Invoke(error);

    /// <summary>
    /// Returns the site's persistent record of rounds per day, unmasked sums and client-level privacy spending.
    /// </summary>
    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public SiteMemory Memory(NodeOptions options) => Open(options, () => FileSiteMemory.Open(
        options.State, Today, trouble => log.Event(LogLevel.Warning, "memory", trouble), options.Rules.Policy,
        ReportWriteFailure, TimeProvider.System));

    /// <exception cref="MalformedInputException">The ledger file is damaged.</exception>
    public ExampleLedger Examples(NodeOptions options) =>
        Open(options, () => ExampleLedger.Open(options.State, options.Federation.Data, _charging));

    public PrivateLedger Private(NodeOptions options) =>
        Open(options, () => new PrivateLedger(options.State, Examples(options), options.Rules, options.Federation.Data));

    /// <inheritdoc cref="PrivateLedger.Release"/>
    public void Release(NodeOptions node, string lane, string? kept = null)
    {
        foreach (NodeOptions set in node.DataSets.Select(set => node.WithDataSet(set.Name)!).Append(node)
            .Where(set => Reservations.ExistIn(set.State)))
        {
            try
            {
                Private(set).Release(lane, kept);
            }
            catch (Exception error) when (error is MalformedInputException or IOException or UnauthorizedAccessException)
            {
                log.Event(LogLevel.Warning, "example-privacy", $"reserved budget could not be released: {error.Message}");
            }
        }
    }

    /// <summary>The record depends on no setting, so all versions of the settings share it.</summary>
    public RowRecord Record(NodeOptions options) =>
        Open(options with { LedgerVersion = 0 }, () => new RowRecord(options.State, IsTrial));

    public RowHistory Rows(NodeOptions options) => Open(options, () => RowHistory.In(options.State, options.Rules.CellMin));

    public StudyHistory Studies(NodeOptions options) =>
        Open(options, () => new StudyHistory(options.State, Rows(options), options.Rules.CellMin));

    public CohortLedger Cohorts(NodeOptions options) =>
        Open(options, () => new CohortLedger(options.State, Studies(options), Rows(options)));

    public HoldOutHistory HoldOuts(NodeOptions options) => Open(options, () => new HoldOutHistory(options.State, Rows(options)));

    public SignedRuns Signed(NodeOptions options) => Open(options, () => new SignedRuns(options.State));

    public ConditionHistory Conditions(NodeOptions options) =>
        Open(options, () => new ConditionHistory(options.State, options.Rules.CellMin));

    /// <summary>Opens the state that strategies keep between rounds. Each run needs its own instance.</summary>
    public FileCentreMemory Strategies(NodeOptions options) =>
        FileCentreMemory.In(options.State, why => log.Event(LogLevel.Warning, "memory", why));

    /// <summary>Returns the receipt store, or null if the node keeps no receipts.</summary>
    public SiteReceipts? Receipts(NodeOptions options) => options.ReceiptsMax == 0 ? null
        : Open(options, () => new SiteReceipts(Path.Combine(options.State, "receipts"), options.ReceiptsMax));

    /// <summary>Returns, for each data set, the settings that its ledgers keep from when they were opened.</summary>
    private static IEnumerable<LedgerTerms> ListTerms(NodeOptions node) =>
        from set in node.DataSets.Prepend(new(DataSetRules.DefaultName, node.Federation.Data, node.Rules))
        let rules = set.Rules
        select new LedgerTerms(
            set.Name.ToLowerInvariant(), rules.CellMin, rules.ExampleBudget, rules.CountOffer,
            rules.Policy is { TotalEpsilonMax: { } most } policy ? (most, policy.TotalDelta) : null,
            ProtectedUnit.FindPerson(set.Data), ExampleLedger.NameSource(set.Data));

    private T Open<T>(NodeOptions options, Func<T> open)
        where T : class
    {
        lock (_opened)
        {
            try
            {
                (Type, string, int) key = (typeof(T), options.State, options.LedgerVersion);
                _opened.Remove((typeof(T), options.State, options.LedgerVersion - 1));
                return (T)(_opened.GetValueOrDefault(key) ?? (_opened[key] = open()));
            }
            catch (MalformedInputException error)
            {
                // A damaged ledger is the site's fault, and must not be reported as a misfit of the run.
                error.Data[typeof(SiteLedgers)] = true;
                throw;
            }
        }
    }

    private static DateOnly Today() => DateOnly.FromDateTime(TimeProvider.System.GetUtcNow().UtcDateTime);

    private sealed record LedgerTerms(
        string Name, int CellMin, ExampleBudget? Budget, double? CountOffer, (double Epsilon, double Delta)? SiteBudget,
        ProtectedUnit Person, string? Source);
}
