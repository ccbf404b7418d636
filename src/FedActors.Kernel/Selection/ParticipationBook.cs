namespace FedActors.Core.Selection;

/// <summary>
/// Who took part in a run, and what was learnt of each centre by it. It follows from the chain of committed records and from nothing else, so
/// that an aggregator that takes over chooses as the one before would have.
/// </summary>
public sealed class ParticipationBook
{
    // So many records at a time, so that a long journal is never in memory as a whole.
    private const int ReadAtOnce = 256;

    private readonly Dictionary<int, Participation> _centres = [];
    private readonly List<double> _utilities = [];
    private Epoch _epoch;

    /// <summary>The centres that were ever asked or counted, in no order.</summary>
    public IReadOnlyDictionary<int, Participation> Centres => _centres;

    /// <summary>
    /// What each round brought, in order: the sum of examples times loss over its updates; 0 where no losses are kept.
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

    /// <summary>The last round that has an update of that centre in it, 0 for none; looked for from the journal's end.</summary>
    public static RoundNumber LastCountedOf(IRoundJournal journal, string runId, ClientId client)
    {
        // Mostly it is in the last few; further back more are read at once.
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

    /// <summary>Enters what was committed since the last look.</summary>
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
        // Work for a second attempt, or for a round that another aggregator began, may have been done before it was asked for.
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

/// <summary>What the committed rounds of a run tell of one centre; all zero before the first that asked it.</summary>
public readonly record struct Participation
{
    public int Asked { get; init; }

    /// <summary>How many of its updates were counted, late ones included.</summary>
    public int Counted { get; init; }

    /// <summary>How often it was still at work when the round closed.</summary>
    public int Late { get; init; }

    /// <summary>How often it was lost, left or declined.</summary>
    public int Vanished { get; init; }

    /// <summary>How many of its updates failed admission.</summary>
    public int Refused { get; init; }

    public RoundNumber LastAsked { get; init; }

    /// <summary>The last round for which an update of it was made that has been counted.</summary>
    public RoundNumber LastCounted { get; init; }

    /// <summary>The examples behind its last update.</summary>
    public long Examples { get; init; }

    /// <summary>The last loss it told, where records keep it; null where it told none.</summary>
    public double? Loss { get; init; }

    /// <summary>How long it took last time, in seconds, where records keep it; where it was late, at least that long. Null where not known.</summary>
    public double? Seconds { get; init; }
}

/// <summary>The last loss of each centre; a centre that tells none counts as the middle one of those that do, so that silence gains and costs nothing.</summary>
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
