using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;

namespace FedActors.Actors;

/// <summary>The dispatcher of the runs' actors: it gives them their turns through <see cref="Handoff"/>.</summary>
internal sealed class HandoffDispatcher(Config config, IDispatcherPrerequisites prerequisites) : ExecutorServiceConfigurator(config, prerequisites)
{
    public const string Id = "fedactors.run-dispatcher";

    // One turn takes many inputs. The next turn goes to the thread pool, which frees the sender's thread.
    private static readonly Config Settings = ConfigurationFactory.ParseString($"""
        id = "{Id}"
        executor = "FedActors.Actors.HandoffDispatcher, FedActors.Actors"
        throughput = 1
        """);

    public static void Register(ActorSystem system) => system.Dispatchers.RegisterConfigurator(
        Id, new DispatcherConfigurator(Settings.WithFallback(system.Dispatchers.DefaultDispatcherConfig), system.Dispatchers.Prerequisites));

    public override ExecutorService Produce(string id) => new Executor(id);

    private sealed class Executor(string id) : ExecutorService(id)
    {
        public override void Execute(IRunnable run) => Handoff.Queue(run);

        public override void Shutdown()
        {
            // It has no threads of its own.
        }
    }
}
