using System.Text.Json;
using System.Xml.Linq;
using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Tabular;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Rounds;
using FedActors.Core.Training;
using FedActors.Network.Identity;
using FedActors.Network.Server;
using FedActors.Reports.Pages;
using FedActors.Reports.Summaries;
using FedActors.Reports.Charts;
using FedActors.Reports.Timeline;
using FedActors.Seed.Page;
using FedActors.Seed.State;
using FedActors.Storage;
using FedActors.Storage.Opening;
using Microsoft.Data.Sqlite;
using static FedActors.Seed.Tests.Page.ScriptedRounds;

namespace FedActors.Seed.Tests.Page;

public sealed class TimelineTests
{
    private static readonly PeerIdentity Operator = new("trial", PeerRole.Operator, "olga", null, "1");

    [Fact]
    public void A_node_that_is_slow_to_take_up_its_task_is_not_drawn_as_downloading()
    {
        var recorder = new TimelineRecorder { HasTransfers = true, HasRealNodes = true };
        recorder.Hear(At(0), Started(1, sites: 1));
        recorder.Hear(At(3), new TaskSignal(new ClientId(0), TaskSignalKind.Accepted));
        recorder.Hear(At(4), Ended(1, 0, SlotOutcome.Counted));

        RunTimeline stored = TimelineCodec.Read(TimelineCodec.Write(recorder.Snapshot()))!;
        Assert.Equal("round 1: waiting to start 3.0 s, training 1.0 s", TimelineText.Describe(stored.Rows[0].Tasks[0]));
    }

    [Fact]
    public void A_timeline_of_the_first_format_keeps_its_activities()
    {
        // One row with one task, which downloads for 2, trains for 3 and uploads for 4 microseconds.
        byte[] first = [1, 0, 9, 1, 0, 1, 0, 1, 0, 9, 1, 0, 1, 0, 0, 0, 2, 3, 0, 0, 0, 4, 0, 0, 0, 0];

        TimelineSpan task = TimelineCodec.Read(Convert.ToBase64String(first))!.Rows.Single().Tasks.Single();

        Assert.Equal([0, 2, 3, 0, 0, 0, 4, 0], Enum.GetValues<SiteActivity>().Select(activity => task[activity]));
    }

    [Fact]
    public void A_late_task_has_its_three_phases_and_lasts_until_its_update_arrives()
    {
        var recorder = new TimelineRecorder { HasTransfers = true };
        void Signal(double at, TaskSignalKind kind, string blob = "model") =>
            recorder.Hear(At(at), new TaskSignal(new ClientId(0), kind, Blob: Records.Digest(blob)));
        recorder.Hear(At(0), Started(1, sites: 1));
        Signal(0.1, TaskSignalKind.Accepted);
        Signal(0.2, TaskSignalKind.DownloadBegan);
        Signal(1, TaskSignalKind.DownloadEnded);
        Signal(2, TaskSignalKind.DownloadBegan, "the model of another run");
        Signal(3, TaskSignalKind.Accepted);
        recorder.Hear(At(4), Ended(1, 0, SlotOutcome.Straggler) with { Task = new(0, null, false, MayArrive: true) });
        recorder.Hear(At(5), Committed(1));
        Assert.True(recorder.Snapshot().Rows[0].IsLate);
        Signal(7, TaskSignalKind.UploadBegan);
        Signal(8, TaskSignalKind.UploadBegan);
        recorder.Hear(At(9), new RunEvent.UpdateLate(Key(1, 0), new ClientId(0), Counted: true));

        XElement chart = Chart(new TimelineView(recorder.Snapshot(At(10)), _ => "north"), Operator);
        Assert.Equal(
            "round 1: downloading 1.0 s, training (straggler) 6.0 s, uploading 2.0 s", chart.Descendants("title").Single().Value);
        Assert.Equal(
            ("M2800 0H3600V20H2800", "M1600 0v20", "M2000 0v20"),
            (Outline(chart, "t-uploading"), Outline(chart, "t-deadline"), Outline(chart, "t-commit")));
    }

