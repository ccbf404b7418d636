using System.Collections.Concurrent;
using Akka.TestKit.Xunit2;
using FedActors.Configuration;
using FedActors.Core.Lifecycle;
using FedActors.Daemon;
using FedActors.Daemon.Logging;
using FedActors.Network.Identity;
using FedActors.Node.Actors;
using FedActors.Node.Sessions;
using FedActors.Node.Training;

namespace FedActors.Actors.Tests.Kit;

/// <summary>Runs a node's real actors and sessions in virtual time. The test is the leader and the site's steward.</summary>
public abstract class NodeKit() : TestKit(VirtualTimeKit.Settings)
{
    private protected static readonly TimeSpan Patience = TimeSpan.FromMinutes(1), Moment = TimeSpan.FromMilliseconds(1);

    private readonly ConcurrentQueue<LogEntry> _log = new();
    private PlayedGuard _guard = null!;
    private SiteRuns _site = null!;

    private protected StopRequest Stop { get; } = new();

    private protected BackgroundWork Background => _site.Background;

    private protected static Announcement Step(string stage, int version, string run = "heart") =>
        new(run, stage, version, AnnouncementKind.Step) { IsDescribed = true };

    private protected static Announcement End(int version, string run = "heart") =>
        new(run, "end", version, AnnouncementKind.End) { Ending = "the run has ended" };

    /// <summary>Starts the node, and returns its default address.</summary>
    private protected PlayedAddress StartNode(bool exitsWithRun = false)
    {
        var time = new SchedulerTime(Sys.Scheduler);
        var log = new HostLog(_log.Enqueue);
        var identity = new PeerIdentity("trial", PeerRole.Node, "anna", new ClientId(0), "1");
        var sessions = new SessionServices(identity, new ActorTree().HostIn(Sys), new BackgroundWork(log, time), Stop, time)
        {
            Slots = new TrainingQueue(slots: 1, time),
        };
        string state = Directory.CreateTempSubdirectory("fedactors-").FullName;
        var options = NodeSettings.Defaults with { State = state, RunsMax = 2, ExitWhenRunEnds = exitsWithRun };
        _guard = new PlayedGuard(this, options);
        SiteActor.Start(_site = new SiteRuns(options, _guard, sessions, log));
        return ExpectFollowed();
    }

    private protected Task StopNodeAsync() => SiteActor.StopAsync(_site, Patience).WaitAsync(Patience);

    private protected void ListRuns(params string[] runs) => _guard.List(runs);

    private protected PlayedAddress ExpectFollowed() => ExpectMsg<PlayedAddress>();

    /// <summary>Lets time pass, once the actors have taken their messages.</summary>
    private protected void Advance(TimeSpan time)
    {
        _site.Inbox.Ask(new CatchUp());
        foreach (FollowedRun run in _guard.Hosts.Cast<FollowedRun>())
        {
            run.Inbox.Ask(new CatchUp());
        }

        ((TestScheduler)Sys.Scheduler).Advance(time);
    }

    private protected IActorRef ActorAt(string path) => Sys.ActorSelection(path).ResolveOne(Patience).Result;

    private protected string[] LinesOf(string name) => [.. _log.Where(line => line.Name == name).Select(line => line.Text)];

    private protected void Eventually(Func<bool> holds) => AwaitCondition(holds, Patience, Moment);

    protected override void AfterAll()
    {
        StopNodeAsync().Wait();
        Directory.Delete(_site.Options.State, recursive: true);
        base.AfterAll();
    }
}
