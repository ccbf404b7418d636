using FedActors.Network.Client;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Client;

/// <summary>Tests that a node backs off between connection attempts, whatever the reason for the refusal.</summary>
public sealed class SeedRouteTests
{
    private readonly SeedRoute _route = new(() => 0.5);

    public SeedRouteTests() => _route.Learn(["https://seed-1:7443", "https://seed-2:7443"]);

    [Fact]
    public void A_seed_that_hangs_is_passed_over_also_where_others_still_name_it_the_leader()
    {
        _route.Lost(First, TimeSpan.FromMinutes(1), isSilent: true);
        for (int i = 0; i < 6; i++)
        {
            Assert.NotEqual(First, _route.Next().Seed);
            _route.Refused(First.AbsoluteUri, null);
        }
    }

    [Fact]
    public void Refused_without_a_leader_the_waits_double_up_to_a_bound()
    {
        List<double> waits = Waits(12, () => _route.Refused(null, null));
        Assert.Equal([0, 0.1, 0.1, 0.2, 0.2, 0.4, 0.4, 0.8, 0.8, 1.6, 1.6, 2], waits);
    }

    [Fact]
    public void Where_no_seed_answers_in_time_each_is_given_more_and_dialled_less_often_until_one_does()
    {
        List<int> patience = [];
        List<double> waits = Waits(12, () =>
        {
            _route.Failed(isLate: true);
            patience.Add(_route.Patience);
        });
        Assert.Equal([1, 2, 2, 4, 4, 8, 8, 8, 8, 8, 8, 8], patience);
        Assert.Equal(16, waits[^1]);

        // An unreachable or refusing seed node is not treated as overloaded.
        _route.Failed(isLate: false);
        Assert.Equal((1, 2), (_route.Patience, _route.Next().Wait.TotalSeconds));
    }

    [Fact]
    public void Sessions_that_end_at_once_do_not_make_the_waits_short_again()
    {
        List<double> waits = Waits(40, () => _route.Lost(new Uri("https://seed-1:7443"), TimeSpan.Zero));
        Assert.Equal(2, waits[^1]);
    }

    [Fact]
    public void After_a_farewell_another_seed_is_dialled_at_once_and_the_only_one_after_a_wait()
    {
        _route.Next();
        _route.Lost(First, TimeSpan.FromMinutes(1), isFarewell: true);
        _route.Refused(null, 50);
        Assert.Equal((Second, TimeSpan.Zero), _route.Next());
        Assert.NotEqual(TimeSpan.Zero, _route.Next().Wait);

        var only = new SeedRoute(() => 0.5);
        only.Learn([First.ToString()]);
        only.Next();
        only.Lost(First, TimeSpan.FromMinutes(1), isFarewell: true);
        Assert.NotEqual(TimeSpan.Zero, only.Next().Wait);
    }

    [Fact]
    public void After_a_farewell_that_names_the_next_leader_that_one_is_dialled_at_once()
    {
        var third = new Uri("https://seed-3:7443");
        _route.Learn([third.ToString()]);
        _route.Next();
        _route.Lost(First, TimeSpan.FromMinutes(1), isFarewell: true);
        _route.Refused(third.ToString(), null);
        Assert.Equal((third, TimeSpan.Zero), _route.Next());
    }

    [Fact]
    public void Seeds_that_name_each_other_are_not_dialled_in_a_tight_loop()
    {
        List<double> waits = Waits(400, () => _route.Refused("https://seed-2:7443", null));

        // At most three redirections follow each wait.
        Assert.InRange(waits.Sum(), 2 * ((400 / 4) - 20), double.MaxValue);
    }

    [Fact]
    public void A_seed_that_says_how_long_to_wait_is_obeyed_up_to_half_a_minute()
    {
        _route.Next();
        _route.Refused(null, 5000);
        Assert.Equal(5, _route.Next().Wait.TotalSeconds);
        _route.Refused(null, int.MaxValue);
        Assert.Equal(30, _route.Next().Wait.TotalSeconds);
    }

    [Theory]
    [InlineData(Reasons.UnsupportedVersion)]
    [InlineData(Reasons.CertificateRevoked)]
    [InlineData(Reasons.WrongFederation)]
    public void What_one_seed_says_again_and_again_is_not_final_and_what_all_say_is(string reason)
    {
        Assert.False(_route.IsFinal(First, Lasting(reason)));
        Assert.False(_route.IsFinal(First, Lasting(reason)));
        Assert.False(_route.IsFinal(new Uri("https://stranger:7443"), Lasting(reason)));
        Assert.True(_route.IsFinal(Second, Lasting(reason)));
    }

    [Fact]
    public void A_seed_that_says_something_else_or_lets_the_node_in_takes_back_what_was_said()
    {
        Assert.False(_route.IsFinal(First, Lasting(Reasons.CertificateRevoked)));
        Assert.False(_route.IsFinal(First, new Refusal(Reasons.NoLeader, "none", Retryable: true)));
        Assert.False(_route.IsFinal(Second, Lasting(Reasons.CertificateRevoked)));
        _route.Welcomed();
        Assert.False(_route.IsFinal(First, Lasting(Reasons.CertificateRevoked)));
        Assert.True(_route.IsFinal(Second, Lasting(Reasons.CertificateRevoked)));
    }

    [Theory]
    [InlineData(Reasons.Superseded)]
    [InlineData(Reasons.SiteNumberTaken)]
    [InlineData(Reasons.RunEnded)]
    public void What_the_store_has_decided_is_final_at_once(string reason) => Assert.True(_route.IsFinal(First, Lasting(reason)));

    [Theory]
    [InlineData(Reasons.CertificateExpired)]
    [InlineData(Reasons.CertificateNotYetValid)]
    [InlineData(Network.Identity.CertificateVerdict.Untrusted)]
    public void A_renewable_certificate_never_ends_the_dialling_but_slows_it_down_once_no_seed_is_left(string reason)
    {
        Refused(First, Lasting(reason));
        Assert.InRange(_route.Next().Wait.TotalSeconds, 0, 2);
        for (int i = 0; i < 4; i++)
        {
            Refused(Second, Lasting(i == 2 ? Reasons.CertificateRevoked : reason));
            Assert.Equal(SeedRoute.CertificateWait, _route.Next().Wait);
        }

        // Once a renewed kit is accepted, the back-off is reset.
        _route.Welcomed();
        _route.Lost(First, TimeSpan.FromMinutes(1));
        Assert.InRange(_route.Next().Wait.TotalSeconds, 0, 2);
    }

    private static Uri First { get; } = new("https://seed-1:7443");

    private static Uri Second { get; } = new("https://seed-2:7443");

    private static Refusal Lasting(string reason) => new(reason, "in words", Retryable: false);

    private void Refused(Uri seed, Refusal refusal)
    {
        _route.Refused(refusal.Leader, refusal.RetryAfterMilliseconds);
        Assert.False(_route.IsFinal(seed, refusal));
    }

    private List<double> Waits(int count, Action refused)
    {
        var waits = new List<double>();
        for (int i = 0; i < count; i++)
        {
            waits.Add(_route.Next().Wait.TotalSeconds);
            refused();
        }

        return waits;
    }
}