    [Theory]
    [InlineData(10, "training 6.0 s, uploading 4.0 s")]
    [InlineData(7, "training 7.0 s, uploading 3.0 s")]
    public void Only_an_upload_that_the_leader_hardly_saw_is_timed_by_the_links_speed(double seenAt, string expected)
    {
        (TimelineRecorder recorder, ClientId site) = (new() { Bytes = (4000, 4000) }, new(0));
        recorder.Hear(At(0), new RunEvent.MemberDescribed(site, default, new(1, 1, []) { UploadBytesPerSecond = 1000 }, null));
        recorder.Hear(At(0), Started(1, sites: 1));
        recorder.Hear(At(seenAt), new TaskSignal(site, TaskSignalKind.UploadBegan));
        recorder.Hear(At(10), Ended(1, 0));

        Assert.Equal(
            $"round 1: {expected}", Chart(new(recorder.Snapshot(), _ => ""), Operator).Descendants("title").Single().Value);
    }

    [Fact]
    public void A_round_that_has_enough_updates_has_met_no_deadline()
    {
        var recorder = new TimelineRecorder();
        Array.ForEach(
            [Started(1, sites: 2, wanted: 1), Ended(1, 0), Ended(1, 1, SlotOutcome.Straggler), Committed(1)],
            happened => recorder.Hear(At(1), happened));

        Assert.Equal(MarkKind.Commit, Assert.Single(recorder.Snapshot().Marks).Kind);
    }

    [Fact]
    public void Compaction_keeps_the_order_the_totals_and_the_newest_tasks()
    {
        (Random random, List<TimelineSpan> spans, long now, long total) = (new(5), [], 0, 0);
        for (int i = 1; i <= 5000; i++)
        {
            long length = random.Next(1 << random.Next(30));
            TimelineCompaction.Add(spans, TimelineSpan.Of(SiteActivity.Late, now, now + length) with { Tasks = 1 }, 48);
            (now, total) = (now + length + random.Next(1000), total + length);

            Assert.InRange(spans.Count, 1, 48);
            Assert.Equal((i, total), (spans.Sum(span => span.Tasks), spans.Sum(span => span[SiteActivity.Late])));
            Assert.DoesNotContain(spans.TakeLast(12), span => span.IsMerged);
            Assert.DoesNotContain(spans.Zip(spans.Skip(1)), pair => pair.First.To > pair.Second.From);
        }
    }

    [Fact]
    public void A_thousand_sites_and_rounds_give_a_small_page_that_begins_with_the_straggler()
    {
        TimelineView view = Play(sites: 1000, rounds: 1000);
        string stored = TimelineCodec.Write(view.Timeline);
        XElement chart = Chart(view with { Timeline = TimelineCodec.Read(stored)! }, Operator);

        Assert.Equal($"{Chart(view, Operator)}", $"{chart}");
        Assert.Equal([HostileName, "clinic-0"], Names(chart).Take(2));
        Assert.Contains("1\u2009000 tasks, 1\u2009000 as a straggler", chart.Value, StringComparison.Ordinal);
        Assert.Equal("clinic-998", Names(Chart(view, Operator, new(0, int.MaxValue, null))).Last());
        Assert.Equal(10, Chart(view, Operator, new(10, 0, "IC-777")).Descendants("title").Count());
        Assert.InRange(JsonSerializer.Serialize(PageTimeline.Of(view, Operator, default), PageJson.Options).Length, 1, 100_000);
        Assert.InRange(stored.Length, 1, 2_000_000);
        Assert.All([stored[..400], "?", "Ag=="], damaged => Assert.Null(TimelineCodec.Read(damaged)));
    }

    [Fact]
    public void A_site_sees_its_own_row_and_no_sign_of_the_others()
    {
        var site = new PeerIdentity("trial", PeerRole.Node, "clinic-1", new ClientId(1), "2");
        XElement chart = Chart(Play(sites: 40, rounds: 5), site);

        Assert.Equal(["clinic-1"], Names(chart));
        Assert.Null(Outline(chart, "t-deadline"));
        Assert.Equal($"{Chart(Play(sites: 3, rounds: 5), site)}", $"{chart}");
        Assert.Empty(Names(Chart(Play(sites: 40, rounds: 5), site, new(0, 0, "clinic-2"))));
    }

