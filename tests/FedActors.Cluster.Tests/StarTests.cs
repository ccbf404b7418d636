using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Cluster;
using FedActors.Cluster.Members;

namespace FedActors.Cluster.Tests;

public sealed class StarTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("site.x.6e6f727468")]
    [InlineData("site.x.E58C97")]
    [InlineData("site.x.e58c.97")]
    [InlineData("site.x.e58c97zz")]
    [InlineData("site.x.e58c9")]
    [InlineData("site.x.")]
    [InlineData("site.北")]
    public void A_member_has_only_one_address(string host)
    {
        Assert.Equal("北", MemberName.Parse("site.x.e58c97")?.Name);
        Assert.Null(MemberName.Parse(host));
    }

    [Theory]
    [InlineData("alpha")]
    [InlineData("华中科技大学同济医学院附属协和医院肿瘤中心")]
    public async Task A_seed_and_a_data_centre_form_a_cluster_talk_and_part_in_order(string site)
    {
        await using TestMember seed = TestMember.Seed("zulu"), centre = TestMember.Centre(site);
        using var line = LocalLine.Between(seed, centre);
        seed.Join(seed);
        centre.Join(seed);
        await Task.WhenAll(seed.SeesAsync(2), centre.SeesAsync(2));

        Assert.Equal("hello", await AskAsync(seed, centre, "hello"));
        Assert.Equal(seed.Name.Address, seed.Cluster.State.Leader);
        Assert.Equal(["centre"], seed.Cluster.State.Members.Single(member => member.Address == centre.Name.Address).Roles);

        await centre.Cluster.LeaveAsync(Cancellation).WaitAsync(Patience, Cancellation);
        await seed.SeesAsync(1);
    }

    [Fact]
    public async Task A_data_centre_still_hears_its_seed_after_an_association_that_the_seed_has_abandoned()
    {
        await using TestMember seed = TestMember.Seed("zulu"), centre = TestMember.Centre("alpha");
        using var line = LocalLine.Between(seed, centre);
        Inbox atSeed = Inbox.Create(seed.System), atCentre = Inbox.Create(centre.System);
        seed.System.ActorOf(ear => ear.ReceiveAny((word, _) => atSeed.Receiver.Tell(word)), "ear");
        centre.System.ActorOf(ear => ear.ReceiveAny((word, _) => atCentre.Receiver.Tell(word)), "ear");
        centre.System.ActorSelection($"{seed.Name.Address}/user/ear").Tell("here");
        Assert.Equal("here", await atSeed.ReceiveAsync(Patience));

        // Simulates an association that was opened while the node restarted, by a writer that Akka.NET has since replaced.
        var stray = seed.Port.Open(centre.Name);
        stray.Write(AkkaMessages.Handshake(seed.Name.Host, seed.Cluster.SelfUniqueAddress.Uid));
        stray.Write(AkkaMessages.ToActor($"{centre.Name.Address}/user/ear", [7]));
        Assert.Equal([7], (byte[])await atCentre.ReceiveAsync(Patience));

        Assert.Equal("later", await AskAsync(seed, centre, "later"));
    }

    [Fact]
    public async Task Six_members_with_two_seeds_reach_each_other_but_for_data_centres()
    {
        await using TestMember one = TestMember.Seed("one"), two = TestMember.Seed("two");
        await using TestMember a = TestMember.Centre("a"), b = TestMember.Centre("b"), c = TestMember.Centre("c"), d = TestMember.Centre("d");
        using var seeds = LocalLine.BetweenSeeds(one, two);
        using LocalLine toA = LocalLine.Between(one, a), toB = LocalLine.Between(one, b), toC = LocalLine.Between(two, c), toD = LocalLine.Between(two, d);
        TestMember[] all = [one, two, a, b, c, d];
        foreach (TestMember member in all)
        {
            member.Join(one);
        }

        await Task.WhenAll(all.Select(member => member.SeesAsync(6)));
        foreach (TestMember seed in (TestMember[])[one, two])
        {
            foreach (TestMember centre in (TestMember[])[a, b, c, d])
            {
                Assert.Equal(centre.Name.Host, await AskAsync(seed, centre, centre.Name.Host));
            }
        }

        Assert.Empty(one.Cluster.State.Unreachable);
        Assert.Empty(one.Refusals);
        await Assert.ThrowsAnyAsync<Exception>(() => a.System.ActorSelection($"{b.Name.Address}/user").ResolveOne(TimeSpan.FromSeconds(0.5), Cancellation));
    }

    [Fact]
    public async Task Others_join_and_leave_while_a_data_centre_is_away_and_it_comes_back_as_the_same_member()
    {
        await using TestMember seed = TestMember.Seed("one"), away = TestMember.Centre("away"), leaver = TestMember.Centre("leaver"), joiner = TestMember.Centre("joiner");
        LocalLine lost = LocalLine.Between(seed, away);
        using LocalLine toLeaver = LocalLine.Between(seed, leaver), toJoiner = LocalLine.Between(seed, joiner);
        seed.Join(seed);
        away.Join(seed);
        leaver.Join(seed);
        await Task.WhenAll(seed.SeesAsync(3), away.SeesAsync(3), leaver.SeesAsync(3));

        lost.Dispose();
        await seed.SeesAsync(state => state.Unreachable.Count == 1);
        joiner.Join(seed);
        await Task.WhenAll(seed.SeesAsync(4), joiner.SeesAsync(4));
        await leaver.Cluster.LeaveAsync(Cancellation).WaitAsync(Patience, Cancellation);
        await Task.WhenAll(seed.SeesAsync(3), joiner.SeesAsync(3));
        Assert.Equal(away.Name.Address, Assert.Single(seed.Cluster.State.Unreachable).Address);

        using var back = LocalLine.Between(seed, away);
        await seed.SeesAsync(state => state.Unreachable.IsEmpty);
        await away.SeesAsync(3);
        Assert.Equal(away.Cluster.SelfUniqueAddress, seed.Cluster.State.Members.Single(member => member.Address == away.Name.Address).UniqueAddress);

        // The cluster has continued without this member once. It must still receive the confirmation that it has left.
        await away.Cluster.LeaveAsync(Cancellation).WaitAsync(Patience, Cancellation);
        await seed.SeesAsync(2);
    }

    [Fact]
    public async Task A_data_centre_that_claims_the_role_of_a_seed_is_no_member_and_both_sides_know_why()
    {
        await using TestMember seed = TestMember.Seed("zulu"), honest = TestMember.Centre("alpha"), liar = TestMember.Centre("beta", "akka.cluster.roles = [centre, seed]");
        using LocalLine line = LocalLine.Between(seed, honest), other = LocalLine.Between(seed, liar);
        seed.Join(seed);
        liar.Join(seed);
        honest.Join(seed);
        await seed.SeesAsync(2);

        const string reason = "node beta tried to join with the role 'seed'; its certificate allows only the role 'centre'.";
        await RealMember.Until(() => seed.Refusals.Contains(reason) && liar.Refusals.Contains(reason), $"both sides to hear: {reason}");
        Assert.DoesNotContain(seed.Cluster.State.Members, member => member.Address == liar.Name.Address);
    }

    private static async Task<string> AskAsync(TestMember asker, TestMember asked, string message)
    {
        asked.System.ActorOf(Props.Create(() => new Echo()), $"echo-for-{asker.Name.Host}");
        try
        {
            return await asker.System.ActorSelection($"{asked.Name.Address}/user/echo-for-{asker.Name.Host}").Ask<string>(message, Patience, Cancellation);
        }
        catch (AskTimeoutException)
        {
            throw new TimeoutException($"{asked.Name} does not answer; refused: {string.Join(" ", [.. asker.Refusals, .. asked.Refusals])}");
        }
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo() => ReceiveAny(message => Sender.Tell(message));
    }
}
