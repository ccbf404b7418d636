using FedActors.Core.Lifecycle;
using FedActors.Daemon;
using FedActors.Network.Wire;
using FedActors.Node.Actors;

namespace FedActors.Actors.Tests;

/// <summary>The life of a node, from <see cref="SiteActor"/> through <see cref="RunActor"/> to an uploaded update.</summary>
public sealed class NodeLifeTests : NodeKit
{
    private const int Afresh = -1;

    private static readonly Announcement Training = Step(PlayedAddress.Train, version: 1);
    private static readonly PartInput.Reviewed Accepted = new(Acceptance.Accepted), Waiting = new(Acceptance.Waiting);

    [Fact]
    public void A_node_joins_an_announced_run_and_uploads_its_update()
    {
        PlayedAddress node = StartNode();

        node.ExpectAsk(Afresh).Answer(Training);
        node.ExpectReview().Answer(Accepted);

        Assert.Equal([1f], node.ExpectSession().Train(round: 1));
        Assert.NotNull(ActorAt("/user/client/_site/_queue"));
        Assert.NotNull(ActorAt("/user/client/heart"));
    }

    [Fact]
    public void A_node_that_waits_for_approval_repeats_that_and_trains_once_it_is_approved()
    {
        PlayedAddress node = StartNode();
        node.ExpectAsk(Afresh).Answer(Training);
        node.ExpectReview().Answer(Waiting);
        node.ExpectTold(Acceptance.Waiting).Answer(Training);
        node.ExpectWait();

        Advance(PartMachine.AskAgain);
        node.ExpectReview().Answer(Waiting);
        node.ExpectTold(Acceptance.Waiting).Answer(Training);
        node.ExpectWait().Answer(true);

        node.ExpectReview().Answer(Accepted);
        node.ExpectTold(Acceptance.Accepted).Answer(Training);
        node.ExpectReview().Answer(Accepted);
        Assert.Equal([1f], node.ExpectSession().Train(round: 1));
    }

    [Fact]
    public void A_site_that_reads_for_long_asks_the_leader_to_wait_for_it()
    {
        PlayedAddress node = StartNode();
        node.ExpectAsk(Afresh).Answer(Training);
        var review = node.ExpectReview();

        Advance(PartMachine.ReviewQuietly);

        node.ExpectTold(Acceptance.Considering).Answer(Training);
        review.Answer(Accepted);
        node.ExpectTold(Acceptance.Accepted);
    }

    [Fact]
    public void A_node_that_loses_its_leader_asks_again_after_a_pause_and_trains_for_the_next_one()
    {
        PlayedAddress node = StartNode();
        Join(node).Refuse(Reasons.ColumnsFirst);
        node.ExpectAsk(Training.Version).Answer(null);
        Eventually(() => node.State is PartState.Disconnected);

        Advance(PartMachine.AskAgain - Moment);
        Advance(TimeSpan.Zero);
        Assert.IsType<PartState.Disconnected>(node.State);
        Advance(Moment);

        Assert.Equal([1f], Join(node).Train(round: 2));
    }

    [Fact]
    public void A_site_that_withdraws_says_goodbye_and_keeps_following()
    {
        PlayedAddress node = StartNode();
        PlayedSession session = Join(node);

        session.Withdraw();

        session.Expect<AggregatorMessage.Goodbye>();
        node.ExpectAsk(Training.Version);
    }

    [Fact]
    public async Task A_stop_says_goodbye_closes_the_guard_and_waits_for_background_work()
    {
        PlayedAddress node = StartNode();
        PlayedSession session = Join(node);
        var writing = new TaskCompletionSource();
        _ = Background.Add(writing.Task);

        Task stopping = StopNodeAsync();

        session.Expect<AggregatorMessage.Goodbye>();
        Assert.Equal(PartEndKind.NodeStopped, (await node.Closed).Kind);
        Assert.NotSame(stopping, await Task.WhenAny(stopping, Task.Delay(100)));
        writing.SetResult();
        await stopping;
    }

