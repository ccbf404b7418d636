using Akka.TestKit.Xunit2;

namespace FedActors.Actors.Tests.Kit;

/// <summary>
/// Seeds and nodes as real cluster members within the test's process, each with its own actor system. A test plays the sites'
/// trainers, and its <c>TestActor</c> is a user's actor that subscribes.
/// </summary>
public abstract class FederationKit() : TestKit("""
    akka.loglevel = OFF
    akka.stdout-loglevel = OFF
    akka.test { single-expect-default = 60s, default-timeout = 60s }
    """)
{
    private protected static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly List<TestMember> _members = [];
    private readonly List<TestRun> _runs = [];

    /// <summary>A seed that does not lead yet. All seeds share the test's runs, as they would share a store.</summary>
    private protected TestSeed Seed(string name) => Keep(new TestSeed(name, _runs));

    private protected TestSeed LeadingSeed(string name = "one")
    {
        TestSeed seed = Seed(name);
        seed.Lead();
        return seed;
    }

    /// <summary>A node that has not joined the cluster.</summary>
    private protected TestNode Node(string name) => Keep(new TestNode(name, new ClientId(_members.OfType<TestNode>().Count())));

    /// <summary>Starts a run on that seed. Its rounds begin when it has all <paramref name="sites"/>, and wait for them for an hour.</summary>
    private protected TestRun Run(TestSeed seed, string name, int sites, Func<RunOptions, RunOptions>? change = null)
    {
        var options = new RunOptions
        {
            RunId = name, Seed = 1, RoundsMax = 100, CohortSize = sites, MembersMin = sites, Deadline = TimeSpan.FromHours(1),
            SilenceMax = TimeSpan.Zero, RetryDelay = TimeSpan.FromMilliseconds(5), ResendInterval = TimeSpan.FromHours(1),
        };
        var run = new TestRun(change?.Invoke(options) ?? options, this);
        lock (_runs)
        {
            _runs.Add(run);
        }

        run.LeadOn(seed);
        return run;
    }

    /// <summary>Subscribes the test's actor, or another one, and waits for the confirmation.</summary>
    private protected void Subscribe(IActorRef at, string? run = null, int? afterRound = null, IActorRef? subscriber = null)
    {
        TestProbe sender = CreateTestProbe();
        at.Tell(new SubscribeToRuns(subscriber ?? TestActor, run, afterRound), sender);
        sender.ExpectMsg(new SubscribedToRuns(run));
    }

    /// <summary>The next event of that type; those of other types before it are skipped.</summary>
    private protected T Next<T>(TestKitBase? subscriber = null) => (T)(subscriber ?? this).FishForMessage(message => message is T);

    /// <summary>Waits until that member has an actor at that path.</summary>
    private protected IActorRef ActorAt(TestMember member, string path)
    {
        IActorRef? found = null;
        Eventually(() => (found = member.Find(path)) is not null);
        return found!;
    }

    private protected void Eventually(Func<bool> holds) => AwaitCondition(holds, Patience, TimeSpan.FromMilliseconds(10));

    protected override void AfterAll()
    {
        _runs.ForEach(run => run.Dispose());
        Task.WaitAll(_members.Select(member => member.DisposeAsync().AsTask()));
        base.AfterAll();
    }

    private T Keep<T>(T member)
        where T : TestMember
    {
        _members.Add(member);
        return member;
    }
}
