using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Identity;
using FedActors.Core.Lifecycle;
using FedActors.Core.Metrics;
using FedActors.Core.Pacing;
using FedActors.Core.Rounds;
using FedActors.Network.Admin;
using FedActors.Reports.Views;
using FedActors.Seed.Page;
using FedActors.Seed.State;

namespace FedActors.Seed.Tests.Page;

/// <summary>What the seed node concludes for the dashboard, which only displays it.</summary>
public sealed class AccountTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly RunStatus Running = new("trial", RunWish.Run, RunPhase.Collecting, 12, 62, null, null, null);

    private static readonly FederationOptions Options =
        TabularSettings.Reader.ReadText("name = trial, data.source = declared, run { rounds = 62, cohort = 3 }", "run.conf");

    [Theory]
    [InlineData("suspected", "Silence", false, "silent for 12.0 s", "Missing")]
    [InlineData("suspected", null, false, "silent for 12.0 s", "Missing")]
    [InlineData("away", "Disconnection", false, "dropout for 12.0 s (its connection ended)", "Missing")]
    [InlineData("away", "Disconnection", true, "dropout from round 9 (its connection ended)", "Warning")]
    [InlineData("away", null, true, "done", "None")]
    [InlineData("working", "Late", false, "straggler (still working at the deadline)", "Warning")]
    [InlineData("idle", "Unanswered", false, "silent", "Warning")]
    [InlineData("idle", null, false, "idle", "None")]
    public void A_site_has_the_state_of_the_account(string session, string? cause, bool isOver, string text, string attention)
    {
        DateTimeOffset since = Now.AddSeconds(-12);
        var member = new MemberRow(0, "anna", 1, session, 100, null, null, null, since) { SilentSince = since };
        SiteEvent? state = cause is null ? null : new SiteEvent(Enum.Parse<IncidentCause>(cause), 9, 12) { IsCurrent = true };

        Assert.Equal(new SiteStatus(text, Enum.Parse<Attention>(attention)), SiteStatus.Describe(member, state, isOver, Now));
    }

    [Fact]
    public void A_missing_site_changes_the_badge_and_raises_an_alarm_that_says_whether_rounds_continue()
    {
        PageSite[] sites = [Site(0, "anna", 47, 0.1) with { Status = new("silent", Attention.Missing), HasOutage = true }];
        string Impact(RunStatus run) => Assert.Single(PageAlarm.ListMissing(run, sites)).Concerns;

        Assert.Equal("Rounds continue without it", Impact(Running));
        Assert.Equal("The round is waiting for a silent site", Impact(Running with { AwaitsSilentSite = true }));
        Assert.Equal("Rounds continue without it", Impact(Running with { Phase = RunPhase.Closing }));
        Assert.Equal("Rounds continue without it", Impact(Running with { Detail = "dora is deciding whether to take part" }));
        Assert.Equal("The run is paused", Impact(Running with { Phase = RunPhase.Paused }));
        Assert.Equal("No round is completing", Impact(Running with { Phase = RunPhase.Waiting }));
        Assert.Equal("No round is completing", Impact(Running with { IsFailing = true }));
        Assert.Equal(new PageBadge("Running, 2 sites missing", "warn"), PageBadge.Choose(PageRun.Of(Running), missing: 2));
        Assert.Equal(new PageBadge("Failing", "bad"), PageBadge.Choose(PageRun.Of(Running with { IsFailing = true }), 2));
        Assert.Equal("Stopped", PageRun.Of(Running with { Phase = RunPhase.Ended, Wish = RunWish.Stop }).Badge.Label);
    }

    [Theory]
    [InlineData("connected", null, true)]
    [InlineData("connected", "Goodbye", true)]
    [InlineData("away", "Goodbye", false)]
    public void A_node_that_is_new_or_back_is_joining_and_raises_no_alarm(string session, string? cause, bool isJoining)
    {
        var member = new MemberRow(0, "anna", 1, session, 100, null, null, null, Now);
        SiteEvent? state = cause is null ? null : new SiteEvent(Enum.Parse<IncidentCause>(cause), 2, 12) { IsCurrent = true };
        SiteStatus status = SiteStatus.Describe(member, state, isOver: false, Now, mayJoin: true);
        PageSite[] sites = [Site(0, "anna", 100, 0.1) with { Status = status, HasOutage = state is not null }];
        SiteShare[] account = [new(0, "anna", 0.3, 0.01, 1, 11, null) { IsLeftOut = true, Finding = "anna was absent" }];

        Assert.Equal(isJoining, status.Text == "joining");
        Assert.Equal(isJoining, PageAlarm.ListMissing(Running, sites) is []);
        Assert.Equal(isJoining, !PageAlarm.ListLeftOut(account, sites).Any());
    }

    [Fact]
    public void A_frozen_site_gets_no_second_piece_of_advice_below_that_of_the_run()
    {
        PageSite[] sites = [Site(0, "anna", 47, 0.1) with { Status = new("silent", Attention.Missing), HasOutage = true }];
        RunStatus waiting = Running with { AwaitsSilentSite = true, Next = "check the machine" };

        Assert.Equal(
            new PageAlarm("Site anna is missing: silent", "The round is waiting for a silent site", Next: null),
            Assert.Single(PageAlarm.ListMissing(waiting, sites)));
        Assert.NotNull(Assert.Single(PageAlarm.ListMissing(Running, sites)).Next);
        Assert.Equal(
            "restore anna with `fedactors local trial restore anna`",
            Assert.Single(PageAlarm.ListMissing(Running, sites, new LocalNodes("trial"))).Next);
    }

    [Fact]
    public void Rows_explain_the_slowest_site_and_a_missing_site_is_not_called_slow()
    {
        var delay = new PageDelay(Client: 1, Seconds: 3.6, Share: 0.52, Rounds: 12, Last: 11);
        PageSite ben = Site(1, "ben", 869, 0.58);
        string? Describe(PageSite slow, RunStatus run) =>
            new PaceText(run, new PagePacing("automatic", null, false), [slow, Site(2, "carla", 223, 0.28)]).Describe(delay);

        Assert.StartsWith("ben finished last in 11 of the last 12 rounds", Describe(ben, Running));
        Assert.Contains("more training rows: 869", Describe(ben, Running));
        Assert.Contains("Check its machine", Describe(ben with { Examples = 230 }, Running));
        Assert.Null(Describe(ben with { Status = new("silent", Attention.Missing) }, Running));
        Assert.Equal(
            "Round 13 cannot complete without ben.",
            Describe(ben with { HasMissedOpenRound = true }, Running with { IsFailing = true }));
    }

    [Fact]
    public void A_wait_for_a_slow_task_becomes_the_shorter_wait_for_a_silent_site()
    {
        var activity = new RunActivity
        {
            Phase = RunPhase.Collecting, Committed = 70, Notice = new RunNotice.SlowSites("anna", TimeSpan.FromHours(1)),
        };
        var cluster = new ClusterFacts(Options) { Awaited = new(["anna"], TimeSpan.FromSeconds(24)) };

        RunView view = RunView.Build(new RunFacts(activity) { Cluster = cluster });

        Assert.Equal("anna is silent; the round waits for at most 24.0 s more", ConditionText.Explain(view.State));
        Assert.DoesNotContain("no action", view.Advice!.Render("trial"));
    }

    [Fact]
    public void The_time_left_follows_the_recent_rounds_without_the_longest_pause()
    {
        var activity = new RunActivity();
        for (int round = 1; round <= 12; round++)
        {
            long start = (round > 6 ? 900 : 0) + (2 * round);
            RoundRecord record = Contracts.Records.Make(round, new Epoch(1), null) with
            {
                StartedAt = new Instant(start * 1_000_000), ClosedAt = new Instant((start + 2) * 1_000_000),
            };
            activity = activity.Apply(new RunEvent.RoundCommitted(record), Options, cohort: null);
        }

        TimeLeft? Estimate(RunPhase phase) =>
            RunView.Build(new RunFacts(activity with { Phase = phase }) { Cluster = new ClusterFacts(Options) }).TimeLeft;
        Assert.Equal(100, Estimate(RunPhase.Collecting)?.Seconds);
        Assert.Null(Estimate(RunPhase.Waiting));
    }

    [Fact]
    public void A_validation_curve_that_ends_says_why()
    {
        RunStatus run = Running with { ValidationEnd = 57 };

        Assert.Contains("ends at round 57", Assert.Single(CurveEnds.Explain(run, "validation-loss", [])));
        Assert.Empty(CurveEnds.Explain(run, "accuracy", []));
    }

    private static PageSite Site(int client, string name, long rows, double seconds) =>
        new(client, name, "idle", null, rows, 12, 12, [], []) { Status = new("idle", Attention.None), TaskSeconds = seconds };
}
