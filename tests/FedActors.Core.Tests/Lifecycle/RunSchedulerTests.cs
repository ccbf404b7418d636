using FedActors.Core.Clients;
using FedActors.Core.Lifecycle;
using FedActors.Core.Rounds;

namespace FedActors.Core.Tests.Lifecycle;

public sealed class RunSchedulerTests
{
    private static readonly RunPlan Training = new([RunStep.Train, RunStep.Score]);
    private static readonly LifecycleState Running = new LifecycleState.Running(RunStep.Train);

    private readonly List<LifecycleEffect> _effects = [];
    private readonly List<SubmittedRun> _submitted = [];
    private RunScheduler _scheduler = new(placesMax: 2);
    private Instant _now;

    public RunSchedulerTests() => Connect("a", "b", "c");

    [Fact]
    public void A_run_that_waits_for_approval_gives_up_its_place_until_the_site_approves()
    {
        Submit("first", Training with { SitesMin = 3 });
        Submit("second", Training);
        Assert.IsType<LifecycleState.Queued>(Stored("second").State);

        Decide("first", "b", Acceptance.Waiting);
        Assert.Equal(new LifecycleState.Waiting(WaitReason.Approval, ["b"]), Stored("first").State);
        Assert.Equal(Running, Stored("second").State);

        Decide("first", "b", Acceptance.Accepted);
        Assert.Equal(Running, Stored("first").State);
        Assert.Equal(RunWish.Pause, Steered("second").Wish);
    }

    [Fact]
    public void A_run_that_a_listed_site_rejects_ends_as_declined_and_only_resume_reopens_it()
    {
        Submit("run", Training with { Sites = ["b"] });
        Decide("run", "b", Acceptance.Declined, DeclineCause.Rejected);
        Take(new LifecycleInput.StepEnded("run"));
        FailOver("a", "b", "c");

        Assert.Equal(RunOutcome.Declined, Stored("run").End?.Outcome);
        Assert.Single(_effects.OfType<LifecycleEffect.BeginStep>());
        Assert.Null(Stored("run").Reopen(ReopenCause.LimitRaised, "ada", _now));
        Assert.Equal("ada", Assert.Single(Stored("run").Reopen(ReopenCause.Resumed, "ada", _now)!.Reopenings).By);
    }

    [Theory]
    [InlineData(2, 1, "a", true)]
    [InlineData(null, 1, "a", false)]
    [InlineData(3, 1, "a", false)]
    [InlineData(2, 3, "a", false)]
    [InlineData(2, 1, "c", false)]
    public void A_run_begins_without_a_site_that_never_came_unless_its_minimum_masks_or_history_need_it(
        int? fewest, int masksMin, string core, bool begins)
    {
        Submit("run", Training with { SitesMin = 3, FewestSites = fewest, WaitMax = TimeSpan.FromSeconds(60) });
        Connect("a", "b");
        Take(new LifecycleInput.Stalled("run", new SiteNeed(["a", "b"]) { SitesMin = masksMin, Core = [core] }));
        Pass(59);
        Assert.Null(Stored("run").ShortStart);

        Pass(1);

        Assert.Equal((begins, !begins), (Stored("run").State == Running, IsInterrupted));
        Assert.Equal(begins ? ["c"] : null, Stored("run").ShortStart?.Missing);
    }

