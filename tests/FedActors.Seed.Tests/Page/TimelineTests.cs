using System.Text.Json;
using System.Xml.Linq;
using Contracts;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Rounds;
using FedActors.Network.Identity;
using FedActors.Network.Server;
using FedActors.Reports.Timeline;
using FedActors.Seed.Page;
using FedActors.Seed.State;
using FedActors.Storage;
using FedActors.Storage.Opening;
using static FedActors.Seed.Tests.Page.ScriptedRounds;

namespace FedActors.Seed.Tests.Page;

public sealed class TimelineTests
{
    private static readonly PeerIdentity Operator = new("trial", PeerRole.Operator, "olga", null, "1");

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
            "round 1: downloading 1.0 s, training (late) 6.0 s, uploading 2.0 s", chart.Descendants("title").Single().Value);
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
        Assert.Contains("1\u2009000 tasks, 1\u2009000 late", chart.Value, StringComparison.Ordinal);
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
    public void A_new_leader_continues_the_stored_timeline_and_takes_the_missing_rounds_from_the_journal()
    {
        using var directory = new TemporaryDirectory();
        using FederationStore store = StoreFactory.Open(new StoreAddress.Sqlite(directory["store"]));
        (SeedIncarnation self, Instant now) = (new("seed-1", Guid.NewGuid()), At(0));
        Epoch epoch = store.Lease.Claim(new LeaseClaim(self, "https://localhost:7443", TimeSpan.FromHours(1))).Epoch;
        var killed = new LeaderTimeline(Records.Run, store, epoch, () => now);
        killed.Hear(now, Started(1, sites: 2));
        killed.Hear(new TaskSignal(new ClientId(1), TaskSignalKind.Accepted));
        Array.ForEach([Ended(1, 0), Ended(1, 1), Committed(1)], happened => killed.Hear(now = At(1), happened));
        killed.Save();
        RoundRecord first = Records.Make(1, epoch, null);
        store.OpenJournal(self).Append(first);
        store.OpenJournal(self).Append(Records.Make(2, epoch, first) with { StartedAt = At(1), ClosedAt = At(3) });

        now = At(5);
        var next = new LeaderTimeline(Records.Run, store, new Epoch(epoch.Value + 9), () => now);
        next.Hear(At(5), Joined(1));
        next.Hear(At(8), Joined(7));
        next.Save(isFinal: true);
        killed.Save(isFinal: true);

        RunTimeline timeline = TimelineCodec.Read(store.Timelines.Find(Records.Run))!;
        long Seconds(int site, SiteActivity of) => timeline.Rows.Single(row => row.Site == site).Total()[of] / 1_000_000;
        Assert.Equal((2, new TimelineMark(MarkKind.Leader, 5_000_000, 0, 2_000_000)), (timeline.LastRound, timeline.Marks[^1]));
        Assert.Equal((1, 2), (Seconds(1, SiteActivity.Training), Seconds(1, SiteActivity.Untimed)));
        Assert.Equal([3, 0, 8], ((int[])[0, 1, 7]).Select(site => Seconds(site, SiteActivity.Absent)));
    }

    private static XElement Chart(TimelineView view, PeerIdentity who, TimelineQuery query = default) =>
        XElement.Parse(PageTimeline.Of(view, who, query)!.Html);

    private static string? Outline(XElement chart, string style) =>
        chart.Descendants("path").FirstOrDefault(path => path.Attribute("class")?.Value == style)?.Attribute("d")?.Value;

    private static IEnumerable<string> Names(XElement chart) =>
        chart.Descendants("b").Where(name => name.Parent!.Attribute("class")!.Value == "t-row t-site").Select(name => name.Value);
}