    [Fact]
    public async Task A_new_leader_continues_the_stored_timeline_and_takes_the_missing_rounds_from_the_journal()
    {
        using var directory = new TemporaryDirectory();
        using FederationStore store = StoreFactory.Open(new StoreAddress.Sqlite(directory["store"]));
        (SeedIncarnation self, Instant now) = (new("seed-1", Guid.NewGuid()), At(0));
        Epoch epoch = store.Lease.Claim(new LeaseClaim(self, "https://localhost:7443", TimeSpan.FromHours(1))).Epoch;
        var killed = new LeaderTimeline(Records.Run, store, epoch, () => now);
        killed.Hear(now, Started(1, sites: 2));
        killed.Hear(new TaskSignal(new ClientId(1), TaskSignalKind.Accepted));
        Array.ForEach([Ended(1, 0), Ended(1, 1), Committed(1)], happened => killed.Hear(now = At(1), happened));
        await killed.SaveAsync();
        RoundRecord first = Records.Make(1, epoch, null);
        store.OpenJournal(self).Append(first);
        store.OpenJournal(self).Append(Records.Make(2, epoch, first) with { StartedAt = At(1), ClosedAt = At(3) });

        now = At(5);
        var next = new LeaderTimeline(Records.Run, store, new Epoch(epoch.Value + 9), () => now);
        next.Hear(At(5), Joined(1));
        next.Hear(At(8), Joined(7));
        await next.SaveAsync(isFinal: true);
        await killed.SaveAsync(isFinal: true);

        RunTimeline timeline = TimelineCodec.Read(store.Timelines.Find(Records.Run))!;
        long Seconds(int site, SiteActivity of) => timeline.Rows.Single(row => row.Site == site).Total()[of] / 1_000_000;
        Assert.Equal((2, new TimelineMark(MarkKind.Leader, 5_000_000, 0, 2_000_000)), (timeline.LastRound, timeline.Marks[^1]));
        Assert.Equal((1, 2), (Seconds(1, SiteActivity.Training), Seconds(1, SiteActivity.Untimed)));
        Assert.Equal([3, 0, 8], ((int[])[0, 1, 7]).Select(site => Seconds(site, SiteActivity.Absent)));
    }