    [Theory]
    [InlineData("a", true)]
    [InlineData("c", false)]
    public void A_run_begins_at_once_without_a_failed_node_unless_its_site_is_in_the_core(string core, bool begins)
    {
        Submit("run", Training with { SitesMin = 3, FewestSites = 2, WaitMax = TimeSpan.FromSeconds(60) });
        Take(new LifecycleInput.Stalled("run", new SiteNeed(["a", "b"]) { Core = [core] }));
        Assert.Null(Stored("run").ShortStart);

        Fail("c", NodeFailure.Memory);

        Assert.Equal(begins ? ["c"] : null, Stored("run").ShortStart?.Missing);
        Assert.Equal((null, NodeFailure.Memory), (Stored("run").End, Stored("run").Failures!["c"]));
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(null, false)]
    public void A_site_with_other_tensors_ends_only_a_run_that_insists_on_it(int? fewest, bool begins)
    {
        Submit("run", Training with { SitesMin = 3, FewestSites = fewest, WaitMax = TimeSpan.FromSeconds(60) });
        Take(new LifecycleInput.Stalled("run", new SiteNeed(["a", "b"])));

        Take(new LifecycleInput.SiteDecided(
            "run", new SiteVerdict("c", Acceptance.Declined, DeclineCause.Misfit) { Failure = NodeFailure.Model }));
        Pass(2);

        Assert.Equal(begins ? ["c"] : null, Stored("run").ShortStart?.Missing);
        Assert.Equal(!begins, IsInterrupted);
    }

    [Fact]
    public void A_failed_site_counts_as_unable_until_it_decides_against_the_run()
    {
        Submit("run", Training with { SitesMin = 2 });
        Fail("c", NodeFailure.Memory);
        Decide("run", "c", Acceptance.Accepted);
        Assert.Equal(["c"], Stored("run").Unable);

        Decide("run", "c", Acceptance.Declined, DeclineCause.Rejected);

        Assert.Empty(Stored("run").Unable!);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_run_ends_at_once_only_if_all_of_its_sites_fail_alike(bool isAlike)
    {
        Submit("run", Training with { SitesMin = 2 });
        Take(new LifecycleInput.Progressed("run"));
        Take(new LifecycleInput.Stalled("run", new SiteNeed([])));
        Fail("a", NodeFailure.Disk);
        Fail("b", NodeFailure.Disk);
        Assert.False(IsInterrupted);

        Fail("c", isAlike ? NodeFailure.Disk : NodeFailure.Memory);

        Assert.Equal(isAlike, IsInterrupted);
    }

    [Fact]
    public void A_run_with_a_quorum_waits_only_for_its_core()
    {
        Submit("run", Training with { HasRounds = true });
        Connect("a");
        Take(new LifecycleInput.Stalled("run", new SiteNeed(["a"]) { Core = ["a", "b"] }));
        Pass(5);

        Assert.Equal(new LifecycleState.Waiting(WaitReason.Sites, ["b"]), Stored("run").State);
    }

    [Fact]
    public void A_failover_does_not_extend_the_longest_wait()
    {
        Connect("a", "b");
        Submit("run", Training with { SitesMin = 3, WaitMax = TimeSpan.FromSeconds(60) });
        Pass(59);
        FailOver("a", "b");
        Assert.Equal(new LifecycleEffect.StartTimer(TimeSpan.FromSeconds(1)), _effects[^1]);

        Pass(1);
        Take(new LifecycleInput.StepEnded("run"));
        Assert.Equal(RunOutcome.Expired, Stored("run").End?.Outcome);
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(25, false)]
    [InlineData(25, true)]
    public void A_site_that_rejoins_keeps_a_run_alive_only_if_rounds_commit(int secondsAway, bool commits)
    {
        Submit("run", Training with { SitesMin = 3, WaitMax = TimeSpan.FromSeconds(60), HasRounds = true });
        int waited = 0;
        for (; waited < 200 && !IsInterrupted; waited++)
        {
            if (waited % secondsAway == 0)
            {
                Connect("a", "b", "c");
                Take(new LifecycleInput.Progressed("run"));
                Take(commits ? new LifecycleInput.RoundCommitted("run") : new LifecycleInput.TimerFired());
                LoseSite();
            }

            Pass(1);
        }

        Assert.InRange(waited, commits ? 200 : 60, commits ? 200 : 61);
    }

    [Fact]
    public void A_wait_that_an_operator_ends_expires_the_run_and_its_model_is_scored()
    {
        Submit("run", Training with { SitesMin = 3, HasRounds = true });
        Take(new LifecycleInput.WaitEnded("run", "ada"));
        Assert.False(IsInterrupted);

        LoseSite();
        Pass(3);
        Take(new LifecycleInput.WaitEnded("run", "ada"));
        Take(new LifecycleInput.StepEnded("run"));
        Assert.Equal((RunOutcome.Expired, "ada ended the wait for c"), (Stored("run").End!.Outcome, Stored("run").End!.Detail));
        Assert.Contains(new LifecycleEffect.BeginStep("run", RunStep.Score), _effects);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 14)]
    public void An_automatic_wait_is_longer_before_the_first_round_and_lets_sites_find_a_new_leader(bool hasRounds, int days)
    {
        Submit("run", new RunPlan([RunStep.Describe, RunStep.Train])
        {
            SitesMin = 3, WaitMax = TimeSpan.FromDays(1), SetupWaitMax = TimeSpan.FromDays(14), HasRounds = hasRounds,
        });
        LoseSite();
        Pass(3);
        Assert.Equal(default(Instant) + TimeSpan.FromDays(days), Stored("run").WaitEnds);

        _now += TimeSpan.FromDays(days);
        FailOver();
        Pass(59);
        Assert.False(IsInterrupted);
        Pass(1);
        Assert.True(IsInterrupted);
    }

