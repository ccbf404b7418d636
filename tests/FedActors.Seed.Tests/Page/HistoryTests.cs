using Contracts;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Federation.InProcess;
using FedActors.Daemon.Logging;
using FedActors.Seed.State;
using Microsoft.Extensions.Logging;

namespace FedActors.Seed.Tests.Page;

/// <summary>Tests that the dashboard's history stays bounded however long a run lasts.</summary>
public sealed class HistoryTests
{
    private static readonly ClientId Client = new(3);

    [Fact]
    public void A_site_keeps_its_last_tasks_and_a_thinned_line_from_its_first_judgement()
    {
        var history = new SiteHistory();
        history.Begin("trial");
        for (int round = 1; round <= 200; round++)
        {
            history.Hear("trial", Client, new CentreReport(round, Accuracy: round / 200.0));
            history.Hear("trial", Client, new CentreReport(round, Accuracy: round / 200.0));
            history.Hear("the run before", Client, new CentreReport(round, Accuracy: 0));
        }

        IReadOnlyList<double[]> points = history.Of("trial", Client, "accuracy", after: 0, history.Heard).Judged;
        Assert.InRange(points.Count, 30, 60);
        Assert.Equal((1, 200, 1), (points[0][0], points[^1][0], points[^1][1]));
        Assert.Equal(points.Select(point => point[0]).Distinct().Order(), points.Select(point => point[0]));
        Assert.Equal([200], history.Of("trial", Client, "accuracy", history.Heard - 1, history.Heard).Judged.Select(point => point[0]));
        Assert.Empty(history.Of("another", Client, "accuracy", after: 0, history.Heard).Judged);
    }

    [Fact]
    public void What_a_site_says_with_its_update_and_later_of_one_model_stands_together()
    {
        var history = new SiteHistory();
        history.Begin("trial");
        var key = new TaskKey(new RoundNumber(5), 1, 0);
        history.Hear("trial", default, new RunEvent.ClientAsked(key, Client));
        history.Hear("trial", default, new RunEvent.SlotEnded(key, Client, SlotOutcome.Counted, null) { Score = new SiteScore(ModelMeasure.Auc, 0.75) });
        history.Hear("trial", Client, new CentreReport(4, Accuracy: 0.5));
        Assert.Equal(["accuracy", "auc"], history.Measures("trial"));
        Assert.All([("auc", 0.75), ("accuracy", 0.5)], said => Assert.Equal([4, said.Item2], Assert.Single(history.Of("trial", Client, said.Item1, 0, history.Heard).Judged)));
    }

    [Fact]
    public void Sites_together_are_each_counted_with_the_last_model_that_they_have_judged()
    {
        var history = new SiteHistory();
        history.Begin("trial");
        history.Hear("trial", new ClientId(1), Scored(round: 1, right: 1, wrong: 3));
        history.Hear("trial", new ClientId(2), Scored(round: 2, right: 4, wrong: 0));
        history.Hear("trial", new ClientId(1), Scored(round: 3, right: 3, wrong: 1));
        Assert.Equal([[1, 0.25], [2, 0.625], [3, 0.875]], history.Together("trial", "accuracy", 0, history.Heard));
    }

    [Fact]
    public void Tasks_take_as_long_as_the_seed_waits_for_them()
    {
        var history = new SiteHistory();
        var client = new ClientId(5);
        for (int round = 1; round <= 50; round++)
        {
            var key = new TaskKey(new RoundNumber(round), 1, 0);
            history.Hear("trial", new Instant(round * 10_000_000), new RunEvent.ClientAsked(key, client));
            history.Hear("trial", new Instant((round * 10_000_000) + 2_500_000), new RunEvent.SlotEnded(key, client, round == 50 ? SlotOutcome.Straggler : SlotOutcome.Counted, null));
        }

        IReadOnlyList<SiteTask> tasks = history.Of("trial", client, "loss", after: 0, history.Heard).Tasks;
        Assert.Equal((10, 41, 2.5), (tasks.Count, tasks[0].Round, tasks[0].Seconds));
        Assert.Equal(new SiteTask(50, 2.5, SlotOutcome.Straggler, history.Heard), tasks[^1]);

        history.Hear("trial", new Instant(507_000_000), new RunEvent.UpdateLate(new(new RoundNumber(50), 1, 0), client, true));
        Assert.Equal(7, Assert.Single(history.Of("trial", client, "loss", history.Heard - 1, history.Heard).Tasks).Seconds);
    }

    [Theory]
    [InlineData("a fraction of a second", null, 0, 0.06, 0.06, 0.087)]
    [InlineData("somebody is always last", null, 0, 20.0, 24.0, 30.0)]
    [InlineData("each round waits", 2, 30, 5.0, 6.0, 9.0)]
    [InlineData("quick rounds", 1, 3, 0.16, 0.58, 0.28)]
    [InlineData("two are slow", null, 0, 0.16, 2.0, 2.1)]
    [InlineData("frozen once", 2, 39.98, 0.02, 0.02, 0.02)]
    public void Who_holds_the_others_up_is_told_where_it_matters_and_is_no_chance(string which, int? expected, double waited, params double[] seconds)
    {
        var history = new SiteHistory();
        for (int round = 1; round <= 10; round++)
        {
            for (int site = 0; site < 3; site++)
            {
                var key = new TaskKey(new RoundNumber(round), 1, site);
                double took = which == "frozen once" && round == 7 && site == 2 ? 40 : seconds[which == "somebody is always last" ? (site + round) % 3 : site];
                history.Hear("trial", default, new RunEvent.ClientAsked(key, new ClientId(site)));
                history.Hear("trial", new Instant((long)(took * 1_000_000)), new RunEvent.SlotEnded(key, new ClientId(site), took == 40 ? SlotOutcome.DroppedOut : SlotOutcome.Counted, null));
            }

            history.Hear("trial", default, new RunEvent.RoundCommitted(Records.Make(round, new Epoch(1), null)));
        }

        PageDelay? delay = history.Delay("trial");
        Assert.Equal((expected, waited), (delay?.Client, delay?.Seconds ?? 0));
        Assert.Null(history.Delay("another"));
    }

