using FedActors.Network.Client;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Client;

public sealed class SeedContactTests
{
    private static readonly Uri Leader = new("https://one.example:7443"), Other = new("https://two.example:7443");

    [Fact]
    public void Between_two_runs_only_the_seed_that_has_answered_can_end_the_contact()
    {
        var contact = new SeedContact();
        contact.Hear(new LinkEvent.Refused(Leader, new Refusal(Reasons.RunEnded, "all rounds are done", Retryable: true)));
        contact.Hear(new LinkEvent.Failed(Other, "nothing listens there"));
        contact.Hear(new LinkEvent.Refused(Other, new Refusal(Reasons.NotLeader, "another seed leads", Retryable: true)));
        Assert.Null(contact.Trouble);

        contact.Hear(new LinkEvent.Failed(Leader, "nothing listens there"));
        Assert.Equal("https://one.example:7443: nothing listens there", contact.Trouble);
    }

    [Theory]
    [InlineData(Reasons.CertificateRevoked)]
    [InlineData(Reasons.NoLeader)]
    [InlineData(Reasons.ShuttingDown)]
    public void A_seed_that_turns_the_node_away_is_no_contact(string reason)
    {
        var contact = new SeedContact();
        contact.Answered();
        contact.Hear(new LinkEvent.Refused(Leader, new Refusal(reason, "it says why", Retryable: true)));
        Assert.Equal("https://one.example:7443: it says why", contact.Trouble);
    }
}
