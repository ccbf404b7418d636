using FedActors.Bench.Cluster;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Lifecycle;
using FedActors.Core.Rounds;
using FedActors.Storage;
using FedActors.Storage.Opening;

namespace FedActors.Bench.Service;

/// <summary>Fills a store with copies of a real finished run. Each copy has its own record, rounds and models.</summary>
internal static class FilledStore
{
    private const string Original = "stored-0";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public static void Create(BenchCluster cluster, IReadOnlyList<string> kits, SeedPlan plan, int runs)
    {
        using (SeedProcess seed = SeedProcess.Start("seed-1", cluster.Configure(plan with { Rounds = 2, Settings = [$"name = {Original}"] })))
        {
            var fleet = new LoadFleet(new LoadPlan { Kits = kits, Seeds = [seed.Address] });
            Array.ForEach([.. fleet.Nodes], node => node.Start());
            seed.Await("run-ended", Patience);
            fleet.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }

        using FederationStore store = StoreFactory.Open(StoreAddress.Parse(plan.Store));
        var holder = new SeedIncarnation("seed-1", Guid.NewGuid());
        Epoch epoch = store.Lease.Claim(new LeaseClaim(holder, "https://localhost", TimeSpan.FromHours(1))).Epoch;
        IRoundJournal journal = store.OpenJournal(holder);
        (RegisteredRun run, IReadOnlyList<RoundRecord> rounds) = (store.Runs.Find(Original)!, journal.Read(Original));
        RunRecord record = store.Records.Find(Original)!;
        byte[] model = File.ReadAllBytes(store.Blobs.Find(rounds[^1].NextModel)!);
        RunRecord[] records = [.. Enumerable.Range(0, runs).Select(number => record with { Name = $"stored-{number}" })];
        Parallel.For(1, runs, new ParallelOptions { MaxDegreeOfParallelism = 4 }, number =>
        {
            string name = records[number].Name;
            Require(store.Records.TryAdd(
                run with { RunId = name, Settings = run.Settings.Replace(Original, name) }, records[number]));
            RoundRecord? last = null;
            foreach (RoundRecord round in rounds)
            {
                byte[] next =
                    [.. model[..^sizeof(float)], .. BitConverter.GetBytes((float)((number * rounds.Count) + round.Round.Value))];
                last = round with
                {
                    RunId = name,
                    Epoch = epoch,
                    Model = last?.NextModel ?? round.Model,
                    NextModel = Sha256Digest.Of(next),
                    Previous = last?.Hash ?? default,
                };
                store.Blobs.Put(last.NextModel, stream => stream.Write(next));
                Require(journal.Append(last) == CommitOutcome.Committed);
            }
        });
        Require(records.Chunk(100).All(some => store.Archive(some, holder, epoch, rounds.Count)));

        // A leader does this after every run.
        store.EarlierRuns.MoveMark();
        store.Lease.Release(holder, epoch);
    }

    private static void Require(bool isWritten)
    {
        if (!isWritten)
        {
            throw new InvalidOperationException("The store has refused a copy of the run.");
        }
    }
}
