using Contracts;
using FedActors.Configuration.Tabular;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Lifecycle;
using FedActors.Core.Rounds;
using FedActors.Core.Vectors;
using FedActors.Network.Admin;
using FedActors.Seed.Hosting;
using FedActors.Seed.Page;
using FedActors.Seed.State;

namespace FedActors.Seed.Tests.Hosting;

public sealed class SeedStateTests : IDisposable
{
    private readonly SeedState _state = new(() => new Instant(0), Options("trial"));

    [Fact]
    public void A_leader_tells_of_its_run()
    {
        Lead();
        _state.Current.Resume(new Epoch(3), null, RunWish.Run);
        _state.Current.Hear(new RunEvent.MemberJoined(new ClientId(4), new Incarnation(1), 1));
        _state.Current.Hear(new RunEvent.Paused());
        SeedStatus status = Status();
        Assert.Equal(("leading", 3L, "seed-1", 1), (status.Standing, status.Epoch, status.Leader, status.Members));
        Assert.Equal(("trial", RunPhase.Paused, RunWish.Pause), (status.Run!.RunId, status.Run.Phase, status.Run.Wish));
        _state.Current.End(new RunEnd(RunEndReason.Stopped, 7, default, "enough"));
        Assert.Equal((RunPhase.Ended, RunWish.Stop, 7), (Status().Run!.Phase, Status().Run!.Wish, Status().Run!.Committed));
    }

    [Fact]
    public void A_new_leader_tells_what_the_journal_says_and_nothing_before_it_has_read_it()
    {
        Lead();
        Assert.Null(Status().Run);
        _state.Current.Resume(new Epoch(2), null, RunWish.Run);
        Assert.Null(Status().Run);
        _state.Current.Resume(new Epoch(3), Records.Make(41, new Epoch(2), null), RunWish.Pause);
        Assert.Equal((41, RunWish.Pause), (Status().Run!.Committed, Status().Run!.Wish));
    }

    [Fact]
    public void A_member_that_fell_silent_is_suspected_while_its_connection_stands()
    {
        (ClientId client, Incarnation first, Incarnation second) = (new ClientId(4), new Incarnation(1), new Incarnation(2));
        Lead();
        Assert.Equal("connected", _state.Current.StateOf(client, first));
        _state.Current.Hear(new RunEvent.MemberJoined(client, first, 1));
        Assert.Equal("idle", _state.Current.StateOf(client, first));
        _state.Current.Hear(new RunEvent.MemberLeft(client, first, 0, "silent for 9 s"));
        Assert.Equal(("suspected", "connected"), (_state.Current.StateOf(client, first), _state.Current.StateOf(client, second)));
        _state.Current.Hear(new RunEvent.MemberJoined(client, second, 1));
        Assert.Equal("idle", _state.Current.StateOf(client, second));
    }

    [Fact]
    public void A_run_that_is_over_says_why()
    {
        Lead();
        Assert.False(_state.Current.HasEnded);
        _state.Current.End(new RunEnd(RunEndReason.Stopped, 7, default, "an operator stopped it"));
        Assert.Equal(("it has ended: an operator stopped it", true), (Status().Run!.Detail, _state.Current.HasEnded));
    }

    [Fact]
    public void What_a_run_waits_for_and_why_it_makes_no_headway_is_told_until_a_round_is_committed()
    {
        Lead();
        _state.Current.Resume(new Epoch(3), null, RunWish.Run);
        _state.Current.Hear(new RunEvent.WaitingForMembers(1, 2));
        Assert.Equal("waiting for nodes: 1 of 2 can take part", Status().Run!.Detail);
        _state.Current.Hear(new RunEvent.RoundStarted(Plan(attempt: 1)));
        Assert.Null(Status().Run!.Detail);
        _state.Current.Hear(new RunEvent.RoundFailed(new RoundNumber(1), 1, "it is repeated") { HasWrapped = true });
        Assert.Null(Status().Run!.Detail);
        _state.Current.Hear(new RunEvent.RoundFailed(new RoundNumber(1), 1, "0 of 2 updates came."));
        _state.Current.Hear(new RunEvent.RoundStarted(Plan(attempt: 2)));
        Assert.Equal("round 1, attempt 1 failed: 0 of 2 updates came", Status().Run!.Detail);
        SeedStatus before = Status();
        _state.Current.Hear(new RunEvent.SlotEnded(Plan(attempt: 2).KeyOf(0), new ClientId(1), SlotOutcome.Counted, null));
        var member = new MemberRow(1, "anna", 1, "working", null, null, null, null, null);
        Assert.Equal([(0, "working"), (1, "idle")], new[] { before, Status() }.Select(status => (status.Run!.Round!.Counted, RunPage.StateOf(member, status.Run.Round))));
        _state.Current.Hear(new RunEvent.RoundCommitted(Records.Make(1, new Epoch(3), null)));
        Assert.Null(Status().Run!.Detail);
        _state.Current.End(new RunEnd(RunEndReason.Stopped, 1, default, "an operator stopped it"));
        Assert.Equal("it has ended: an operator stopped it", Status().Run!.Detail);
    }