    [Fact]
    public void A_query_does_not_wait_for_a_site_that_has_answered_and_gone_offline()
    {
        Submit("run", Training with { HasRounds = true });
        Connect("a");
        Take(new LifecycleInput.Stalled("run", new SiteNeed(["a"]) { Required = ["a", "b", "c"], Answered = ["a", "b"] }));
        Pass(3);

        Assert.Equal(new LifecycleState.Waiting(WaitReason.Sites, ["c"]), Stored("run").State);
    }

    [Fact]
    public void The_latest_consent_of_each_site_outlasts_a_failover()
    {
        Submit("run", Training);
        Take(new LifecycleInput.ConsentStated("run", "a", true));
        Take(new LifecycleInput.ConsentStated("run", "c", true));
        FailOver("a", "b");
        Take(new LifecycleInput.ConsentStated("run", "a", false));

        Assert.Equal("c", Assert.Single(Stored("run").Consenting!));
    }

    [Fact]
    public void Training_expects_the_connected_sites_except_those_that_declined_under_an_earlier_leader()
    {
        Submit("run", Training);
        Assert.Equal(3, Steered("run").Expected);

        Decide("run", "c", Acceptance.Declined, DeclineCause.Policy);
        FailOver("a", "b", "c");
        Assert.Equal(2, Steered("run").Expected);
    }

    [Fact]
    public void Training_that_has_waited_for_an_hour_still_begins_with_all_sites_that_connect()
    {
        Connect();
        Submit("run", Training);
        Pass(3600);
        Connect("a", "b");

        Assert.Equal(2, Steered("run").Expected);
    }

    [Fact]
    public void An_outage_of_the_only_site_that_has_a_column_does_not_fail_the_run()
    {
        Submit("run", Training);
        Decide("run", "a", Acceptance.Accepted);
        Decide("run", "b", Acceptance.Declined, DeclineCause.NoColumn);
        Decide("run", "c", Acceptance.Declined, DeclineCause.NoColumn);
        Connect("b", "c");
        Pass(5);

        Assert.Equal(new LifecycleState.Waiting(WaitReason.Sites, ["a"]), Stored("run").State);
    }

    [Fact]
    public void A_waiting_run_passes_on_an_unspent_privacy_budget_once_its_step_has_ended()
    {
        Submit("first", Training with { SitesMin = 3, Population = "adults" });
        Submit("second", Training with { Population = "adults" });
        Decide("first", "b", Acceptance.Waiting);
        Assert.Contains(new LifecycleEffect.Interrupt("first"), _effects);
        Assert.Equal(new LifecycleState.Waiting(WaitReason.PrivacyBudget, ["first"]), Stored("second").State);

        Take(new LifecycleInput.StepEnded("first"));
        Assert.Equal(Running, Stored("second").State);
    }

