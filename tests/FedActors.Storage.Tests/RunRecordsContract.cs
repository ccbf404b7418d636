using Contracts;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Lifecycle;
using FedActors.Core.Rounds;
using FedActors.Storage.Sql;

namespace FedActors.Storage.Tests;

/// <summary>Contract tests for the runs' life-cycle records, as seen by two seed nodes.</summary>
public abstract class RunRecordsContract
{
    private static readonly LifecycleState.Ended Failed = LifecycleState.Ended.Of(RunEndReason.Failed, "nobody came");

    private protected abstract FederationStore StoreOfA { get; }

    private protected abstract FederationStore StoreOfB { get; }

    [Fact]
    public void The_next_leader_finds_the_active_runs_in_their_order_with_their_commands()
    {
        RunRecord[] added = [.. ((string[])["z", "a \"b\"\n%", "m"]).Select(name => Add(name))];
        StoreOfA.Runs.SetWish("z", RunWish.Pause);
        StoreOfA.Steering.Change("z", new Steering(2, null));
        Assert.True(StoreOfA.Archive([added[2] with { State = Failed }], SomeSeeds.A, Lead(SomeSeeds.A), keptMax: 2));

        Assert.Equal(
            [("z", RunWish.Pause, 2), ("a \"b\"\n%", RunWish.Run, null)],
            StoreOfB.Records.Active().Select(run => (run.Name, run.Wish, run.Quorum.MembersMin)));
        Assert.Equal(Failed, StoreOfB.Records.Find("m")!.State);
    }

    [Fact]
    public void Runs_are_listed_by_their_exact_project()
    {
        string[] projects = ["heart", "heart-2", "Zürich \"%"];
        Array.ForEach(projects, name => StoreOfA.Records.TryAdd(
            Run(name), new RunRecord(name, RunKind.Trees) { Project = name, Owner = "\"project\":\"heart\"" }));

        Assert.All(
            projects, name => Assert.Equal(name, Assert.Single(StoreOfB.Records.List(new() { Project = name })).Run.RunId));
    }

    [Fact]
    public void Each_line_of_the_audit_log_follows_the_last_although_two_seeds_write_at_once()
    {
        FederationStore[] stores = [StoreOfA, StoreOfB];
        Parallel.For(0, 210, line => stores[line % 2].AuditLog.Append(last => $"{last}x"));

        Assert.Equal(Enumerable.Range(1, 210), StoreOfB.AuditLog.Lines().Select(line => line.Length));
    }

    [Fact]
    public void A_refused_run_leaves_nothing_behind()
    {
        StoreOfA.Runs.Open(Run("old"));

        Assert.False(StoreOfB.Records.TryAdd(Run("old"), new RunRecord("old", RunKind.Trees)));

        Assert.Null(StoreOfA.Records.Find("old"));
        Assert.Equal("old", Assert.Single(StoreOfA.EarlierRuns.All()).RunId);
    }

    [Fact]
    public void A_seed_that_no_longer_leads_ends_no_run()
    {
        RunRecord ended = Add("first") with { State = Failed };
        Epoch stale = Lead(SomeSeeds.A);
        Lead(SomeSeeds.B);

        Assert.False(StoreOfA.Records.Save(ended, SomeSeeds.A, stale));
        Assert.False(StoreOfA.Archive([ended], SomeSeeds.A, stale, keptMax: 2));

        Assert.IsType<LifecycleState.Queued>(StoreOfB.Records.Find("first")!.State);
    }

