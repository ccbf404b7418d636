using FedActors.Analyses.Privacy;
using FedActors.Core.Privacy.Accounting;
using FedActors.Core.Queries;
using static FedActors.Node.Tests.PrivateSites;

namespace FedActors.Node.Tests;

/// <summary>The budget has room for one run. The node restarts between any two calls.</summary>
public sealed class PrivateReservationTests : IDisposable
{
    private readonly PrivateSites _sites = new("node.example-privacy.epsilon-max=1.2", "node.example-privacy.delta=1e-6");

    private PrivateLedger Ledger => _sites.Open() is var site ? site.Ledgers.Private(site.Options) : null!;

    public void Dispose() => _sites.Dispose();

    [Fact]
    public void Only_its_own_question_can_spend_a_reservation()
    {
        Assert.Null(Reserve("first"));

        Assert.Equal(["first"], Reserve("other", "seed = 2")!.Holders);
        Assert.Throws<QueryRefusedException>(() => _sites.Ask(Run($"{Count}, seed = 2", "other")));
        Assert.Equal(0, Ledger.Spent);
        _sites.Ask(Run(Count, "first"));
        Assert.Empty(Ledger.Reserved);
        Assert.Equal(1, Ledger.Spent, 1e-5);
    }

    [Fact]
    public void Runs_with_one_question_share_a_reservation_and_a_stored_answer_needs_none()
    {
        Assert.Null(Reserve("first") ?? Reserve("twin"));
        Assert.Single(Ledger.ReservedCost());

        _sites.Ask(Run(Count, "first"));

        Assert.Null(Reserve("again"));
        Assert.Empty(Ledger.ReservedCost());
    }

    [Theory]
    [InlineData("", null, true)]
    [InlineData("", "next", true)]
    [InlineData("", "first", false)]
    [InlineData("elsewhere", null, false)]
    public void A_reservation_ends_when_its_run_leaves_the_address(string lane, string? present, bool isFreed)
    {
        Reserve("first");
        SiteContext site = _sites.Open();

        site.Ledgers.Release(site.Options, lane, present);

        Assert.Equal(isFreed, Reserve("next", "seed = 2") is null);
    }

    [Fact]
    public void The_offer_is_reserved_too()
    {
        const string Offer = "node.policy.count-offer=0.3", Small = "person-privacy.epsilon = 0.25";
        Assert.Null(Reserve("first", Small, Offer));

        Assert.Contains("count-offer", Reserve("other", $"{Small}, seed = 2", Offer)!.Reason);
    }

    [Fact]
    public void Training_leaves_what_is_reserved()
    {
        string? Train(double epsilon) => ExampleLedger.Open(_sites.StateOfA, data: null, new()).Charge(
            [new PrivacyEvent.SampledGaussian(StudyNoise.Multiplier(epsilon, 1e-6), 1, 1)], UnitCounts.Examples, new(1.2, 1e-6),
            Ledger.ReservedCost);
        Reserve("first");

        Assert.Contains("reserved", Train(1));
        Assert.Null(Train(0.5));
    }

    [Fact]
    public void Damaged_reservations_block_nothing()
    {
        Reserve("first");
        File.WriteAllText(Path.Combine(_sites.StateOfA, "private", "reserved.jsonl"), "{}\n{\"run\":");

        Assert.Null(Reserve("next", "seed = 2"));
    }

    private ReservationRefusal? Reserve(string run, string more = "", params string[] settings) =>
        _sites.Review(Run($"{Count}\n{more}", run), "a", settings).Data!.Private!.Reserve(Names, colluders: 1);
}
