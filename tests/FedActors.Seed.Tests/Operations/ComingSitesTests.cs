using FedActors.Core.Lifecycle;
using FedActors.Seed.Membership;

namespace FedActors.Seed.Tests.Operations;

public sealed class ComingSitesTests
{
    [Fact]
    public void Only_sites_that_are_reading_or_busy_come_without_help()
    {
        var decisions = new SiteDecisions(new StoppedClock());
        decisions.Hear(new SiteVerdict("busy", Acceptance.Declined, DeclineCause.Busy));
        decisions.Hear(new SiteVerdict("reading", Acceptance.Considering));
        decisions.Hear(new SiteVerdict("refusing", Acceptance.Declined, DeclineCause.Policy));
        decisions.Hear(new SiteVerdict("reviewing", Acceptance.Waiting));

        Assert.Equal(["busy", "reading"], decisions.ListUndecided().Where(site => site.IsComing).Select(site => site.Site));
    }

    private sealed class StoppedClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
