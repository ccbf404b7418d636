namespace FedActors.Simulation.Store;

/// <summary>The simulated privacy ledger. Its entries are durable, and its writes are fenced by the lease.</summary>
internal sealed class SimulatedLedger(SimulatedLease lease)
{
    private readonly DrawChain _chain = new();

    public bool Covers(RoundRecord record) => _chain.Covers(record);

    public IReadOnlyList<PrivacyDraw> Of(string population) => _chain.Of(population);

    public IPrivacyLedgerStore OpenedBy(SeedIncarnation holder) => new View(this, holder);

    private CommitOutcome Append(SeedIncarnation holder, PrivacyDraw draw)
    {
        if (_chain.Judge(draw, lease.IsFenceOf(holder, draw.Epoch)) is { } answer)
        {
            return answer;
        }

        _chain.Add(draw);
        return CommitOutcome.Committed;
    }

    private sealed class View(SimulatedLedger ledger, SeedIncarnation holder) : IPrivacyLedgerStore
    {
        public CommitOutcome Append(PrivacyDraw draw) => ledger.Append(holder, draw);

        public IReadOnlyList<PrivacyDraw> Read(string population) => ledger.Of(population);
    }
}
