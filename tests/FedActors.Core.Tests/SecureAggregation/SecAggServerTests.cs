using System.Runtime.InteropServices;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Vectors;
using FedActors.Security.Masks;
using static FedActors.Core.Tests.SecureAggregation.SecAggWorld;

namespace FedActors.Core.Tests.SecureAggregation;

/// <summary>
/// Tests what a server refuses from clients that violate the protocol. A refusal must leave the round unchanged.
/// </summary>
public sealed class SecAggServerTests
{
    private static readonly SecAggSetting Setting = SecAggWorld.NewSetting(7, 6, 4);

    [Fact]
    public void Advertisements_are_checked()
    {
        var server = new SecAggServer(Setting, SiteKeys.Instance);
        using SecAggClient client = SecAggWorld.Client(Setting, 2), other = SecAggWorld.Client(Setting, 3);
        KeyAdvertisement keys = client.Advertise(), others = other.Advertise();
        Assert.Equal(SecAggRule.BadSignature, RuleOf(() => server.Take(keys with { Signature = others.Signature })));
        Assert.Equal(SecAggRule.BadSignature, RuleOf(() => server.Take(keys with { Slot = 4 })));
        Assert.Equal(SecAggRule.BadSignature, RuleOf(() => server.Take(keys with { MaskKey = others.MaskKey })));
        Assert.Equal(SecAggRule.UnknownSlot, RuleOf(() => server.Take(keys with { Slot = 7 })));
        Assert.Equal(SecAggRule.UnknownSlot, RuleOf(() => server.Take(keys with { Slot = -1 })));
        Assert.Equal(SecAggRule.ForeignMessage, RuleOf(() => server.Take(keys with { Context = Sha256Digest.Of("x"u8) })));
        server.Take(keys);
        Assert.Equal(1, server.Answers);
        Assert.Equal(SecAggRule.Duplicate, RuleOf(() => server.Take(keys)));
        Assert.Equal(SecAggRule.Duplicate, RuleOf(() => server.Take(keys with { Slot = 3 })));
        Assert.Equal(1, server.Answers);
    }

    [Fact]
    public void Client_that_restarts_stays_out_until_the_next_attempt()
    {
        SecAggWorld world = new SecAggWorld(Setting).Lose(SecAggStage.Masking, 3);
        world.RunTo(SecAggStage.Masking);
        using SecAggClient again = SecAggWorld.Client(Setting, 3, seed: 99);
        Assert.Equal(SecAggRule.WrongStage, RuleOf(() => world.Server.Take(again.Advertise())));
        SecAggSum sum = world.Run();
        Assert.DoesNotContain(3, sum.Survivors);
        RequireWholeRound(new SecAggWorld(Setting with { Attempt = 2 }, seed: 100));
    }

    [Fact]
    public void Sealed_shares_are_checked()
    {
        var world = new SecAggWorld(Setting);
        world.RunTo(SecAggStage.Sharing);
        SealedShares shares = world.Clients[0].Share(world.Keys!);
        CohortServer server = world.Server;
        Assert.Equal(SecAggRule.ForeignMessage, RuleOf(() => server.Take(shares with { Cohort = Sha256Digest.Of("x"u8) })));
        Assert.Equal(SecAggRule.ForeignMessage, RuleOf(() => server.Take(shares with { Context = Sha256Digest.Of("x"u8) })));
        Assert.Equal(SecAggRule.UnknownSlot, RuleOf(() => server.Take(shares with { Slot = 8 })));
        Assert.Equal(SecAggRule.UnknownSlot, RuleOf(() => server.Take(shares with { Shares = [.. shares.Shares.Skip(1)] })));
        Assert.Equal(SecAggRule.WrongLength, RuleOf(() => server.Take(shares with { Shares = [.. shares.Shares.Select(one => one with { Bytes = one.Bytes[1..] })] })));
        Assert.Equal(0, server.Answers);
        server.Take(shares);
        Assert.Equal(SecAggRule.Duplicate, RuleOf(() => server.Take(shares)));
        Assert.Null(server.InboxOf(0));
    }