    [Fact]
    public async Task Neither_a_damaged_round_nor_a_failing_store_makes_a_save_throw()
    {
        using var directory = new TemporaryDirectory();
        using FederationStore store = StoreFactory.Open(new StoreAddress.Sqlite(directory["store"]));
        (SeedIncarnation self, List<Exception> failures) = (new("seed-1", Guid.NewGuid()), []);
        Epoch epoch = store.Lease.Claim(new LeaseClaim(self, "https://localhost:7443", TimeSpan.FromHours(1))).Epoch;
        RoundRecord first = Records.Make(1, epoch, null);
        store.OpenJournal(self).Append(first);
        store.OpenJournal(self).Append(Records.Make(2, epoch, first));
        void Damage(string sql)
        {
            using var connection = new SqliteConnection($"Data Source={directory["store/federation.db"]};Pooling=false");
            connection.Open();
            using var command = new SqliteCommand(sql, connection);
            command.ExecuteNonQuery();
        }

        Damage("update rounds set record = (select record from rounds where round = 2) where round = 1");
        var timeline = new LeaderTimeline(Records.Run, store, epoch, () => At(5)) { Failed = failures.Add };
        timeline.Hear(At(5), Joined(1));
        await timeline.SaveAsync();
        Assert.Equal(2, Assert.Single(TimelineCodec.Read(store.Timelines.Find(Records.Run))!.Marks).Round);

        Damage("drop table store");
        await timeline.SaveAsync(isFinal: true);
        Assert.Single(failures);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_late_task_is_lost_unless_its_update_counts(bool failsOver)
    {
        var recorder = new TimelineRecorder();
        recorder.Hear(At(0), Started(1, sites: 1));
        recorder.Hear(At(1), Ended(1, 0, SlotOutcome.Straggler) with { Task = new(0, null, false, MayArrive: true) });
        recorder = failsOver ? new TimelineRecorder(recorder.Snapshot()) : recorder;
        recorder.Hear(At(2), Started(2, sites: 1));
        recorder.Hear(At(3), Ended(2, 0));
        Assert.Equal((2, 1, 1), Counts(recorder));

        recorder.Hear(At(3), new RunEvent.UpdateLate(Key(1, 0), new ClientId(0), Counted: true));
        Assert.Equal((2, 1, 0), Counts(recorder));
    }

    [Fact]
    public void A_recalled_straggler_counts_once_and_is_lost_unless_a_later_round_has_its_update()
    {
        var recorder = new TimelineRecorder();
        recorder.Hear(At(0), Started(1, sites: 1));
        recorder.Hear(At(1), Ended(1, 0, SlotOutcome.Straggler) with { Task = new(0, null, false, MayArrive: true) });
        recorder = new TimelineRecorder(recorder.Snapshot());
        recorder.Recall(Records.Make(1, default, null) with { Cohort = [new(0)], Stragglers = [0] }, At(0), At(2));
        Assert.Equal((1, 1, 1), Counts(recorder));

        AcceptedUpdate carried = new(Key(1, 0), new ClientId(0), default, 1, 1, default);
        recorder.Recall(Records.Make(2, default, null) with { Accepted = [carried] }, At(2), At(3));
        Assert.Equal((1, 1, 0), Counts(recorder));
    }

    [Fact]
    public void A_day_without_work_takes_a_minute_but_a_long_task_keeps_its_length()
    {
        var recorder = new TimelineRecorder(Play(sites: 2, rounds: 5).Timeline);
        Assert.Equal(65_000_000, recorder.Snapshot(At(50_000)).To);
        recorder.Lead(At(86_000), new Epoch(2));
        recorder.Hear(At(86_400), Started(6, sites: 1));
        recorder.Hear(At(87_000), Ended(6, 0));
        recorder = new TimelineRecorder(TimelineCodec.Read(TimelineCodec.Write(recorder.Snapshot())));

        RunTimeline timeline = recorder.Snapshot(At(87_001));
        Assert.Equal((666_000_000, 600_000_000), (timeline.To, timeline.Rows[0].Tasks[^1][SiteActivity.Training]));
        Assert.Contains("The times leave out 23 h", Chart(new(timeline, _ => ""), Operator).Value, StringComparison.Ordinal);
    }

    [Fact]
    public void A_secret_sample_is_not_drawn_even_if_no_round_was_committed()
    {
        RunOptions run = RunOf("run.cohort = 5, data.centres = 10, "
            + "privacy { mechanism = central, population = trial, noise-multiplier = 3, epsilon = 8, delta = 1e-3 }");
        var log = new RunLog(() => 0);
        log.Observe(At(0), Started(1, sites: 2));
        RunSummary summary = log.Summarise("", run, new RunEnd(RunEndReason.Stopped, 0, default, ""), 0, 1);

        Assert.Same(TimelineView.Secret, ReportContents.Of(run, log, summary, "", "", false, null).Timeline);
    }

    [Theory]
    [InlineData("training.automatic = true", true)]
    [InlineData("training.automatic = true, run.rounds = 50", false)]
    [InlineData("run { best-by = loss, patience = 3 }", true)]
    public void The_dashboard_knows_whether_a_run_can_end_before_its_last_round(string settings, bool expected) =>
        Assert.Equal(expected, PagePacing.Of(RunOf(settings), null, isFixed: false).MayEndEarly);

    private static RunOptions RunOf(string settings) => TabularSettings.Reader.ReadText($"data.source = blobs, {settings}", "run").Run;

    private static (int Tasks, int Late, int Lost) Counts(TimelineRecorder recorder)
    {
        TimelineSpan total = recorder.Snapshot().Rows[0].Total();
        return (total.Tasks, total.Late, total.Lost);
    }

    private static XElement Chart(TimelineView view, PeerIdentity who, TimelineQuery query = default) =>
        XElement.Parse(PageTimeline.Of(view, who, query)!.Html);

    private static string? Outline(XElement chart, string style) =>
        chart.Descendants("path").FirstOrDefault(path => path.Attribute("class")?.Value == style)?.Attribute("d")?.Value;

    private static IEnumerable<string> Names(XElement chart) =>
        chart.Descendants("b").Where(name => name.Parent!.Attribute("class")!.Value == "t-row t-site").Select(name => name.Value);
}
