using FedActors.Core.Identity;
using FedActors.Core.Rounds;

namespace Contracts;

/// <summary>Contract tests for journals that several seed nodes write to.</summary>
public abstract class SharedJournalContract : RoundJournalContract
{
    [Fact]
    public void Right_epoch_in_the_wrong_hands_is_fenced()
    {
        Lead(SomeSeeds.A);
        Epoch current = Lead(SomeSeeds.B);

        Assert.Equal(CommitOutcome.Fenced, JournalOf(SomeSeeds.A).Append(Records.Make(1, current, null)));
    }
}