    [Fact]
    public void A_standstill_of_the_seed_node_is_no_part_of_a_task()
    {
        var history = new SiteHistory();
        (TaskKey key, ClientId site) = (new TaskKey(new RoundNumber(1), 1, 0), new ClientId(0));

        history.Hear("trial", default, new RunEvent.ClientAsked(key, site));
        history.Hear("trial", new Instant(46_000_000), new RunEvent.Postponed(TimeSpan.FromSeconds(45), Plan: null));
        history.Hear("trial", new Instant(47_000_000), new RunEvent.SlotEnded(key, site, SlotOutcome.Counted, null));

        Assert.Equal(2, Assert.Single(history.ListTasks("trial", site)).Seconds);
    }

    [Fact]
    public void The_site_that_is_usually_last_is_named_from_the_third_round_on_although_another_started_slowly()
    {
        var waits = new RoundWaits();
        for (int round = 1; round <= 60; round++)
        {
            waits.Add(round, new ClientId(0), round == 1 ? 5.5 : 0.28, SlotOutcome.Counted);
            waits.Add(round, Client, 0.58, SlotOutcome.Counted);
            waits.Commit(round);
            Assert.Equal(round < 3 ? null : Client.Value, waits.Longest()?.Client);
        }

        Assert.Equal(new PageDelay(Client.Value, Seconds: 6, Share: 0.517, Rounds: 20, Last: 20), waits.Longest());
    }

    [Fact]
    public void A_site_that_is_last_whenever_it_is_asked_is_named_although_most_rounds_ask_others()
    {
        var waits = new RoundWaits();
        for (int round = 1; round <= 20; round++)
        {
            waits.Add(round, new ClientId(0), 0.28, SlotOutcome.Counted);
            waits.Add(round, round % 3 == 0 ? Client : new ClientId(1), round % 3 == 0 ? 0.78 : 0.16, SlotOutcome.Counted);
            waits.Commit(round);
        }

        Assert.Equal((Client.Value, 6), (waits.Longest()?.Client, waits.Longest()?.Last));
    }

    [Fact]
    public void A_site_that_trains_alone_holds_nobody_up()
    {
        var waits = new RoundWaits();
        for (int round = 1; round <= 5; round++)
        {
            waits.Add(round, Client, 30, SlotOutcome.Counted);
            waits.Commit(round);
        }

        Assert.Null(waits.Longest());
    }

    [Fact]
    public void A_regions_record_without_tasks_is_a_round_that_it_was_not_in()
    {
        var journal = new MemoryJournal();
        RoundRecord first = Records.Make(1, new Epoch(1), null) with { Cohort = [], Stragglers = [] };
        journal.TakeLease(first.RunId);
        journal.Append(first);
        journal.Append(Records.Make(2, new Epoch(1), first));
        var history = new RoundHistory();
        history.CatchUp(first.RunId, journal);
        Assert.Equal([true, false], history.After(first.RunId, 0, null, isOfOperator: true, isRegion: true).Skipped);
        Assert.Null(history.After(first.RunId, 0, null, isOfOperator: true, isRegion: false).Skipped);
    }

    [Fact]
    public void Commits_are_followed_without_gaps_and_late_updates_are_counted_apart()
    {
        static AcceptedUpdate Update(int round) => new(new(new RoundNumber(round), 1, 0), Client, default, 10, 10, default);
        var rounds = new CommittedRounds();
        rounds.Follow(Records.Make(1, new Epoch(1), null));
        rounds.Follow(Records.Make(2, new Epoch(1), null) with { Accepted = [Update(1), Update(2)] });
        rounds.Follow(Records.Make(4, new Epoch(1), null));

        Assert.Equal([0, 1], rounds.History.After(Records.Run, 0, null, isOfOperator: true, isRegion: false).Carried);
        Assert.Null(rounds.History.After(Records.Run, 0, null, isOfOperator: false, isRegion: false).Carried);
        Assert.Equal(2, rounds.Participation.Last.Value);
    }

    [Fact]
    public void A_repeated_log_line_is_shown_once()
    {
        var news = new RecentNews(TimeProvider.System);
        Array.ForEach(["a", "b", "a"], text => news.Hear(new LogEntry(LogLevel.Information, "waiting", text, [])));

        Assert.Equal([("b", 1), ("a", 2)], news.Lines().Select(line => (line.Text, line.Count)));
    }

    private static CentreReport Scored(int round, int right, int wrong)
    {
        ScoreCounts counts = ScoreCounts.ForClasses(2);
        for (int i = 0; i < right + wrong; i++)
        {
            counts.Add(i % 2, i < right == (i % 2 == 0) ? [0.9, 0.1] : [0.1, 0.9]);
        }

        return new CentreReport(round) { Scores = PackedScores.Of(counts) };
    }
}
