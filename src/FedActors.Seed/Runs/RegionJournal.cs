namespace FedActors.Seed.Runs;

/// <summary>
/// The journal of a region's run. The first record determines which of the parent's models the run starts from.
/// </summary>
/// <param name="journal">The underlying journal.</param>
/// <param name="closed">Stores a round's record while the round's sum is being sent to the parent.</param>
/// <param name="begin">Receives the starting model before the first record is stored. It may be called more than once.</param>
internal sealed class RegionJournal(IRoundJournal journal, IClosedRounds closed, Action<Sha256Digest> begin) : IRoundJournal, IClosedRounds
{
    public CommitOutcome Append(RoundRecord record) => journal.Append(Begun(record));

    public CommitOutcome Keep(RoundRecord record) => closed.Keep(Begun(record));

    public RoundRecord? Find(string runId) => closed.Find(runId);

    public bool IsLedIn(string runId, Epoch epoch) => journal.IsLedIn(runId, epoch);

    public RoundRecord? Last(string runId) => journal.Last(runId);

    public IReadOnlyList<RoundRecord> Read(string runId, int from = 1, int countMax = int.MaxValue) => journal.Read(runId, from, countMax);

    private RoundRecord Begun(RoundRecord record)
    {
        if (record.Round.Value == 1)
        {
            begin(record.Model);
        }

        return record;
    }
}
