using FedActors.Cluster.Members;
using FedActors.Network.Client;
using FedActors.Network.Tests.Client;
using FedActors.Network.Tests.Server;
using FedActors.Network.Wire;
using Shared;

namespace FedActors.Cluster.Tests;

/// <summary>Tests which certificates prevent cluster membership, regardless of the node's behaviour.</summary>
public sealed class CertificateTests
{
    [Fact]
    public async Task A_member_whose_certificate_is_revoked_is_put_out_at_once_and_comes_back_with_a_new_one()
    {
        using TestFederation federation = Federation();
        await using SeedFixture server = await SeedFixture.Start(federation: federation);
        await using RealMember seed = RealMember.Seed(federation, "seed-1", server), other = RealMember.Centre(federation, "hospital-a", server), revoked = RealMember.Centre(federation, "hospital-b", server);
        server.Cluster.Revoked = seed.OfSeed!.Expel;
        seed.OfSeed.Lead();
        await Task.WhenAll(seed.SeesAsync("up", "up", "up"), other.SeesAsync("up", "up", "up"));

        federation.Revoke("hospital-b");

        await seed.SeesAsync("up", "up");
        await revoked.HearsAsync(Reasons.CertificateRevoked);
        Assert.Contains(server.Log.Lines, line => line.Contains($"Refused {Reasons.CertificateRevoked}: Node hospital-b", StringComparison.Ordinal));
        Assert.DoesNotContain(other.Said, said => said.Contains("ended", StringComparison.Ordinal));

        Directory.Delete(federation.KitOf("hospital-b"), recursive: true);
        federation.Node("hospital-b");
        await using RealMember renewed = RealMember.Centre(federation, "hospital-b", server);
        await Task.WhenAll(seed.SeesAsync("up", "up", "up"), renewed.SeesAsync("up", "up", "up"));
    }

    [Fact]
    public async Task A_member_whose_certificate_is_renewed_stays_that_member_when_the_old_one_is_revoked()
    {
        using TestFederation federation = Federation();
        await using SeedFixture server = await SeedFixture.Start(federation: federation);
        await using RealMember seed = RealMember.Seed(federation, "seed-1", server), centre = RealMember.Centre(federation, "hospital-a", server), other = RealMember.Centre(federation, "hospital-b", server);
        server.Cluster.Revoked = seed.OfSeed!.Expel;
        seed.OfSeed.Lead();
        await Task.WhenAll(seed.SeesAsync("up", "up", "up"), centre.SeesAsync("up", "up", "up"));
        Akka.Actor.ActorSystem before = centre.Member.System!;
        string old = federation.Load("hospital-a").Certificate.SerialNumber;

        federation.Renew("hospital-a", wantsNewKey: true);
        server.Sessions.StepDown(new Refusal(Reasons.NoLeader, "nobody leads.", Retryable: true));
        await seed.SeesAsync("up", "away", "away");
        server.Sessions.Lead(server.Terms);
        await seed.SeesAsync("up", "up", "up");
        federation.Revoke(old);
        federation.Revoke("hospital-b");

        await Task.WhenAll(seed.SeesAsync("up", "up"), centre.SeesAsync("up", "up"));
        await other.HearsAsync(Reasons.CertificateRevoked);
        Assert.Same(before, centre.Member.System);
    }

    [Fact]
    public async Task The_same_holds_of_a_member_that_takes_part_in_no_run_and_its_older_process_makes_room()
    {
        using TestFederation federation = Federation();
        await using SeedFixture server = await SeedFixture.Start(federation: federation);
        await using RealMember seed = RealMember.Seed(federation, "seed-1", server), older = RealMember.Idle(federation, "hospital-b", server);
        server.Cluster.Revoked = seed.OfSeed!.Expel;
        seed.OfSeed.Lead();
        await Task.WhenAll(seed.SeesAsync("up", "up"), older.SeesAsync("up", "up"));

        await using RealMember newer = RealMember.Idle(federation, "hospital-b", server);
        await older.SaysAsync(Reasons.Superseded);
        await Task.WhenAll(seed.SeesAsync("up", "up"), newer.SeesAsync("up", "up"));

        federation.Revoke("hospital-b");
        await seed.SeesAsync("up");
        await newer.SaysAsync(Reasons.CertificateRevoked);
    }

    [Fact]
    public async Task A_seed_whose_certificate_is_revoked_is_put_out_too()
    {
        using TestFederation federation = Federation();
        federation.Seed("seed-2");
        await using SeedFixture one = await SeedFixture.Start(federation: federation), two = await SeedFixture.Start(federation: federation, leads: false);
        await using RealMember first = RealMember.Seed(federation, "seed-1", one), second = RealMember.Seed(federation, "seed-2", two), centre = RealMember.Centre(federation, "hospital-a", one);
        one.Cluster.Revoked = first.OfSeed!.Expel;
        first.OfSeed.Lead();
        second.OfSeed!.Follow("seed-1", one.Address);
        await first.SeesAsync("up", "up", "up");

        federation.Revoke("seed-2");

        await first.SeesAsync("up", "up");
        Assert.Contains(one.Log.Lines, line => line.Contains($"Refused {Reasons.CertificateRevoked}: Seed seed-2 cluster", StringComparison.Ordinal));
        await centre.SeesAsync("up", "up");
    }

    [Fact]
    public async Task A_certificate_that_is_revoked_expired_or_of_another_authority_makes_no_member_and_both_sides_know_why()
    {
        using TestFederation federation = Federation(new SteppedTime(DateTimeOffset.UtcNow.AddDays(-3))), others = Federation();
        federation.Node("old", lifetime: TimeSpan.FromDays(1));
        federation.Revoke("hospital-b");
        await using SeedFixture server = await SeedFixture.Start(federation: federation);
        await using RealMember seed = RealMember.Seed(federation, "seed-1", server), member = RealMember.Centre(federation, "hospital-a", server);
        seed.OfSeed!.Lead();

        await using RealMember revoked = RealMember.Centre(federation, "hospital-b", server), expired = RealMember.Centre(federation, "old", server), foreign = RealMember.Centre(others, "hospital-b", server);

        await revoked.HearsAsync(Reasons.CertificateRevoked);
        await expired.HearsAsync(Reasons.CertificateExpired);
        await RealMember.Until(() => foreign.Happened.OfType<LinkEvent.Failed>().Any(), "the foreign node to be told");
        foreach (string reason in (string[])[$"{Reasons.CertificateRevoked}: Node hospital-b", $"{Reasons.CertificateExpired}: Node old"])
        {
            Assert.Contains(server.Log.Lines, line => line.Contains($"Refused {reason}", StringComparison.Ordinal));
        }

        Assert.True(server.Sessions.RefusedOf(federation.Load("hospital-b").Identity.Client!.Value).Count > 0);
        Assert.Equal(0, server.Sessions.RefusedOf(federation.Load("hospital-a").Identity.Client!.Value).Count);
        await member.SeesAsync("up", "up");
        Assert.All([revoked, expired, foreign], node => Assert.Empty(node.Member.Members));
        Assert.DoesNotContain(seed.Member.Members, row => row.Name == new MemberName(Network.Identity.PeerRole.Node, "hospital-b"));
    }

    private static TestFederation Federation(TimeProvider? time = null)
    {
        var federation = new TestFederation(time: time);
        federation.Seed("seed-1");
        federation.Node("hospital-a");
        federation.Node("hospital-b");
        return federation;
    }
}
