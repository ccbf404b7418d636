namespace FedActors.Storage.Audit;

/// <summary>Verifies the rounds of one run in order. Each round is checked on its own and against the preceding rounds.</summary>
internal sealed class RunAudit(string runId, RegisteredRun? registered, IReadOnlyDictionary<long, LeaseTerm> terms, AuditNotes notes)
{
    // The number of earlier rounds to remember. No setting allows an update to be counted if it is more than this many rounds
    // late.
    private const int RoundsInMind = 1000;

    private readonly Queue<HashSet<(RoundNumber Round, ClientId Client)>> _counted = new();
    private RoundNumber _expected = new(1);
    private Sha256Digest _previous;
    private Sha256Digest? _model = registered?.InitialModel;
    private Sha256Digest? _configuration = registered?.Configuration;
    private JournalEntry? _before;
    private IReadOnlyList<ClientId>? _cohort;
    private bool _hasResult;

    /// <summary>Checks the next journal entry.</summary>
    /// <returns>The record, or null if its bytes cannot be parsed.</returns>
    public RoundRecord? Check(JournalEntry entry)
    {
        RoundRecord? record = Read(entry);
        CheckPlace(entry);
        if (record is not null)
        {
            CheckColumns(entry, record);
            CheckSequence(record);
            CheckUpdates(record);
            CheckAnswers(record);
        }

        (_expected, _previous, _before) = (entry.Round.Next, entry.Hash, entry);
        _model = record?.NextModel;
        return record;
    }

    private RoundRecord? Read(JournalEntry entry)
    {
        (RoundRecord? record, Sha256Digest found, MalformedInputException? damage) = entry.Read($"round {entry.Round}");
        notes.Require(found == entry.Hash, runId, entry.Round, $"the record was changed after it was committed: its hash is "
            + $"{found.Short}, but {entry.Hash.Short} was committed.");
        if (record is null)
        {
            notes.Damage(runId, entry.Round, damage!.Message);
            return null;
        }

        notes.Require(
            RoundRecordJson.Write(record).AsSpan().SequenceEqual(entry.Json.Span), runId, entry.Round,
            "the record is not in canonical form, so it was written or edited outside FedActors.");
        return record;
    }

    private void CheckPlace(JournalEntry entry)
    {
        notes.Require(entry.Round == _expected, runId, entry.Round, $"expected round {_expected} at this position; rounds are "
            + "missing.");
        notes.Require(
            entry.Round != _expected || entry.Previous == _previous, runId, entry.Round,
            $"the chain is broken: the record names {entry.Previous.Short} as the previous record's hash, but the actual hash "
            + $"is {_previous.Short}.");
        if (_before is { } before)
        {
            notes.Require(entry.Epoch.CompareTo(before.Epoch) >= 0, runId, entry.Round, $"the round's epoch {entry.Epoch} is "
                + $"smaller than the previous round's epoch {before.Epoch}.");
            if (entry.CommittedAt < before.CommittedAt)
            {
                notes.Note(runId, entry.Round, "the round's commit time is earlier than the previous round's: the store's "
                    + "clock was set back.");
            }
        }

        notes.Require(
            terms.TryGetValue(entry.Epoch.Value, out LeaseTerm? term) && term.Holder == entry.Holder, runId, entry.Round,
            $"the round was committed by {entry.Holder} at epoch {entry.Epoch}, but that epoch's lease was held by "
            + $"{(term is null ? "nobody" : term.Holder)}.");
    }

    private void CheckColumns(JournalEntry entry, RoundRecord record) => notes.Require(
        record.RunId == runId && record.Round == entry.Round && record.Epoch == entry.Epoch && record.Previous == entry.Previous, runId, entry.Round,
        $"the record specifies run {record.RunId}, round {record.Round}, epoch {record.Epoch} and previous hash "
        + $"{record.Previous.Short}, which does not match its row in the journal.");

    private void CheckSequence(RoundRecord record)
    {
        _configuration ??= record.Configuration;
        notes.Require(record.Configuration == _configuration, runId, record.Round, $"the round's configuration digest is "
            + $"{record.Configuration.Short}, but the run began with {_configuration?.Short}.");
        notes.Require(_model is null || record.Model == _model, runId, record.Round, "the round starts from model "
            + $"{record.Model.Short}, but the previous round produced {_model?.Short}.");
        notes.Require(!record.IsGrowth || record.Accepted.Count == 0, runId, record.Round,
            "the round grows the model, but also counts updates.");
        if (record.ClosedAt < record.StartedAt)
        {
            notes.Warning(runId, record.Round, "the round's end time is earlier than its start time.");
        }
    }

    /// <summary>
    /// Checks that every query was answered by its whole cohort, and that only a round without a sum changes the cohort.
    /// </summary>
    private void CheckAnswers(RoundRecord record)
    {
        if (record.Strategy != QueryBlob.RecordKind)
        {
            return;
        }

        _cohort = record.IsRegrouping ? [.. record.Attendance!.Cohort.Select(seat => seat.Client)] : _cohort ?? record.Cohort;
        notes.Require(
            record.IsRegrouping || record.Accepted.Select(answer => answer.Client).Order().SequenceEqual(_cohort.Order()),
            runId, record.Round,
            $"the round's sum does not cover exactly the run's {_cohort.Count} sites, each of which must answer every query.");
        notes.Require(!_hasResult, runId, record.Round, "this round was committed after the run had already produced its "
            + "result.");
        _hasResult = QueryBlob.IsResult(record);
    }

    private void CheckUpdates(RoundRecord record)
    {
        var found = new HashSet<(RoundNumber Round, ClientId Client)>();
        foreach (AcceptedUpdate update in record.Accepted)
        {
            bool isOwn = update.Key.Round == record.Round;
            (RoundNumber Round, ClientId Client) work = (update.TrainedFor, update.Client);
            notes.Require(
                found.Add(work) && (work.Round == record.Round || !_counted.Any(counted => counted.Contains(work))), runId, record.Round,
                $"the update from {update.Client} for round {work.Round} is counted twice.");
            notes.Require(
                !isOwn || ((uint)update.Key.Slot < (uint)record.Cohort.Count && record.Cohort[update.Key.Slot] == update.Client), runId, record.Round,
                $"the update from {update.Client} is counted in slot {update.Key.Slot}, which was not assigned to that site.");
        }

        _counted.Enqueue(found);
        if (_counted.Count > RoundsInMind)
        {
            _counted.Dequeue();
        }
    }
}
