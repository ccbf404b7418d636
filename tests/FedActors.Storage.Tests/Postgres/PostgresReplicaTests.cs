using Contracts;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Rounds;
using FedActors.Storage.Failures;
using FedActors.Storage.Opening;
using Shared;

namespace FedActors.Storage.Tests.Postgres;

/// <summary>Tests a store on a primary whose synchronous replica is cut off, comes back or is promoted.</summary>
public sealed class PostgresReplicaTests : IAsyncDisposable
{
    private readonly PostgresPair _pair = new();
    private readonly FederationStore _leader, _standby;
    private readonly IRoundJournal _journal;
    private readonly Epoch _epoch;
    private readonly RoundRecord _first;

    public PostgresReplicaTests()
    {
        (_leader, _standby) = (Open(), Open());
        _epoch = new PatientLease(_leader.Lease).Claim(Claim).Epoch;
        (_journal, _first) = (_leader.OpenJournal(SomeSeeds.A), Records.Make(1, _epoch, null));
    }

    public enum WaitEnd
    {
        Cancelled,
        Terminated,
        PrimaryRestarts,
    }

    private static LeaseClaim Claim => SomeSeeds.Claim(SomeSeeds.A) with { TimeToLive = TimeSpan.FromMinutes(10) };

    public async ValueTask DisposeAsync()
    {
        _leader.Dispose();
        _standby.Dispose();
        await _pair.DisposeAsync();
    }

    [Theory]
    [InlineData(WaitEnd.Cancelled)]
    [InlineData(WaitEnd.Terminated)]
    [InlineData(WaitEnd.PrimaryRestarts)]
    public async Task A_round_that_is_visible_without_the_replica_counts_for_nobody_until_the_replica_is_back(WaitEnd end)
    {
        _pair.CutReplica();
        Task<CommitOutcome> commit = OnThread(() => _journal.Append(_first));
        EndWait(end);

        Assert.Equal(CommitOutcome.Unknown, await CutShort(commit));
        Assert.Equal(1L, _pair.Primary.Administer("select count(*) from paired.rounds"));
        Task<CommitOutcome> repeated = OnThread(() => _journal.Append(_first));
        await RequireUnconfirmed(
            () => _journal.Last(Records.Run), () => _standby.LastEntry(Records.Run), () => _standby.Lease.Look(), Open);
        Assert.Equal(CommitOutcome.Unknown, await CutShort(repeated));

        _pair.ReconnectReplica();
        Assert.Equal(CommitOutcome.Committed, _journal.Append(_first));
        Assert.Equal(_first.Hash, _standby.LastEntry(Records.Run)!.Hash);
    }

    [Fact]
    public async Task A_charge_without_the_replica_is_unknown_and_the_claim_that_it_blocks_names_replication()
    {
        IPrivacyLedgerStore ledger = _leader.OpenLedger(SomeSeeds.A);
        _pair.CutReplica();
        Task<CommitOutcome> charge = OnThread(() => ledger.Append(Records.Draw(1, 1, _epoch)));
        _pair.AwaitWaitingCommit();

        await RequireUnconfirmed(() => _leader.Lease.Claim(Claim));

        Assert.Equal(CommitOutcome.Unknown, await CutShort(charge));
        Task<CommitOutcome> repeated = OnThread(() => ledger.Append(Records.Draw(1, 1, _epoch)));
        await RequireUnconfirmed(() => ledger.Read(Records.Population));
        Assert.Equal(CommitOutcome.Unknown, await CutShort(repeated));
    }

    [Fact]
    public async Task Nobody_leads_or_follows_in_an_epoch_that_the_replica_lacks()
    {
        _pair.CutReplica();

        await RequireUnconfirmed(() => _standby.Lease.Claim(SomeSeeds.Claim(SomeSeeds.B, over: _epoch)));

        Assert.Equal(_epoch.Value + 1, _pair.Primary.Administer("select epoch from paired.lease"));
        await RequireUnconfirmed(() => _leader.Lease.Claim(Claim), () => _standby.Lease.Claim(SomeSeeds.Claim(SomeSeeds.B)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_list_of_hosts_leads_to_the_promoted_replica(bool isPrimaryStopped)
    {
        Assert.Equal(CommitOutcome.Committed, _journal.Append(_first));
        _pair.CutReplica();
        if (isPrimaryStopped)
        {
            _pair.Primary.Stop();
            string refusal = Assert.Throws<StoreException>(_standby.Lease.Look).Message;
            Assert.Contains("No writes are accepted; host 2: Connection refused). Start the primary", refusal);
        }

        _pair.PromoteReplica();

        Assert.Equal(_epoch, (await OnThread(() => new PatientLease(_leader.Lease).Claim(Claim))).Epoch);
        Assert.Equal(CommitOutcome.Committed, _journal.Append(Records.Make(2, _epoch, _first)));
        Assert.Equal(2L, _pair.Replica.Administer("select count(*) from paired.rounds"));
    }

    [Fact]
    public void Only_a_reader_without_the_lease_pays_for_a_confirmation()
    {
        const string Transactions = "select pg_snapshot_xmax(pg_current_snapshot())::text::bigint";
        _pair.Primary.Administer("alter system set autovacuum = off");
        _pair.Primary.Administer("select pg_reload_conf()");
        long before = (long)_pair.Primary.Administer(Transactions)!;

        _journal.Append(_first);
        _journal.Last(Records.Run);
        _leader.Records.Active();
        Assert.Equal(before + 1, _pair.Primary.Administer(Transactions));

        _standby.Records.Active();
        Assert.Equal(before + 2, _pair.Primary.Administer(Transactions));
    }

    private static async Task RequireUnconfirmed(params Func<object?>[] operations)
    {
        StoreException[] errors =
            await Task.WhenAll(operations.Select(run => OnThread(() => Assert.Throws<StoreException>(run))));
        Assert.All(errors, error => Assert.True(error.IsUnconfirmed, error.Message));
        Assert.All(errors, error => Assert.Contains("Replication has stalled", error.Message));
    }

    private static Task<TResult> OnThread<TResult>(Func<TResult> work) => Task.Factory.StartNew(
        work, TestContext.Current.CancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private FederationStore Open() => StoreFactory.Open(StoreAddress.Parse(_pair.Address));

    /// <summary>Cancels a commit's waits, as the driver would after half a minute.</summary>
    private async Task<CommitOutcome> CutShort(Task<CommitOutcome> commit)
    {
        while (await Task.WhenAny(commit, Task.Delay(20, TestContext.Current.CancellationToken)) != commit)
        {
            _pair.CancelWaitingCommits();
        }

        return await commit;
    }

    private void EndWait(WaitEnd end)
    {
        _pair.AwaitWaitingCommit();
        switch (end)
        {
            case WaitEnd.Cancelled: _pair.CancelWaitingCommits(); break;
            case WaitEnd.Terminated: _pair.TerminateWaitingCommits(); break;
            case WaitEnd.PrimaryRestarts: _pair.Primary.Restart(); break;
        }
    }
}
