using Contracts;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Rounds;
using FedActors.Storage.Sql;

namespace FedActors.Storage.Tests;

/// <summary>Contract tests for how a store marks concurrent runs, as seen by two seed nodes.</summary>
public abstract class ConcurrentRunsContract
{
    private static readonly RunEnd Failed = new(RunEndReason.Failed, 4, Records.Digest("model"), "nobody came");

    private protected abstract FederationStore StoreOfA { get; }

    private protected abstract FederationStore StoreOfB { get; }

    [Fact]
    public void The_next_leader_finds_the_runs_that_have_not_ended_in_their_order()
    {
        Assert.Empty(StoreOfB.ConcurrentRuns.Active());
        StoreOfA.Runs.Open(Run("queued"));
        foreach (string name in (string[])["z", "a \"b\"\n%", "m"])
        {
            Assert.Equal(StartOutcome.Started, StoreOfA.ConcurrentRuns.Start(Run(name), activeMax: 3));
        }

        Assert.True(StoreOfA.ConcurrentRuns.End("m", Failed, SomeSeeds.A, Lead(SomeSeeds.A)));

        Assert.Equal(["z", "a \"b\"\n%"], StoreOfB.ConcurrentRuns.Active());
        Assert.Equal(["a \"b\"\n%", "m", "z"], StoreOfB.ConcurrentRuns.All().Order(StringComparer.Ordinal));
        Assert.Equal([Failed, null, null], ((string[])["m", "z", "queued"]).Select(StoreOfB.ConcurrentRuns.EndOf));
    }

    [Fact]
    public void A_refused_run_leaves_nothing_behind()
    {
        StoreOfA.Runs.Open(Run("queued"));
        StoreOfA.ConcurrentRuns.Start(Run("first"), activeMax: 1);

        Assert.Equal(StartOutcome.NameTaken, StoreOfB.ConcurrentRuns.Start(Run("queued"), activeMax: 2));
        Assert.Equal(StartOutcome.TooMany, StoreOfB.ConcurrentRuns.Start(Run("second"), activeMax: 1));
        Assert.False(StoreOfB.Runs.TryAdd(Run("first")));

        Assert.Equal(["queued", "first"], StoreOfA.Runs.All().Select(run => run.RunId));
        Assert.Equal(["first"], StoreOfA.ConcurrentRuns.All());
    }

    [Fact]
    public async Task Starts_at_the_same_moment_do_not_exceed_the_limit()
    {
        StartOutcome[] outcomes = await Task.WhenAll(Enumerable.Range(0, 12).Select(number => Task.Factory.StartNew(
            () => (number % 2 == 0 ? StoreOfA : StoreOfB).ConcurrentRuns.Start(Run($"run-{number}"), activeMax: 3),
            TestContext.Current.CancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

        Assert.Equal(3, outcomes.Count(outcome => outcome == StartOutcome.Started));
        Assert.Equal(StoreOfA.Runs.All().Select(run => run.RunId), StoreOfA.ConcurrentRuns.Active());
    }

    [Fact]
    public void A_seed_that_no_longer_leads_ends_no_run()
    {
        StoreOfA.ConcurrentRuns.Start(Run("first"), activeMax: 1);
        Epoch stale = Lead(SomeSeeds.A);
        Lead(SomeSeeds.B);

        Assert.False(StoreOfA.ConcurrentRuns.End("first", Failed, SomeSeeds.A, stale));
        Assert.Equal(["first"], StoreOfB.ConcurrentRuns.Active());
    }

    private static RegisteredRun Run(string name) => new(name, Records.Digest("configuration"), "{}", default, RunWish.Run, default);

    private Epoch Lead(SeedIncarnation seed) => new PatientLease((seed == SomeSeeds.A ? StoreOfA : StoreOfB).Lease)
        .Claim(SomeSeeds.Claim(seed, over: StoreOfA.Lease.Look().Epoch)).Epoch;
}
