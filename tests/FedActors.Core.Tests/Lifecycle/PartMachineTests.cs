using FedActors.Core.Lifecycle;
using static FedActors.Core.Lifecycle.PartEffect;
using static FedActors.Core.Lifecycle.PartInput;

namespace FedActors.Core.Tests.Lifecycle;

/// <summary>Each line gives the machine one input, and lists all effects that must follow.</summary>
public sealed class PartMachineTests
{
    private static readonly Announcement Train = new("run", "train", 7, AnnouncementKind.Step) { IsDescribed = true };
    private static readonly Announcement Judge = new("run", "judge", 8, AnnouncementKind.Epilogue);
    private static readonly Announcement End = new("run", "ended", 9, AnnouncementKind.End) { Ending = "all rounds are done" };
    private static readonly Reviewed Accepted = new(Acceptance.Accepted), Waiting = new(Acceptance.Waiting);
    private static readonly StartTimer Quietly = new(TimeSpan.FromMilliseconds(40)), Pause = new(TimeSpan.FromMilliseconds(500));
    private static readonly StartTimer NextCheck = new(TimeSpan.FromMilliseconds(250));
    private static readonly IOException Error = new("it has failed");
    private static readonly PartFailure Local = new(PartFailureKind.Local, Error), Refused = new(PartFailureKind.Refused, Error);
    private static readonly Close Failed = new(new PartEnd(PartEndKind.Failed, "it has failed", Error));

    private PartMachine _machine = new(leavesWithRun: false);

    [Fact]
    public void A_site_reviews_a_step_performs_it_and_waits_for_the_next()
    {
        Expect(new Start(), new Open());
        Expect(new Opened(), new Ask(-1));
        Expect(new Announced(Train), new Review(Train), Quietly);
        Expect(Accepted, new Perform(Train), NextCheck);
        Expect(new StepEnded(new StepOutcome.AwaitNext()), new Ask(Train.Version));
    }

    [Fact]
    public void The_announcement_that_came_with_the_list_of_runs_saves_a_request()
    {
        Expect(new Start(), new Open());
        Expect(new Opened(First: Train), new Review(Train), Quietly);
    }

    [Fact]
    public void Without_a_leader_the_node_pauses_and_then_asks_as_a_new_process_would()
    {
        BeginStep(Train);
        Take(new StepEnded(new StepOutcome.AwaitNext()));

        Expect(new Announced(null), Pause);
        Expect(new TimerFired(), new Ask(-1));
    }

    [Fact]
    public void A_slow_review_is_reported_repeatedly_so_that_the_run_does_not_start_without_the_site()
    {
        BeginReview(Train);

        Expect(new TimerFired(), new TellConsidering());
        Expect(new Announced(Train), Pause);
        Expect(new TimerFired(), new TellConsidering());
        Expect(new Announced(null), Pause);
        Expect(Accepted, new TellDecision());
        Expect(new Announced(Train), new Review(Train), Quietly);
        Expect(Accepted, new Perform(Train), NextCheck);
    }

    [Fact]
    public void A_decision_does_not_overtake_the_notice_that_the_site_is_considering()
    {
        BeginReview(Train);
        Expect(new TimerFired(), new TellConsidering());

        Expect(Accepted);
        Expect(new Announced(Train), new TellDecision());
    }

