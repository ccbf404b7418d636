using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Rounds;

namespace Contracts;

/// <summary>Contract tests for how a region stores the round whose sum it sends to the parent run.</summary>
public abstract class ClosedRoundsContract
{
    private protected abstract IClosedRounds ClosedOf(SeedIncarnation seed);

    /// <summary>Makes the given seed node the leader, replacing any current leader.</summary>
    private protected abstract Epoch Lead(SeedIncarnation seed);

    [Fact]
    public void Whoever_leads_next_finds_the_last_one_as_it_was()
    {
        Epoch epoch = Lead(SomeSeeds.A);
        RoundRecord first = Records.Make(1, epoch, null) with { NextModel = default }, second = Records.Make(2, epoch, first) with { NextModel = default };
        Assert.Null(ClosedOf(SomeSeeds.A).Find(first.RunId));

        Assert.All([first, second], closed => Assert.Equal(CommitOutcome.Committed, ClosedOf(SomeSeeds.A).Keep(closed)));
        Lead(SomeSeeds.B);

        Assert.Equal(second.Hash, ClosedOf(SomeSeeds.B).Find(second.RunId)!.Hash);
        Assert.Null(ClosedOf(SomeSeeds.B).Find("another run"));
    }

    [Fact]
    public void Who_leads_no_more_keeps_nothing()
    {
        Epoch old = Lead(SomeSeeds.A);
        RoundRecord late = Records.Make(1, old, null);
        RoundRecord present = late with { Epoch = Lead(SomeSeeds.B) };
        ClosedOf(SomeSeeds.B).Keep(present);

        Assert.Equal(CommitOutcome.Fenced, ClosedOf(SomeSeeds.A).Keep(late));
        Assert.Equal(present.Hash, ClosedOf(SomeSeeds.B).Find(late.RunId)!.Hash);
    }
}
