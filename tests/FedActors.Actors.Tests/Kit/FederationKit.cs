using Akka.TestKit.Xunit2;

namespace FedActors.Actors.Tests.Kit;

/// <summary>
/// Runs seed nodes and nodes as real cluster members in the test process, each with its own actor system. The test acts as the
/// sites' trainers, and its <c>TestActor</c> acts as a subscribing user actor.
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

    /// <summary>
    /// Creates a seed node that is not yet the leader. All seed nodes share the test's runs, as they would share a store.
    /// </summary>
    private protected TestSeed Seed(string name) => Keep(new TestSeed(name, _runs));

    private protected TestSeed LeadingSeed(string name = "one")
    {
        TestSeed seed = Seed(name);
        seed.Lead();
        return seed;
    }

    /// <summary>A node that has not joined the cluster.</summary>
    private protected TestNode Node(string name) => Keep(new TestNode(name, new ClientId(_members.OfType<TestNode>().Count())));

    /// <summary>
    /// Starts a run on the seed node. The run waits up to an hour for all <paramref name="sites"/> before its first round.
    /// </summary>
    private protected TestRun Run(TestSeed seed, string name, int sites, Func<RunOptions, RunOptions>? change = null)
    {
        RunOptions options = TestRun.Options(name, sites);
        var run = new TestRun(change?.Invoke(options) ?? options, this, TimeProvider.System);
        lock (_runs)
        {
            _runs.Add(run);
        }

        run.LeadOn(seed.Member.Tree);
        return run;
    }

    /// <summary>Subscribes the test's actor, or another one, and waits for the confirmation.</summary>
    private protected void Subscribe(IActorRef at, string? run = null, int? afterRound = null, IActorRef? subscriber = null)
    {
        TestProbe sender = CreateTestProbe();
        at.Tell(new SubscribeToRuns(subscriber ?? TestActor, run, afterRound), sender);
        sender.ExpectMsg(new SubscribedToRuns(run));
    }

    /// <summary>Returns the next event of the given type, skipping events of other types.</summary>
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