    [Fact]
    public void Bodies_are_taken_once_in_their_length_and_in_time()
    {
        SecAggWorld world = new SecAggWorld(Setting).Lose(SecAggStage.Sharing, 6);
        Assert.Equal(SecAggRule.WrongStage, RuleOf(() => world.Server.Fold(0, new byte[Setting.BodyLength])));
        world.RunTo(SecAggStage.Masking);
        Assert.Equal(SecAggRule.WrongLength, RuleOf(() => world.Server.Fold(0, new byte[Setting.BodyLength - sizeof(float)])));
        Assert.Equal(SecAggRule.UnknownSlot, RuleOf(() => world.Server.Fold(6, new byte[Setting.BodyLength])));
        Assert.Equal(SecAggRule.UnknownSlot, RuleOf(() => world.Server.Fold(70, new byte[Setting.BodyLength])));
        byte[] body = world.Ring(0);
        world.Clients[0].Hide(world.Server.InboxOf(0)!, body, body);
        world.Server.Fold(0, body);
        Assert.Equal(SecAggRule.Duplicate, RuleOf(() => world.Server.Fold(0, body)));
        foreach (int slot in (int[])[1, 2, 3, 4])
        {
            byte[] one = world.Ring(slot);
            world.Clients[slot].Hide(world.Server.InboxOf(slot)!, one, one);
            world.Server.Fold(slot, one);
        }

        SurvivorList list = world.Server.CloseBodies();
        Assert.Equal([0, 1, 2, 3, 4], list.Survivors);
        byte[] late = world.Ring(5);
        Assert.Equal(SecAggRule.Late, RuleOf(() => world.Server.Fold(5, late)));
    }

    [Fact]
    public void Body_that_breaks_off_while_it_is_read_leaves_the_sum_as_it_was()
    {
        SecAggSetting setting = Setting with { Dimension = 50_001 };
        var world = new SecAggWorld(setting);
        world.RunTo(SecAggStage.Masking);
        foreach (CohortClient client in world.Clients.Values)
        {
            byte[] body = world.Ring(client.Slot);
            client.Hide(world.Server.InboxOf(client.Slot)!, body, body);
            var source = new SpooledBody(body) { FailsAt = 3 };
            Assert.Throws<IOException>(() => world.Server.Fold(client.Slot, source));
            world.Server.Fold(client.Slot, source);
            Assert.Equal(SecAggRule.Duplicate, RuleOf(() => world.Server.Fold(client.Slot, source)));
        }

        SurvivorList list = world.Server.CloseBodies();
        foreach (CohortClient client in world.Clients.Values)
        {
            world.Server.Take(client.Sign(list));
        }

        world.Server.CloseSigning();
        world.Reveal();
        SecAggSum sum = world.Server.Unmask(InlineRangeRunner.Instance);
        var values = new long[setting.Dimension];
        sum.Read(0, values);
        Assert.Equal(world.Expected(sum.Survivors), values);
    }

    [Fact]
    public void Body_that_cannot_be_taken_out_again_aborts_the_attempt()
    {
        var world = new SecAggWorld(Setting with { Dimension = 50_001 });
        world.RunTo(SecAggStage.Masking);
        var source = new SpooledBody(new byte[world.Setting.BodyLength]) { FailsAt = 3, StaysBroken = true };
        Assert.Throws<IOException>(() => world.Server.Fold(0, source));
        Assert.Equal(SecAggStage.Aborted, world.Server.Stage);
    }

    [Fact]
    public void Survivor_signatures_are_checked()
    {
        SecAggWorld world = new SecAggWorld(Setting).Lose(SecAggStage.Masking, 6);
        world.RunTo(SecAggStage.Signing);
        SurvivorSignature signature = world.Clients[0].Sign(world.Survivors!);
        Assert.Equal(SecAggRule.BadSignature, RuleOf(() => world.Server.Take(signature with { Slot = 1 })));
        Assert.Equal(SecAggRule.UnknownSlot, RuleOf(() => world.Server.Take(signature with { Slot = 6 })));
        Assert.Equal(SecAggRule.ForeignMessage, RuleOf(() => world.Server.Take(signature with { Context = Sha256Digest.Of("x"u8) })));
        world.Server.Take(signature);
        Assert.Equal(SecAggRule.Duplicate, RuleOf(() => world.Server.Take(signature)));
    }

    [Fact]
    public void Signers_that_could_not_open_the_sum_are_not_asked_for_shares()
    {
        // Enough clients have signed, but too few of them are neighbours of slot 4.
        var world = new SecAggWorld(SecAggWorld.NewSetting(cohort: 9, degree: 4, threshold: 3));
        world.RunTo(SecAggStage.Signing);
        int[] neighbours = [.. world.Sealed[4].Shares.Select(share => share.Slot)];
        world.Lose(SecAggStage.Signing, neighbours[..2]);

        var refused = Assert.Throws<SecAggException>(() => world.RunTo(SecAggStage.Revealing));

        Assert.Equal(SecAggRule.TooFew, refused.Rule);
        Assert.Contains("do not hold enough shares", refused.Message, StringComparison.Ordinal);
        Assert.All(Enumerable.Range(0, 9), slot => Assert.Null(world.Server.RequestFor(slot)));
    }

