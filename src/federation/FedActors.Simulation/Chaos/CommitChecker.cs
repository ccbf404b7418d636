namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks the commit invariants: each epoch has one committer; epochs never decrease; no round is added after a newer lease was
/// acquired; an acknowledged round is never lost or changed; the records form one chain without gaps; and no site receives a
/// report that contradicts the chain.
/// </summary>
internal sealed class CommitChecker : WorldChecker
{
    private readonly Dictionary<long, int> _committerOfEpoch = [];
    private readonly SortedDictionary<int, Sha256Digest> _acknowledged = [];
    private readonly Dictionary<Sha256Digest, long> _leaseWhenFirstAsked = [];
    private long _lastEpoch;
    private int _newestAcknowledged;

    public CommitChecker(SimulatedRun run, Action<Violation> report)
        : base(run, report)
    {
        run.Journal.Answered += (process, record, hash, outcome) =>
        {
            _leaseWhenFirstAsked.TryAdd(hash, Cluster.Store.Lease.Epoch.Value);
            if (outcome == CommitOutcome.Committed)
            {
                OnCommitted(process, record, hash);
            }

            Require(
                "fenced-changes-nothing", outcome != CommitOutcome.Fenced || !run.Journal.Holds(record),
                $"round {record.Round} of epoch {record.Epoch} was refused but is in the journal");
        };
        run.Observed += (process, _, happened) =>
        {
            if (happened is RunEvent.RoundCommitted { Record: var record })
            {
                Require(
                    "reported-means-committed", run.Journal.Holds(record),
                    $"aggregator {process.Number} reported round {record.Round} as committed with hash {record.Hash.Short}, but "
                    + $"that record is not in the journal");
            }
        };
    }

    public override void Finish()
    {
        // Skip this check for on-demand sites, which exist only for one task and keep no state.
        for (int centre = 0; centre < Run.Task.Centres && !Cluster.Options.OnDemand; centre++)
        {
            string? flaw = Run.DiskOf(new ClientId(centre)).Seen.Find(Options.RunId)?.Flaw;
            Require("one-story", flaw is null, $"site {centre} saw conflicting histories: {flaw}");
        }

        IReadOnlyList<RoundRecord> disk = Run.Journal.ReadDisk();
        Sha256Digest previous = default;
        long epoch = 0;
        for (int i = 0; i < disk.Count; i++)
        {
            RoundRecord record = disk[i];
            Require(
                "one-chain", record.Round.Value == i + 1 && record.Previous == previous && record.Epoch.Value >= epoch,
                $"record {i + 1} on disk is round {record.Round} of epoch {record.Epoch} and refers to predecessor "
                + $"{record.Previous.Short}; the previous record has epoch {epoch} and hash {previous.Short}");
            (previous, epoch) = (record.Hash, record.Epoch.Value);
        }

        foreach ((int round, Sha256Digest hash) in _acknowledged)
        {
            Require(
                "acknowledged-round-kept", round <= disk.Count && disk[round - 1].Hash == hash,
                $"round {round} was acknowledged with hash {hash.Short}; on disk: "
                + $"{(round > disk.Count ? "nothing" : disk[round - 1].Hash.Short)}");
        }
    }

    private void OnCommitted(int process, RoundRecord record, Sha256Digest hash)
    {
        // An append that was first attempted before the newer lease was acquired may still be confirmed as durable. A later
        // append must be fenced.
        Require(
            "stale-leader-fenced", _leaseWhenFirstAsked[hash] <= record.Epoch.Value,
            $"round {record.Round} of epoch {record.Epoch} was committed although the lease was already at epoch "
            + $"{_leaseWhenFirstAsked[hash]}");
        int other = _committerOfEpoch.GetValueOrDefault(record.Epoch.Value, process);
        Require("one-committer-per-epoch", other == process, $"epoch {record.Epoch}: processes {other} and {process} both committed");
        _committerOfEpoch[record.Epoch.Value] = process;
        if (!_acknowledged.TryAdd(record.Round.Value, hash))
        {
            Sha256Digest before = _acknowledged[record.Round.Value];
            Require("acknowledged-round-unchanged", before == hash, $"round {record.Round} was acknowledged twice with "
                + $"different hashes: {before.Short} and {hash.Short}");
            return;
        }

        // A stale leader may still learn that its last record was durable, but it must not add a new one.
        Require(
            "epochs-rise", record.Round.Value <= _newestAcknowledged || record.Epoch.Value >= _lastEpoch,
            $"round {record.Round} was committed in epoch {record.Epoch} after a commit in the later epoch {_lastEpoch}");
        _lastEpoch = Math.Max(_lastEpoch, record.Epoch.Value);
        _newestAcknowledged = Math.Max(_newestAcknowledged, record.Round.Value);
    }
}