    [Fact]
    public void A_leader_that_describes_no_run_gets_no_decisions_because_it_would_misread_them()
    {
        Announcement bare = Train with { IsDescribed = false };
        BeginReview(bare);

        Expect(new TimerFired());
        Expect(Waiting, new Ask(bare.Version));
        Expect(new Announced(bare), new AwaitChange(), Pause);
        Expect(new DecisionChanged(), new Review(bare), Quietly);
        Expect(Accepted, new Perform(bare), NextCheck);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_site_that_waits_for_an_approval_or_a_place_repeats_its_decision_as_a_sign_of_life(bool isBusy)
    {
        Reviewed objection = isBusy ? new(Acceptance.Declined, DeclineCause.Busy) : Waiting;
        BeginReview(Train);

        Expect(objection, new TellDecision());
        Expect(new Announced(Train), new AwaitChange(), Pause);
        Expect(new TimerFired(), new Review(Train), Quietly, new CancelRequest());
        Expect(objection, new TellDecision());
    }

    [Fact]
    public void An_approval_is_noticed_at_once_and_the_leader_hears_of_it_before_the_step()
    {
        BeginReview(Train);
        Take(Waiting, new Announced(Train));

        Expect(new DecisionChanged(), new Review(Train), Quietly);
        Expect(Accepted, new TellDecision());
    }

    [Fact]
    public void A_site_that_refuses_a_run_polls_for_its_end_so_that_a_resumed_run_is_reviewed_afresh()
    {
        BeginReview(Train);

        Expect(new Reviewed(Acceptance.Declined, DeclineCause.Policy), new TellDecision());
        Expect(new Announced(Train), new Ask(Train.Version));
        Expect(new Announced(End), new ForgetRun(End));
    }

    [Fact]
    public void A_new_announcement_in_the_reply_to_an_objection_is_followed_without_a_wait()
    {
        Announcement next = Train with { Version = 8 };
        BeginReview(Train);
        Take(Waiting);

        Expect(new Announced(next), new Review(next), Quietly);
    }

    [Fact]
    public void A_leader_that_keeps_details_back_is_told_of_the_acceptance_first()
    {
        BeginReview(Train with { AwaitsAcceptance = true });

        Expect(Accepted, new TellDecision());
        Expect(new Announced(Train), new Review(Train), Quietly);
        Expect(Accepted, new Perform(Train), NextCheck);
    }

    [Fact]
    public void An_objection_that_the_leader_may_hold_from_an_earlier_process_is_withdrawn()
    {
        BeginStep(Train);

        Expect(new StepEnded(new StepOutcome.Answered(Train) { MayHoldObjection = true }), new Review(Train), Quietly);
        Expect(Accepted, new TellDecision());
    }

    [Fact]
    public void The_reply_to_a_step_is_followed_without_another_request()
    {
        BeginStep(Train);

        Expect(new StepEnded(new StepOutcome.Answered(Train)), new Review(Train), Quietly);
        Expect(Accepted, new Perform(Train), NextCheck);
        Expect(new StepEnded(new StepOutcome.Answered(null)), Pause);
    }

    [Fact]
    public void An_immediate_request_does_not_make_the_leader_take_the_node_for_a_new_process()
    {
        BeginStep(Train);

        Expect(new StepEnded(new StepOutcome.AskNow()), new Ask(0));
    }

    [Fact]
    public void The_acceptance_is_checked_during_a_step_because_an_approval_can_end_without_a_message()
    {
        BeginStep(Train);

        Expect(new TimerFired(), NextCheck, new CheckAcceptance());
        Expect(new TimerFired(), NextCheck, new CheckAcceptance());
    }

    [Theory]
    [InlineData("run.fold-2", "train")]
    [InlineData("run", "wait")]
    public void A_watched_step_is_superseded_by_another_step_or_stage_but_not_by_a_new_version(string step, string stage)
    {
        BeginStep(Train);

        Expect(new Watch(IsWanted: true), new Ask(7));
        Expect(new Announced(Train with { Version = 8 }), new Ask(8));
        Expect(new Announced(Train with { Step = step, Stage = stage, Version = 9 }), new Supersede());
        Expect(new StepEnded(new StepOutcome.AskNow()), new Ask(0));
    }

    [Fact]
    public void A_watch_outlasts_the_leader_and_resumes_after_half_a_second_with_the_latest_version()
    {
        BeginStep(Train);
        Take(new Watch(IsWanted: true), new Announced(Train with { Version = 8 }));

        Expect(new Announced(null), NextCheck, new CheckAcceptance());
        Expect(new TimerFired(), NextCheck, new CheckAcceptance());
        Expect(new TimerFired(), new Ask(8), NextCheck, new CheckAcceptance());
    }

    [Fact]
    public void A_refused_watch_ends_the_step_and_not_the_part()
    {
        BeginStep(Train);
        Take(new Watch(IsWanted: true));

        Expect(new RequestFailed(Refused), new Supersede());
    }

    [Fact]
    public void A_watch_ends_with_its_step_or_when_the_step_no_longer_wants_it()
    {
        BeginStep(Train);
        Take(new Watch(IsWanted: true));
        Expect(new Watch(IsWanted: false), new CancelRequest());
        Expect(new Announced(End));

        Take(new Watch(IsWanted: true));
        Expect(new StepEnded(new StepOutcome.Answered(null)), new CancelRequest(), Pause);
    }

    [Fact]
    public void A_step_that_fails_at_the_site_becomes_an_objection()
    {
        BeginStep(Train);

        Expect(new WorkFailed(Local), new Decline(Train, Error));
        Expect(new WorkDone(), new Review(Train), Quietly);
        Expect(new Reviewed(Acceptance.Declined, DeclineCause.Misfit), new TellDecision());
    }

    [Fact]
    public void A_node_that_must_exit_instead_of_declining_ends_the_part()
    {
        BeginStep(Train);
        Take(new WorkFailed(Local));

        Expect(new WorkFailed(Local), Failed);
    }

    [Fact]
    public void A_refusal_by_the_seed_nodes_during_a_step_is_no_fault_of_the_run()
    {
        BeginStep(Train);

        Expect(new WorkFailed(Refused), Failed);
    }

    [Fact]
    public void An_epilogue_needs_no_review_and_its_failure_declines_nothing()
    {
        Take(new Start(), new Opened());

        Expect(new Announced(Judge), new Perform(Judge), NextCheck);
        Expect(new WorkFailed(Local), Failed);
    }

    [Fact]
    public void The_default_address_waits_for_the_next_run()
    {
        Take(new Start(), new Opened());

        Expect(new Announced(End), new ForgetRun(End));
        Expect(new WorkDone(), new Ask(End.Version));
    }

    [Fact]
    public void An_address_is_left_when_a_run_has_ended_but_not_while_the_leader_is_idle()
    {
        _machine = new PartMachine(leavesWithRun: true);
        Take(new Start(), new Opened(), new Announced(End with { Ending = null }));
        Expect(new WorkDone(), new Ask(End.Version));

        Expect(new Announced(End), new ForgetRun(End));
        Expect(new WorkDone(), new Close(new PartEnd(PartEndKind.RunEnded, "all rounds are done")));
    }

    [Fact]
    public void A_node_with_a_task_keeps_a_session_until_a_run_needs_another_task()
    {
        Take(new Start());

        Expect(new Opened(HasTask: true), new Serve(), NextCheck);
        Expect(new TimerFired(), NextCheck, new CheckAcceptance());
        Expect(new RunMissed(End));
        Expect(new WorkDone(), new Ask(-1));
    }

    [Fact]
    public void A_node_that_exits_with_its_run_also_exits_with_a_run_that_its_session_has_missed()
    {
        _machine = new PartMachine(leavesWithRun: true);
        Take(new Start(), new Opened(HasTask: true));

        Expect(new RunMissed(End with { Ending = null }));
        Expect(new RunMissed(End), new Close(new PartEnd(PartEndKind.RunEnded, "all rounds are done")));
    }

    [Fact]
    public void A_refused_request_ends_the_part()
    {
        Take(new Start(), new Opened());

        Expect(new RequestFailed(Refused), Failed);
    }

    [Fact]
    public void A_failed_review_ends_the_part()
    {
        BeginReview(Train);

        Expect(new WorkFailed(Local), Failed);
    }

    [Fact]
    public void A_stop_ends_a_step_and_nothing_is_asked_afterwards()
    {
        var stop = new PartEnd(PartEndKind.NodeStopped, "the node is stopping");
        BeginStep(Train);

        Expect(new Leave(stop), new Close(stop));
        Expect(new StepEnded(new StepOutcome.AskNow()));
    }

    private void BeginReview(Announcement step) => Take(new Start(), new Opened(), new Announced(step));

    private void BeginStep(Announcement step)
    {
        BeginReview(step);
        Take(Accepted);
    }

    private void Take(params PartInput[] inputs) => Array.ForEach(inputs, input => _machine.Take(input, []));

    private void Expect(PartInput input, params PartEffect[] expected)
    {
        List<PartEffect> effects = [];
        _machine.Take(input, effects);
        Assert.Equal(expected, effects);
    }
}
