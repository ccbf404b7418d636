using Akka.TestKit.Xunit2;

namespace FedActors.Actors.Tests.Kit;

/// <summary>Runs the production actor tree on TestKit's scheduler, whose time passes only when the test advances it.</summary>
public abstract class VirtualTimeKit : TestKit
{
    internal const string Settings = """
        akka { loglevel = OFF, stdout-loglevel = OFF, test.single-expect-default = 60s }
        akka.scheduler.implementation = "Akka.TestKit.TestScheduler, Akka.TestKit"
        """;

    private protected static readonly TimeSpan Deadline = TimeSpan.FromMinutes(10), Moment = TimeSpan.FromMilliseconds(1);

    private readonly ActorTree _tree;
    private readonly List<TestClient> _sites = [];

    protected VirtualTimeKit()
        : base(Settings)
    {
        _tree = new ActorTree().HostIn(Sys);
        _tree.Aggregators.Listener = (_, happened) =>
        {
            if (happened is RunEvent.SlotEnded { Outcome: SlotOutcome.Straggler or SlotOutcome.DroppedOut } slot)
            {
                TestActor.Tell((Run.NameOf(slot.Client), slot.Outcome));
            }
        };
    }

    private protected TestRun Run { get; private set; } = null!;

    /// <summary>Starts the run "heart" for two sites. The test's actor hears of each site that a round gives up.</summary>
    private protected void StartRun(int membersMin = 2)
    {
        RunOptions options = TestRun.Options("heart", sites: 2) with { Deadline = Deadline, MembersMin = membersMin };
        Run = new TestRun(options, this, new SchedulerTime(Sys.Scheduler));
        Lead();
    }

    private protected void Lead() => Run.LeadOn(_tree);

    private protected TestClient Join(string site)
    {
        _sites.Add(Run.Join(site, new ClientId(_sites.Count), _tree));
        Settle();
        return _sites[^1];
    }

    private protected void Advance(TimeSpan time)
    {
        Settle();
        ((TestScheduler)Sys.Scheduler).Advance(time);
        Settle();
    }

    private protected IActorRef ActorAt(string path)
    {
        Settle();
        Sys.ActorSelection(path).Tell(new Identify(null), TestActor);
        return ExpectMsg<ActorIdentity>().Subject;
    }

    private protected void ExpectNoSiteGivenUp()
    {
        TestActor.Tell("nothing");
        ExpectMsg("nothing");
    }

    protected override void AfterAll()
    {
        Run.Dispose();
        base.AfterAll();
    }

    /// <summary>Lets messages in flight arrive. An update takes the most steps: trained, uploaded, offered.</summary>
    private void Settle()
    {
        for (int step = 0; step < 3; step++)
        {
            _sites.ForEach(site => site.Inbox.Ask(new CatchUp()));
            Run.Aggregator.Ask(new CatchUp());
        }
    }
}
