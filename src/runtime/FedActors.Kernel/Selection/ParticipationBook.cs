namespace FedActors.Core.Selection;

/// <summary>
/// The participation history of a run's sites. It is derived only from the committed records, so a new leader selects the same
/// cohorts as its predecessor would have.
/// </summary>
internal sealed class ParticipationBook
{
    // The number of records read per batch, so that a long journal is never entirely in memory.
    private const int ReadAtOnce = 256;

    private readonly Dictionary<int, Participation> _centres = [];
    private readonly List<double> _utilities = [];
    private Epoch _epoch;

    /// <summary>The history of every site that has ever been selected or had an update counted, in no particular order.</summary>
    public IReadOnlyDictionary<int, Participation> Centres => _centres;

    /// <summary>
    /// The utility of each round, in round order. The utility is the sum of (example count * loss) over the round's updates, or
    /// 0 if losses are not recorded.
    /// </summary>
    public IReadOnlyList<double> Utilities => _utilities;

    public RoundNumber Last { get; private set; }

    public Participation Of(int client) => _centres.GetValueOrDefault(client);

    public static ParticipationBook Of(IRoundJournal journal, string runId)
    {
        var book = new ParticipationBook();
        book.CatchUp(journal, runId);
        return book;
    }

    /// <summary>
    /// Returns the last round that includes an update from the given site, or 0 if there is none. Searches the journal
    /// backwards.
    /// </summary>
    public static RoundNumber LastCountedOf(IRoundJournal journal, string runId, ClientId client)
    {
        // The round is usually among the last few, so the batch size starts small and grows.
        int count = 4;
        for (int last = journal.Last(runId)?.Round.Value ?? 0; last > 0; last -= count, count = Math.Min(count * 4, ReadAtOnce))
        {
            int first = Math.Max(1, last - count + 1);
            if (journal.Read(runId, first, last - first + 1).LastOrDefault(record => record.Accepted.Any(update => update.Client == client)) is { } found)
            {
                return found.Round;
            }
        }

        return RoundNumber.Initial;
    }

    /// <summary>Adds the records that were committed since the last call.</summary>
    public void CatchUp(IRoundJournal journal, string runId)
    {
        IReadOnlyList<RoundRecord> records;
        do
        {
            records = journal.Read(runId, Last.Value + 1, ReadAtOnce);
            foreach (RoundRecord record in records)
            {
                Enter(record);
            }
        }
        while (records.Count == ReadAtOnce);
    }

    public void Enter(RoundRecord record)
    {
        // Durations are unreliable in a retry and in a round that another aggregator started, because the work may have been
        // done before the task was sent.
        bool isTimed = record.Attempt == 1 && (record.Epoch == _epoch || _utilities.Count == 0);
        _epoch = record.Epoch;
        Last = record.Round;
        foreach (ClientId client in record.Cohort)
        {
            ref Participation centre = ref Entry(client);
            centre = centre with { Asked = centre.Asked + 1, LastAsked = record.Round };
        }

        double utility = 0;
        foreach (AcceptedUpdate update in record.Accepted)
        {
            ref Participation centre = ref Entry(update.Client);
            centre = centre with
            {
                Counted = centre.Counted + 1,
                LastCounted = new RoundNumber(Math.Max(centre.LastCounted.Value, update.Key.Round.Value)),
                Examples = update.Examples,
                Loss = update.Loss ?? centre.Loss,
                Seconds = (isTimed ? update.Took?.TotalSeconds : null) ?? centre.Seconds,
            };
            utility += update.Examples * (update.Loss ?? 0);
        }

        _utilities.Add(utility);
        EnterMissing(record);
    }

    private void EnterMissing(RoundRecord record)
    {
        double elapsed = (record.ClosedAt - record.StartedAt).TotalSeconds;
        foreach (int slot in record.Stragglers)
        {
            ref Participation centre = ref Entry(record.Cohort[slot]);
            centre = centre with { Late = centre.Late + 1, Seconds = Math.Max(centre.Seconds ?? 0, elapsed) };
        }

        foreach (int slot in record.Dropouts)
        {
            ref Participation centre = ref Entry(record.Cohort[slot]);
            centre = centre with { Vanished = centre.Vanished + 1 };
        }

        foreach (int slot in record.Refused)
        {
            ref Participation centre = ref Entry(record.Cohort[slot]);
            centre = centre with { Refused = centre.Refused + 1 };
        }
    }

    private ref Participation Entry(ClientId client) => ref CollectionsMarshal.GetValueRefOrAddDefault(_centres, client.Value, out _);
}

/// <summary>One site's history in the committed rounds of a run. All values are zero until the site is first selected.</summary>
internal readonly record struct Participation
{
    public int Asked { get; init; }

    /// <summary>The number of the site's updates that were counted, including late ones.</summary>
    public int Counted { get; init; }

    /// <summary>The number of rounds that closed while the site was still working.</summary>
    public int Late { get; init; }

    /// <summary>The number of rounds in which the site was lost, left the run or declined its task.</summary>
    public int Vanished { get; init; }

    /// <summary>The number of the site's updates that failed validation.</summary>
    public int Refused { get; init; }

    public RoundNumber LastAsked { get; init; }

    /// <summary>The latest round for which the site produced an update that was counted.</summary>
    public RoundNumber LastCounted { get; init; }

    /// <summary>The number of examples that the site's last update was trained on.</summary>
    public long Examples { get; init; }

    /// <summary>The site's last reported loss; null if the site reported no loss or records do not include losses.</summary>
    public double? Loss { get; init; }

    /// <summary>
    /// The duration of the site's last task in seconds, or a lower bound if the task was late. Null if unknown.
    /// </summary>
    public double? Seconds { get; init; }
}

/// <summary>
/// The last reported loss of each site. A site that reports no loss is assigned the median, so withholding the loss is neither
/// rewarded nor penalised.
/// </summary>
internal sealed class ReportedLosses
{
    private readonly ParticipationBook _known;
    private readonly double _middle;

    public ReportedLosses(ParticipationBook known)
    {
        _known = known;
        double[] told = [.. known.Centres.Values.Select(centre => centre.Loss).OfType<double>().Order()];
        _middle = told.Length == 0 ? 0 : told[told.Length / 2];
    }

    public double Of(int client) => _known.Of(client).Loss ?? _middle;
}
