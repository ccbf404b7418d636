using FedActors.Network.Identity;
using FedActors.Network.Tests.Identity;
using Shared;
using static FedActors.Network.Tests.Joining.Consortium;

namespace FedActors.Network.Tests.Joining;

/// <summary>Tests what happens as certificates, renewals and the root approach their ends, and after.</summary>
public sealed class ExpiryTests
{
    [Fact]
    public async Task Kits_renew_themselves_without_a_publication_even_if_issued_after_the_seed_nodes()
    {
        await using Consortium all = await StartUnpublished(signsAhead: true, "early");
        all.Federation.Issue(new IssueOrder { Role = PeerRole.Node, Name = "late", SignsAhead = true });
        all.Federation.Issue(
            new IssueOrder { Role = PeerRole.Node, Name = "guest", SignsAhead = true, Lifetime = TimeSpan.FromDays(29) });
        foreach (int days in (int[])[31, 300])
        {
            all.Pass(days);
            Assert.Equal((200, 200), (await all.Call(all.Open("early")), await all.Call(all.Open("late"), 1)));
            Assert.Empty(all.Expiries[1].Warnings(all.Clock.Now));
        }

        Assert.Equal(403, await all.Call(all.Open("guest")));
        Assert.Empty(all.Warnings);
    }

    [Fact]
    public async Task A_short_certificate_of_a_renewed_key_neither_hides_its_renewals_nor_frees_its_root()
    {
        await using Consortium all = await StartUnpublished(signsAhead: true, "berlin");
        CertificateAuthority authority = all.Federation.Authority;
        all.Pass(1);
        IssuedKit renewed =
            authority.Renew(new RenewOrder { Name = "berlin", Lifetime = TimeSpan.FromDays(7), SignsAhead = true });
        Assert.NotNull(renewed.Carried);

        all.Pass(15);
        Assert.Equal("valid",
            authority.Read().Newest(all.Clock.Now).Single(each => each.Name == "berlin").StateAt(all.Clock.Now));
        authority.Rotate(TimeSpan.FromDays(3650));
        Assert.Contains("berlin", Assert.Throws<ArgumentException>(() => authority.RetireRoot(isForced: false)).Message);
    }

    [Fact]
    public async Task The_end_of_the_renewals_is_announced_and_a_publication_after_it_restores_everybody()
    {
        await using Consortium all = await StartUnpublished(signsAhead: true, "berlin");
        DateTimeOffset end = all.Clock.Now.AddDays(410);
        all.Pass(379);
        Assert.Equal(end, all.Expiries[0].Status(all.Clock.Now).RenewedUntil);
        Assert.Empty(all.Expiries[0].Warnings(all.Clock.Now));
        all.Pass(2);
        Assert.Contains("provision publish", Assert.Single(all.Expiries[0].Warnings(all.Clock.Now)), StringComparison.Ordinal);

        all.Pass(100);
        await all.Publish();
        Assert.Equal((200, 200), (await all.Call(all.Open("berlin")), await all.Call(all.Open("olga"), 1)));
        Assert.Empty(all.Expiries[0].Warnings(all.Clock.Now));
    }

    [Fact]
    public async Task A_publication_revives_a_stopped_federation_of_an_earlier_release_without_those_who_had_left()
    {
        await using Consortium all = await StartUnpublished(signsAhead: false, "berlin", "left");
        all.Pass(25);
        Array.ForEach(["seed-0", "seed-1", "olga", "berlin"], name => all.Federation.Renew(name));
        all.Pass(31);
        await all.Publish();
        Assert.Equal((200, 403), (await all.Call(all.Open("berlin")), await all.Call(all.Open("left"))));
    }

