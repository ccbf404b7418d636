using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// Starts the actors of a seed node or node.
/// <code>
/// /user/aggregator              RunSupervisor (AggregatorProxy on a cluster member)
/// /user/aggregator/_leader      LeaderActor (in FedActors.Seed)
/// /user/aggregator/_scheduler   SchedulerActor
/// /user/aggregator/RUN          one AggregatorActor per run
/// /user/client                  RunSupervisor (ClientSupervisor on a cluster member)
/// /user/client/_site            SiteActor, with one RunActor for each address (both in FedActors.Node)
/// /user/client/RUN              one ClientActor per run
/// </code>
/// </summary>
internal sealed class ActorTree
{
    private static readonly Lazy<ActorTree> s_local = new(() => new ActorTree().HostIn(ActorSystems.OfProcess));

    /// <summary>The actor tree of a process that is not a cluster member.</summary>
    public static ActorTree Local => s_local.Value;

    public ActorBranch Aggregators { get; } = new("aggregator", AggregatorActor.Supervision);

    public ActorBranch Clients { get; } = new("client", ClientActor.Supervision);

    /// <summary>Starts the aggregator of a run, which resumes from the journal.</summary>
    /// <param name="run">
    /// The run's name. The auxiliary steps that agree on columns or compute scores use the same name, but only events from
    /// training rounds are published.
    /// </param>
    public RunInbox<RunInput> StartAggregator(
        string run, RunMachine machine, RunOptions options, AggregatorPorts ports, ActorLimits limits)
    {
        var inbox = new RunInbox<RunInput>(limits, Aggregators, run, AggregatorActor.MessageOf);
        AggregatorPorts observed = run != options.RunId ? ports : ports with
        {
            Observe = ports.Observe + ((_, happened) => inbox.Publish(happened)),
        };
        var executor = new RoundExecutor(machine, observed, TrainingAggregation.For(options, observed));
        Aggregators.Add(inbox, () => new AggregatorActor(executor, inbox));
        return inbox;
    }

    /// <param name="run">The run's name; null until the seed node has supplied it (<see cref="RunInbox.Rename"/>).</param>
    public RunInbox<ClientInput> StartClient(string? run, ClientExecutor executor, ActorLimits limits)
    {
        var inbox = new RunInbox<ClientInput>(limits, Clients, run ?? "_waiting", ClientActor.MessageOf);
        Clients.Add(inbox, () => new ClientActor(executor, inbox));
        return inbox;
    }

    public RunInbox<LifecycleInput> StartScheduler(
        RunScheduler scheduler, Func<Instant> clock, Action<LifecycleEffect> perform, Action<Exception> failed)
    {
        var inbox = new RunInbox<LifecycleInput>(
            ActorLimits.ForLifecycle(failed, TimeProvider.System), Aggregators, "_scheduler", SchedulerActor.Wrap);
        Aggregators.Add(inbox, () => new SchedulerActor(inbox, scheduler, clock, perform));
        return inbox;
    }

    /// <summary>Starts both parents in an actor system that is not clustered.</summary>
    public ActorTree HostIn(ActorSystem system)
    {
        Aggregators.HostIn(system);
        Clients.HostIn(system);
        return this;
    }
}