    [Fact]
    public void A_stopped_run_is_scored_and_the_stop_does_not_apply_to_the_scoring()
    {
        Submit("run", Training);
        Take(new LifecycleInput.CommandGiven("run", RunWish.Stop, 1));
        Take(new LifecycleInput.StepEnded("run", LifecycleState.Ended.Of(RunEndReason.Stopped, "after 2 rounds")));

        Assert.Equal("after 2 rounds", Stored("run").End?.Detail);
        Assert.Equal(new LifecycleEffect.BeginStep("run", RunStep.Score), _effects[^1]);
        Assert.Equal(RunWish.Run, Steered("run").Wish);
    }

    [Fact]
    public void A_step_that_keeps_crashing_without_a_new_round_fails_its_run()
    {
        Submit("run", Training);
        for (int crash = 0; crash <= RunLifecycle.RestartsMax; crash++)
        {
            Assert.Null(Stored("run").End);
            Take(new LifecycleInput.StepCrashed("run", "no memory", Committed: 4));
            Pass(1 << crash);
        }

        Assert.Equal(LifecycleState.Ended.Of(RunEndReason.Failed, "no memory"), Stored("run").End);
    }

    [Fact]
    public void A_local_run_performs_its_steps_in_order_and_is_scored_even_if_it_fails()
    {
        var run = new LocalLifecycle("run", RunKind.Training, new RunPlan(RunPlan.OfTraining(false, true, true)));
        List<RunStep> steps = [];

        run.Perform(step =>
        {
            steps.Add(step);
            return step == RunStep.Train ? new RunEnd(RunEndReason.SteppedDown, 1, default, "fenced") : null;
        });

        Assert.Equal([RunStep.Validate, RunStep.Train, RunStep.Score], steps);
        Assert.Equal(RunOutcome.Failed, run.Outcome);
    }

    private bool IsInterrupted => _effects.OfType<LifecycleEffect.Interrupt>().Any();

    private void LoseSite()
    {
        Connect("a", "b");
        Take(new LifecycleInput.Stalled("run", new SiteNeed(["a", "b"])));
    }

    private RunRecord Stored(string run) =>
        _effects.OfType<LifecycleEffect.Store>().LastOrDefault(store => store.Record.Name == run)?.Record
        ?? new RunRecord(run, RunKind.Training) { SitesAtSubmission = 3 };

    private LifecycleEffect.Steer Steered(string run) => _effects.OfType<LifecycleEffect.Steer>().Last(steer => steer.Run == run);

    private void Take(LifecycleInput input) => _scheduler.Take(_now, input, _effects);

    private void Connect(params string[] sites) => Take(new LifecycleInput.RosterChanged(
        SiteRoster.Empty with { Known = new HashSet<string> { "a", "b", "c" }, Connected = sites.ToHashSet() }));

    private void Decide(string run, string site, Acceptance decision, DeclineCause? cause = null) =>
        Take(new LifecycleInput.SiteDecided(run, new SiteVerdict(site, decision, cause)));

    private void Fail(string site, NodeFailure failure) => Take(new LifecycleInput.SiteDecided(
        "run", new SiteVerdict(site, Acceptance.Declined, DeclineCause.Unavailable) { Failure = failure }));

    private void Submit(string run, RunPlan plan)
    {
        _submitted.Add(new SubmittedRun(_submitted.Count, Stored(run), plan));
        Take(new LifecycleInput.Submitted([_submitted[^1]]));
    }

    private void Pass(int seconds)
    {
        _now += TimeSpan.FromSeconds(seconds);
        Take(new LifecycleInput.TimerFired());
    }

    private void FailOver(params string[] connected)
    {
        _scheduler = new RunScheduler(placesMax: 2);
        Connect(connected);
        Take(new LifecycleInput.Submitted([.. _submitted.Select(run => run with { Record = Stored(run.Record.Name) })]));
    }
}
