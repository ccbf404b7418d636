using FedActors.Core.Lifecycle;
using FedActors.Seed.Membership;

namespace FedActors.Seed.Tests.Tables;

public sealed class DecisionFloodTests
{
    [Fact]
    public void A_site_that_keeps_changing_its_decision_must_pause_but_one_that_repeats_it_need_not()
    {
        var decisions = new SiteDecisions(TimeProvider.System);

        for (int i = 0; i < 1000; i++)
        {
            decisions.Hear(new SiteVerdict("north", i % 2 == 0 ? Acceptance.Accepted : Acceptance.Declined));
            decisions.Hear(new SiteVerdict("south", Acceptance.Declined));
        }

        Assert.True(decisions.PauseOf("north") > TimeSpan.Zero);
        Assert.Equal(TimeSpan.Zero, decisions.PauseOf("south"));
    }
}
