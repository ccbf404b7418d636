using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Policy;
using FedActors.Core.Protocol;
using FedActors.Core.Randomness;
using FedActors.Core.Receipts;
using FedActors.Core.Regions;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Tests.Rounds;
using FedActors.Core.Training;
using FedActors.Core.Vectors;
using FedActors.Security.Keys;

namespace FedActors.Core.Tests.Regions;

/// <summary>Tests a region whose leader crashed after sending round 3 to the parent run.</summary>
public sealed class ClosedRoundTests : IDisposable
{
    private readonly LocalSites _sites = new();

    [Fact]
    public void Next_leader_commits_the_updates_and_receipts_of_a_sum_that_has_counted()
    {
        RoundEffect.Commit left = Left();
        RoundEffect.Commit commit = CommitOf(left, lastCounted: 3);

        Assert.Same(left.Receipts, commit.Receipts);
        Assert.Equal(left.Record.Accepted, commit.Record.Accepted);
        Assert.Equal((left.Record.ReceiptsRoot, left.Record.SumDigest, new Epoch(5)), (commit.Record.ReceiptsRoot, commit.Record.SumDigest, commit.Record.Epoch));
    }

    [Fact]
    public void Next_leader_leaves_out_what_has_not_counted()
    {
        RoundEffect.Commit commit = CommitOf(Left(), lastCounted: 2);

        Assert.Equal((3, null, null), (commit.Record.Round.Value, commit.Receipts, commit.Record.ReceiptsRoot));
        Assert.Empty(commit.Record.Accepted);
    }

    public void Dispose() => _sites.Dispose();

    private static RoundEffect.Commit CommitOf(RoundEffect.Commit left, int lastCounted)
    {
        RoundRecord last = Samples.Record() with { NextModel = left.Record.Model };
        var task = new RegionTask(new RoundNumber(4), Samples.Digest("above"), 7, new LocalTraining(), Order: null) { LastCounted = new RoundNumber(lastCounted) };
        RunDriver run = new RunDriver(RegionOptions.Of(Samples.Options))
            .Step(new RunInput.Start(new Epoch(5), last.NextModel, last) { Closed = new ClosedRound(left.Record with { NextModel = default }, left.Receipts) })
            .Step(new ParentTask(task, new ModelVector(ModelShape.Flat(1))))
            .Step(new RunInput.ForRound(new RoundInput.ModelTaken(task.Model, null)));
        return Assert.Single(run.Closed().Effects.OfType<RoundEffect.Commit>());
    }

    private RoundEffect.Commit Left()
    {
        RoundDriver round = new RoundDriver(slots: 1, receipts: ReceiptDemand.Accepted).Begin();
        (UpdateNote note, ClientId client) = (RoundDriver.NoteOf(0), RoundDriver.ClientOf(0));
        var seal = ReceiptSeal.Sign("test", round.KeyOf(0), client, Samples.Digest("model"), note, new SeededSecrets(1, 3, 0), _sites.Of(client));
        return Assert.Single(round.Offers(0, note with { Seal = seal }).Folded(0).Closed().Effects.OfType<RoundEffect.Commit>());
    }
}