    [Fact]
    public void A_quorum_above_the_nodes_is_told_with_those_that_can_deliver()
    {
        Lead();
        _state.Current.Resume(new Epoch(3), null, RunWish.Run);
        _state.Current.Hear(new RunEvent.WaitingForMembers(0, 5));
        _state.Current.Hear(new RunEvent.MemberJoined(new ClientId(0), default, 1));
        _state.Current.Hear(new RunEvent.MemberJoined(new ClientId(1), default, 2));
        Assert.Equal("waiting for nodes: a round needs 5 updates (run.uploads-min), but the available nodes can deliver only 2", Status().Run!.Detail);
        _state.Current.Hear(new RunEvent.MemberUnfit(new ClientId(1), default, "too little memory"));
        Assert.EndsWith("but the available nodes can deliver only 1. client-1 is connected but cannot be selected: too little memory", Status().Run!.Detail, StringComparison.Ordinal);
        _state.Current.Hear(new RunEvent.RoundStarted(Plan(attempt: 1)));
        _state.Current.Hear(new RunEvent.MemberJoined(new ClientId(2), default, 3));
        Assert.Null(Status().Run!.Detail);
    }

    [Fact]
    public void Nodes_that_remember_more_than_the_store_are_explained()
    {
        Lead();
        _state.Current.Resume(new Epoch(3), null, RunWish.Run);
        _state.Current.Hear(new RunEvent.RoundFailed(
            new RoundNumber(1), 1, "0 of 2 selected sites delivered. First reason given, by client-1: policy: chain")
        {
            Refusal = Core.TaskRefusal.Chain,
        });
        Assert.EndsWith("give it another name, or delete the file memory.json in each node's state directory (node.state)", Status().Run!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_follower_names_the_leader_and_no_run()
    {
        Lead();
        _state.NotLead(("seed-2", "https://seed-2:7443"), new Epoch(4));
        SeedStatus status = Status();
        Assert.Equal(("following", 4L, "seed-2", null, null), (status.Standing, status.Epoch, status.Leader, status.Members, status.Run));
    }

    [Fact]
    public void A_store_that_does_not_answer_is_an_alarm_until_it_does()
    {
        _state.Hear(new LeadershipEvent.StoreLost("no route to host.", new Instant(0)));
        SeedStatus lost = Status();
        Assert.False(lost.Store.IsReachable);
        Assert.Contains("no route to host", Assert.Single(lost.Alarms), StringComparison.Ordinal);
        _state.Hear(new LeadershipEvent.StoreBack(new Instant(0), 3));
        Assert.True(Status().Store.IsReachable);
        Assert.Empty(Status().Alarms);
    }

    [Fact]
    public void A_round_that_the_store_does_not_take_is_an_alarm_until_it_is_committed()
    {
        Lead();
        _state.Current.Resume(new Epoch(3), null, RunWish.Run);
        _state.Current.Hear(new RunEvent.RoundStarted(Plan(attempt: 1)));
        _state.Current.Hear(new RunEvent.JournalTrouble(new RoundNumber(1), "The disk is full."));
        string first = Assert.Single(Status().Alarms);
        Assert.Matches(@"^store-trouble: the store has not accepted round 1 since \d{4}-\d\d-\d\d \d\d:\d\d:\d\dZ: The disk is full\. The run is stalled; .*\.$", first);
        Assert.True(Status().Store.IsReachable);
        _state.Current.Hear(new RunEvent.JournalTrouble(new RoundNumber(1), "The disk is full."));
        Assert.Equal(first, Assert.Single(Status().Alarms));
        _state.Current.Hear(new RunEvent.RoundCommitted(Records.Make(1, new Epoch(3), null)));
        Assert.Empty(Status().Alarms);
    }

    [Fact]
    public void What_the_store_refuses_a_leader_that_has_stepped_down_is_no_alarm()
    {
        Lead();
        _state.Current.Hear(new RunEvent.JournalTrouble(new RoundNumber(1), "The disk is full."));
        _state.NotLead(null, null);
        _state.Current.Hear(new RunEvent.JournalTrouble(new RoundNumber(1), "The disk is full."));
        Assert.Empty(Status().Alarms);
    }

    private static Configuration.Options.FederationOptions Options(string name) =>
        TabularSettings.Reader.ReadText(
            $"name = {name}, run {{ rounds = 10, cohort = 5, members-min = 2, uploads-min = 5 }}", "run.conf");

    private void Lead()
    {
        _state.Lead("seed-1", "https://seed-1:7443", new Epoch(3));
        _state.Add(Options("trial"), record: null);
    }

    private static RoundPlan Plan(int attempt) => new()
    {
        Round = new RoundNumber(1),
        Attempt = attempt,
        Model = default,
        Slots = [new PlannedSlot(new ClientId(1), new Incarnation(1), 10)],
        UploadsWanted = 1,
        UploadsMin = 1,
        StartedAt = new Instant(0),
        Deadline = new Instant(1),
        Scale = FixedPointScale.For(2, 1000, 10_000),
        Local = new LocalTraining(),
    };

    [Fact]
    public void A_run_whose_model_nodes_refuse_names_the_mismatch_to_operators_only()
    {
        Lead();
        _state.Current.Resume(new Epoch(3), null, RunWish.Run);
        _state.Current.Hear(new RunEvent.WaitingForMembers(0, 2));
        RunStatus Told() => _state.Current.TakeSnapshot(
            [new(new ClientId(1), "anna", "before", "other"), new(new ClientId(2), "ben", "trial", "w[3] where the run has w[2]"), new(new ClientId(3), "carla", "trial", "other")], _ => null)!.RenderStatus();
        Assert.Equal("waiting for nodes: 0 of 2 can take part. 2 nodes refuse the run's model; ben reports: w[3] where the run has w[2]", Told().Detail);
        Assert.StartsWith("stop this run", Told().Next, StringComparison.Ordinal);
        Assert.Equal("waiting until enough sites can take part", Told().DetailForSites);
        _state.Current.Hear(new RunEvent.RoundStarted(Plan(attempt: 1)));
        Assert.Null(Told().Detail);
    }

    [Fact]
    public void The_next_run_begins_without_members()
    {
        Lead();
        _state.Current.Hear(new RunEvent.MemberJoined(new ClientId(4), new Incarnation(1), 1));
        _state.Current.End(new RunEnd(RunEndReason.Stopped, 1, default, "enough"));
        _state.Add(Options("second"), record: null);
        Assert.Equal(0, Status().Members);
    }

    [Fact]
    public void A_member_without_examples_is_named_and_not_counted_until_it_has_some()
    {
        Lead();
        _state.Current.Resume(new Epoch(3), null, RunWish.Run);
        _state.Current.Hear(new RunEvent.WaitingForMembers(0, 2));
        _state.Current.Hear(new RunEvent.MemberJoined(new ClientId(0), default, 1));
        _state.Current.Hear(new RunEvent.MemberJoined(new ClientId(1), default, 2));
        _state.Current.Hear(new RunEvent.MemberEmpty(new ClientId(1), "it has no examples"));
        Assert.Equal("waiting for nodes: 1 of 2 can take part. client-1 is connected but cannot be selected: it has no examples", Status().Run!.Detail);
        Assert.DoesNotContain("client-1", Status().Run!.DetailForSites, StringComparison.Ordinal);

        _state.Current.Hear(new RunEvent.MemberEmpty(new ClientId(1), null));
        Assert.Equal("idle", _state.Current.StateOf(new ClientId(1), default));
    }

    [Theory]
    [InlineData(150, 3, true), InlineData(150, 49, true), InlineData(150, 60, false), InlineData(176, 3, false)]
    public void Only_a_node_that_left_in_a_recent_standstill_may_be_reconnecting(int now, int absence, bool mayBe)
    {
        using var state = new SeedState(() => new Instant(now * 1_000_000L), Options("trial"))
        {
            Standstills = () => [new Standstill(100_000_000, 145_000_000)],
        };

        Assert.Equal(mayBe, state.MayBeReconnecting(TimeSpan.FromSeconds(absence)));
    }

    public void Dispose() => _state.Dispose();

    private SeedStatus Status() => _state.Status("seed-1", "fedactors 0", DateTimeOffset.UnixEpoch, 0, "sqlite", []);
}