    [Fact]
    public void Every_page_equals_the_same_selection_from_a_list_in_memory()
    {
        var random = new Random(41);
        T Any<T>(params T[] values) => values[random.Next(values.Length)];
        RunRecord[] all = [.. Enumerable.Range(0, 40).Select(number => new RunRecord($"{Any("a%", "a_", "ab", "Ab")}{number}", Any(RunKind.Trees, RunKind.Analysis))
        {
            Owner = Any("olga", "ben", null),
            Parent = Any(null, null, "main"),
            State =
                Any<LifecycleState>(Failed, new LifecycleState.Paused(), new LifecycleState.Waiting(WaitReason.Sites, ["east"])),
        })];
        Assert.All(all, record => Assert.True(StoreOfA.Records.TryAdd(Run(record.Name), record)));

        for (int trial = 0; trial < 100; trial++)
        {
            var filter = new RunFilter
            {
                State = Any(null, "active", "failed", "waiting"),
                Kind = Any(null, "trees"),
                Owner = Any(null, "olga"),
                Prefix = Any(null, "a%", "a"),
                Before = Any(null, Any(all).Name),
                Limit = Any<int?>(null, 3),
                HasSubRuns = Any(true, false),
            };
            IEnumerable<RunRecord> expected = all.TakeWhile(run => run.Name != filter.Before).Where(run =>
                (filter.HasSubRuns || run.Parent is null) && (filter.Kind is null || run.Kind == RunKind.Trees)
                && (filter.Owner ?? run.Owner) == run.Owner && run.Name.StartsWith(filter.Prefix ?? "", StringComparison.Ordinal)
                && (filter.State == "active"
                    ? run.End is null : filter.State is null || filter.State == RunFilter.WordFor(run.State)));

            Assert.Equal(
                expected.TakeLast(filter.Limit ?? all.Length).Select(run => (run.Name, run.State)),
                StoreOfB.Records.List(filter).Select(entry => (entry.Run.RunId, entry.Record!.State)));
        }
    }

    [Fact]
    public void A_blob_is_deleted_with_the_last_run_that_needs_it()
    {
        Sha256Digest shared = Sha256Digest.Of("model"u8);
        StoreOfA.Blobs.Put(shared, stream => stream.Write("model"u8));
        RunRecord[] runs = [.. ((string[])["a", "b", "queued"]).Select(name => Add(name, shared) with { State = Failed })];
        Epoch epoch = Lead(SomeSeeds.A);
        bool IsKeptAfter(params RunRecord[] archived)
        {
            Assert.True(StoreOfA.Archive(archived, SomeSeeds.A, epoch, keptMax: 2));
            StoreOfA.Sweep(SomeSeeds.A, epoch, keptMax: 2);
            return StoreOfB.HasBlob(shared);
        }

        Assert.True(IsKeptAfter(runs[0], runs[1]));
        Assert.Equal(["a", "b"], StoreOfB.Records.EndedBefore(new Instant(1), 10).Select(run => run.Name).Order());
        Assert.True(IsKeptAfter(runs[0] with { IsDeleted = true }, runs[1] with { IsDeleted = true }));
        Assert.True(IsKeptAfter(runs[2]));
        Assert.False(IsKeptAfter(runs[2] with { IsDeleted = true }));
    }

    [Fact]
    public void A_timeline_is_that_of_the_newest_leader_and_is_deleted_with_its_run()
    {
        StoreOfA.Timelines.Save("a", new Epoch(9), "first");
        StoreOfB.Timelines.Save("a", new Epoch(10), "second");
        StoreOfA.Timelines.Save("a", new Epoch(9), "stale");
        Assert.Equal("second", StoreOfA.Timelines.Find("a"));

        StoreOfA.Archive([Add("a") with { State = Failed, IsDeleted = true }], SomeSeeds.A, Lead(SomeSeeds.A), keptMax: 2);
        Assert.Null(StoreOfB.Timelines.Find("a"));
    }

    private RunRecord Add(string name, Sha256Digest model = default)
    {
        var record = new RunRecord(name, RunKind.Training);
        Assert.True(StoreOfA.Records.TryAdd(Run(name) with { InitialModel = model }, record));
        return record;
    }

    private static RegisteredRun Run(string name) =>
        new(name, Records.Digest("configuration"), "{}", default, RunWish.Run, default);

    private Epoch Lead(SeedIncarnation seed) => new PatientLease((seed == SomeSeeds.A ? StoreOfA : StoreOfB).Lease)
        .Claim(SomeSeeds.Claim(seed, over: StoreOfA.Lease.Look().Epoch)).Epoch;
}