    [Fact]
    public void Revealed_shares_are_checked()
    {
        var world = new SecAggWorld(Setting);
        world.RunTo(SecAggStage.Revealing);
        RevealedShares shares = world.Clients[0].Reveal(world.Server.RequestFor(0)!);
        Assert.Equal(SecAggRule.UnknownSlot, RuleOf(() => world.Server.Take(shares with { Alive = [.. shares.Alive.Skip(1)] })));
        Assert.Equal(SecAggRule.UnknownSlot, RuleOf(() => world.Server.Take(shares with { Dropped = [shares.Alive[0]] })));
        Assert.Equal(SecAggRule.WrongLength, RuleOf(() => world.Server.Take(shares with { Alive = [.. shares.Alive.Select(one => one with { Bytes = one.Bytes[1..] })] })));
        world.Server.Take(shares);
        Assert.Equal(SecAggRule.Duplicate, RuleOf(() => world.Server.Take(shares)));
        Assert.False(world.Server.CanUnmask);
    }

    [Fact]
    public void One_false_share_does_not_cost_the_round()
    {
        SecAggWorld world = new SecAggWorld(Setting).Lose(SecAggStage.Masking, 6);
        world.RunTo(SecAggStage.Revealing);
        Falsify(world, 1);
        SecAggSum sum = world.Server.Unmask(InlineRangeRunner.Instance);
        var values = new long[Setting.Dimension];
        sum.Read(0, values);
        Assert.Equal(world.Expected([0, 1, 2, 3, 4, 5]), values);
    }

    [Fact]
    public void False_shares_beyond_repair_abort_instead_of_giving_a_false_sum()
    {
        var world = new SecAggWorld(Setting);
        world.RunTo(SecAggStage.Revealing);
        Falsify(world, 4);
        Assert.Equal(SecAggRule.BadShare, RuleOf(() => world.Server.Unmask(InlineRangeRunner.Instance)));
        Assert.Equal(SecAggStage.Aborted, world.Server.Stage);
    }

    [Fact]
    public void Impossible_weight_aborts()
    {
        var world = new SecAggWorld(Setting);
        world.RunTo(SecAggStage.Masking);
        foreach (CohortClient client in world.Clients.Values)
        {
            byte[] body = world.Ring(client.Slot);
            if (client.Slot == 2)
            {
                // This client forges its weight. The maximum is 7.
                body.AsSpan(body.Length - 4).Fill(1);
            }

            client.Hide(world.Server.InboxOf(client.Slot)!, body, body);
            world.Server.Fold(client.Slot, body);
        }

        SurvivorList list = world.Server.CloseBodies();
        foreach (CohortClient client in world.Clients.Values)
        {
            world.Server.Take(client.Sign(list));
        }

        world.Server.CloseSigning();
        world.Reveal();
        Assert.Equal(SecAggRule.Weight, RuleOf(() => world.Server.Unmask(InlineRangeRunner.Instance)));
    }

    [Fact]
    public void Round_is_unmasked_once()
    {
        var world = new SecAggWorld(Setting);
        RequireWholeRound(world);
        Assert.Equal(SecAggRule.WrongStage, RuleOf(() => world.Server.Unmask(InlineRangeRunner.Instance)));
        Assert.Null(world.Server.RequestFor(0));
    }

    private static void Falsify(SecAggWorld world, int liars)
    {
        foreach (CohortClient client in world.Clients.Values)
        {
            if (world.Server.RequestFor(client.Slot) is { } request)
            {
                RevealedShares shares = client.Reveal(request);
                RevealedShare[] False(IReadOnlyList<RevealedShare> list) => [.. list.Select(one => one with { Bytes = [.. one.Bytes.Reverse()] })];
                world.Server.Take(
                    client.Slot < liars ? shares with { Alive = False(shares.Alive), Dropped = False(shares.Dropped) } : shares);
            }
        }
    }

    private static void RequireWholeRound(SecAggWorld world)
    {
        SecAggSum sum = world.Run();
        var values = new long[Setting.Dimension];
        sum.Read(0, values);
        Assert.Equal(world.Expected(sum.Survivors), values);
    }

    /// <summary>A body whose nth read fails.</summary>
    private sealed class SpooledBody(byte[] bytes) : IUpdateSource
    {
        private int _readings;

        public int FailsAt { get; init; }

        public bool StaysBroken { get; init; }

        public int Length => bytes.Length / sizeof(float);

        public void Read(int offset, Span<float> destination)
        {
            _readings++;
            if (_readings == FailsAt || (StaysBroken && _readings > FailsAt))
            {
                throw new IOException("the disk is gone");
            }

            MemoryMarshal.Cast<byte, float>(bytes).Slice(offset, destination.Length).CopyTo(destination);
        }
    }
}