    [Fact]
    public async Task A_node_that_exits_with_its_run_first_finishes_its_other_runs()
    {
        PlayedAddress queue = StartNode(exitsWithRun: true), lung = FollowLung();
        PlayedSession session = Join(queue);

        session.Refuse(Reasons.RunEnded);
        Eventually(() => LinesOf("runs-left") is [_, ..]);
        Assert.True(session.HasEvaluated);
        Assert.False(Stop.IsRequested);
        ListRuns();
        lung.ExpectAsk(Afresh).Answer(End(version: 1, "lung"));

        Assert.Equal(("the run has ended: the test says so", HostExit.Done), await Stop.Requested.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_guard_that_throws_tells_the_leader_nothing_and_harms_no_other_run()
    {
        PlayedAddress queue = StartNode(), lung = FollowLung();
        PlayedSession session = Join(queue);
        lung.ExpectAsk(Afresh).Answer(Training);

        lung.ExpectReview().SetException(new InvalidOperationException("the ledger is damaged"));

        Assert.Equal(PartEndKind.Failed, (await lung.Closed).Kind);
        Assert.True(lung.IsQuiet);
        Assert.Equal([1f], session.Train(round: 1));
        Eventually(() => LinesOf("run-trouble") is [_]);
        Assert.Contains("the ledger is damaged", LinesOf("run-trouble")[0]);
    }

    [Fact]
    public async Task A_crashed_run_is_stopped_by_its_supervisor_and_followed_again_later()
    {
        PlayedAddress queue = StartNode(), lung = FollowLung();
        PlayedSession session = Join(queue);

        ((FollowedRun)lung.Host).Inbox.Tell(new PartInput.RequestFailed(null!));

        Assert.IsType<NullReferenceException>((await lung.Closed).Error);
        Assert.Equal([1f], session.Train(round: 1));
        Eventually(() => LinesOf("run-trouble") is [_]);
        Advance(SiteLifecycle.Retry);
        Assert.True(ExpectFollowed().Host is { Lane.Name: "lung", FollowsFailure: true });
    }

    [Fact]
    public async Task A_session_that_fails_at_its_start_stops_its_client()
    {
        PlayedAddress node = StartNode();
        node.ExpectAsk(Afresh).Answer(Step(PlayedAddress.Train, version: 1, PlayedSession.Unconnectable));
        node.ExpectReview().Answer(Accepted);

        node.ExpectSession().Expect<AggregatorMessage.Goodbye>();

        Assert.IsType<IOException>((await node.Closed).Error);
    }

    [Fact]
    public void An_unknown_step_is_logged_once_and_the_node_waits_for_the_next_one()
    {
        PlayedAddress node = StartNode();
        var unknown = new Announcement("heart", "distil", Version: 7, AnnouncementKind.Epilogue);

        node.ExpectAsk(Afresh).Answer(unknown);
        node.ExpectAsk(7).Answer(unknown);
        node.ExpectAsk(7).Answer(Training);

        node.ExpectReview().Answer(Accepted);
        Assert.Equal([1f], node.ExpectSession().Train(round: 1));
        Assert.Contains("a step of run heart that this node does not know", Assert.Single(LinesOf("passed-over")));
    }

    [Theory]
    [InlineData("/user/client/_site")]
    [InlineData("/user/client/_site/_queue")]
    public void A_review_survives_the_replacement_of_an_actor(string path)
    {
        PlayedAddress node = StartNode();
        node.ExpectAsk(Afresh).Answer(Training);
        var review = node.ExpectReview();
        IActorRef replaced = Watch(ActorAt(path));

        replaced.Tell(PoisonPill.Instance);
        ExpectTerminated(replaced);
        review.Answer(Accepted);

        Assert.Equal([1f], node.ExpectSession().Train(round: 1));
    }

    [Fact]
    public void A_sites_life_cycle_and_its_timer_outlive_the_actor()
    {
        StartNode();
        IActorRef site = Watch(ActorAt("/user/client/_site"));

        // Other cluster members can reach the path, so inputs that are sent to it are ignored.
        site.Tell(new SiteInput.Listed(["stray"], []));
        PlayedAddress lung = FollowLung();
        Assert.Equal("lung", lung.Host.Lane.Name);
        lung.ExpectAsk(Afresh).SetException(new IOException("the disk is full"));
        Eventually(() => LinesOf("run-trouble") is [_]);
        Advance(TimeSpan.Zero);

        Sys.Stop(site);
        ExpectTerminated(site);
        Advance(SiteLifecycle.Retry);

        Assert.Equal("lung", ExpectFollowed().Host.Lane.Name);
    }

    private static PlayedSession Join(PlayedAddress node)
    {
        node.ExpectAsk(Afresh).Answer(Training);
        node.ExpectReview().Answer(Accepted);
        return node.ExpectSession();
    }

    private PlayedAddress FollowLung()
    {
        ListRuns("lung");
        return ExpectFollowed();
    }
}
