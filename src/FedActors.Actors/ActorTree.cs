using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// The actor hierarchy of one process. Each run has an actor, which is recreated if the actor system restarts.
/// <code>
/// /user/aggregator        the leader's life cycle, which supervises the aggregators (SchedulerActor)
/// /user/aggregator/RUN    one AggregatorActor per run
/// /user/client            a site's life cycle, which supervises the clients (SiteActor)
/// /user/client/RUN        one ClientActor per run
/// </code>
/// </summary>
internal sealed class ActorTree
{
    public const string AggregatorName = "aggregator", ClientName = "client";

    private static readonly Lazy<ActorTree> s_local = new(() => new ActorTree().HostIn(ActorSystems.OfProcess));

    /// <summary>The actor tree of a process that is not a cluster member. It is hosted in a local actor system.</summary>
    public static ActorTree Local => s_local.Value;

    public SupervisedRuns Aggregators { get; } = new();

    public SupervisedRuns Clients { get; } = new();

    /// <summary>Starts the aggregator of a run, which resumes from the journal.</summary>
    /// <param name="run">
    /// The run's name. The auxiliary steps that agree on columns or compute scores use the same name, but only events from
    /// training rounds are published.
    /// </param>
    public RunMailbox<RunInput> StartAggregator(
        string run, RunMachine machine, RunOptions options, AggregatorPorts ports, ActorLimits limits)
    {
        var mailbox = new RunMailbox<RunInput>(limits) { Registry = Aggregators };
        AggregatorPorts observed = run != options.RunId ? ports : ports with
        {
            Observe = ports.Observe + ((_, happened) => mailbox.Publish(happened)),
        };
        var executor = new RoundExecutor(machine, observed, TrainingAggregation.For(options, observed));
        mailbox.Take = input => executor.Take(input, mailbox);
        Aggregators.Add(run, mailbox, ActorProps.Of(() => new AggregatorActor(executor, mailbox)));
        mailbox.Post(() => executor.Begin(mailbox));
        return mailbox;
    }

    /// <summary>Starts a site's client for a run.</summary>
    /// <param name="run">
    /// The run's name; null until the seed node has supplied it (<see cref="RunMailbox{TInput}.Rename"/>).
    /// </param>
    public RunMailbox<ClientInput> StartClient(string? run, ClientExecutor executor, ActorLimits limits)
    {
        var mailbox = new RunMailbox<ClientInput>(limits) { Registry = Clients };
        mailbox.Take = input => executor.Take(input, mailbox);
        Clients.Add(run ?? "_waiting", mailbox, ActorProps.Of(() => new ClientActor(executor, mailbox)));
        return mailbox;
    }

    /// <summary>
    /// Starts the aggregator and client supervisors in a non-clustered actor system. On a cluster member, the supervisors also
    /// serve event subscriptions.
    /// </summary>
    public ActorTree HostIn(ActorSystem system)
    {
        system.ActorOf(ActorProps.Of(() => new SchedulerActor(Aggregators)), AggregatorName);
        system.ActorOf(ActorProps.Of(() => new SiteActor(Clients)), ClientName);
        return this;
    }
}