    [Fact]
    public async Task A_seed_node_names_a_calling_member_that_is_not_renewed_until_it_is_renewed_or_revoked()
    {
        await using Consortium all = await Start("steady");
        Array.ForEach(["first", "second"], name => all.Federation.Node(name));
        async Task<string> Warnings()
        {
            await Task.WhenAll(((string[])["steady", "first", "second"]).Select(name => all.Call(all.Open(name))));
            return string.Concat(all.Expiries[0].Warnings(all.Clock.Now));
        }

        all.Pass(22);
        Assert.Equal("", await Warnings());
        all.Pass(2);
        Assert.Matches("renewed: first expires at [^,]*, second expires at [^,]*\\. Run", await Warnings());
        Assert.Equal(all.Clock.Now.AddDays(6), all.Expiries[0].Status(all.Clock.Now).MembersValidUntil);

        // A member that returns with an expired certificate first gets time to fetch a renewal.
        all.Pass(7);
        Assert.Equal("", await Warnings());
        all.Clock.Now += TimeSpan.FromMinutes(2);
        Assert.Contains("first expired at", await Warnings(), StringComparison.Ordinal);
        all.Federation.Renew("first");
        all.Federation.Authority.Revoke("second", "test");
        await all.Publish();
        Assert.Equal("", await Warnings());
    }

    [Fact]
    public void The_end_of_the_root_is_announced_three_months_ahead_until_it_is_rotated()
    {
        var clock = new SetClock();
        using var federation = new TestFederation(time: clock);
        clock.Now += CertificateAuthority.DefaultRootLifetime - TimeSpan.FromDays(91);
        SiteKit kit = SiteKit.Load(federation.Seed(), clock);
        Assert.Empty(kit.Warnings(clock.Now));
        clock.Now += TimeSpan.FromDays(2);
        Assert.Contains("provision rotate", Assert.Single(kit.Warnings(clock.Now)), StringComparison.Ordinal);
        federation.Authority.Rotate(CertificateAuthority.DefaultRootLifetime);
        federation.Distribute();
        clock.NextLook();
        Assert.Empty(kit.Warnings(clock.Now));
    }

    [Theory]
    [InlineData(true, "name")]
    [InlineData(true, "new key")]
    [InlineData(true, "serial of a renewal")]
    [InlineData(false, "name")]
    [InlineData(false, "new key")]
    public async Task A_monitor_that_installs_no_renewal_keeps_only_the_metrics_until_it_is_revoked(bool signsAhead, string by)
    {
        await using Consortium all = await StartUnpublished(signsAhead);
        CertificateAuthority authority = all.Federation.Authority;
        all.Federation.Issue(new IssueOrder { Role = PeerRole.Auditor, Name = "monitor", SignsAhead = signsAhead });
        await (signsAhead ? Task.CompletedTask : all.Publish());
        SiteKit monitor = all.Federation.Load("monitor");
        foreach (int days in (int[])[25, 6, 300])
        {
            all.Pass(days);
            Assert.Equal(200, await all.Call(monitor, path: "/metrics"));
            Assert.Empty(all.Expiries[0].Warnings(all.Clock.Now));
        }

        Assert.Equal(403, await all.Call(monitor));
        _ = by == "new key" ? (object)authority.Renew(new RenewOrder { Name = "monitor", WantsNewKey = true })
            : authority.Revoke(by == "name" ? "monitor" : authority.Read().Of("monitor")[^1].Serial, "test");
        await all.Publish();

        // A replaced key keeps the renewal that had begun.
        all.Pass(by == "new key" ? 30 : 0);
        Assert.Equal(403, await all.Call(monitor, path: "/metrics"));
    }

    [Fact]
    public async Task A_monitors_access_ends_with_its_renewals_and_each_publication_extends_it()
    {
        await using Consortium all = await StartUnpublished(signsAhead: true);
        var order = new IssueOrder { Role = PeerRole.Auditor, Name = "monitor", SignsAhead = true };
        all.Federation.Issue(order);
        all.Federation.Issue(order with { Name = "guest", Lifetime = TimeSpan.FromDays(7) });
        Task<int> Scrape(string name) => all.Call(all.Federation.Load(name), path: "/metrics");
        all.Pass(8);
        Assert.Equal((200, 403), (await Scrape("monitor"), await Scrape("guest")));
        all.Pass(393);
        Assert.Equal(403, await Scrape("monitor"));
        await all.Publish();
        all.Pass(300);
        Assert.Equal((200, 403), (await Scrape("monitor"), await Scrape("guest")));
    }
}
