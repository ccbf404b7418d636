using Contracts;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Queries;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;

namespace FedActors.Storage.Tests;

/// <summary>Stores a computation as a leader would. Every query and state has a different length.</summary>
internal static class ComputedRun
{
    public const string Name = "computed";

    /// <param name="change">Changes a record before it is committed.</param>
    /// <returns>The last record, which names the result.</returns>
    public static RoundRecord Commit(FederationStore store, int rounds, Func<RoundRecord, RoundRecord>? change = null)
    {
        Epoch epoch = new PatientLease(store.Lease).Claim(SomeSeeds.Claim(SomeSeeds.A, over: store.Lease.Look().Epoch)).Epoch;
        store.Runs.Open(new RegisteredRun(Name, Records.Digest("configuration"), "{}", ModelFile.Digest(QueryOf(0)), RunWish.Run, default));
        IModelStore queries = store.OpenModels(Name, null, SomeSeeds.A, epoch, keptMax: 2);
        IModelStore states = store.OpenServerVectors(Name, null, SomeSeeds.A, epoch);
        queries.Put(QueryOf(0));
        RoundRecord? last = null;
        for (int round = 1; round <= rounds; round++)
        {
            RoundRecord made = Records.Make(round, epoch, last, run: Name);
            made = made with
            {
                Strategy = QueryBlob.RecordKind,
                Accepted = [.. made.Cohort.Select((site, slot) =>
                    new AcceptedUpdate(new TaskKey(new RoundNumber(round), 1, slot), site, new Incarnation(1), 1, 1, default))],
                Model = ModelFile.Digest(QueryOf(round - 1)),
                NextModel = queries.Put(QueryOf(round)),
                ServerVectors = round < rounds ? states.Put(QueryOf(100 + round)) : null,
            };
            last = change?.Invoke(made) ?? made;
            Assert.Equal(CommitOutcome.Committed, store.OpenJournal(SomeSeeds.A).Append(last));
            queries.Keep(last.NextModel);
        }

        return last!;
    }

    public static ModelVector QueryOf(int round) => QueryBlob.Pack(new byte[5 * round]);
}
