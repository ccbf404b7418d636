using Akka.Actor;
using Akka.Configuration;

namespace FedActors.Actors;

/// <summary>Provides the local actor system of a process that is not a cluster member.</summary>
public static class ActorSystems
{
    // Akka's logging and shutdown hooks are disabled. Host programs provide their own logging and shutdown handling, and each
    // actor reports its own failures.
    private static readonly Config Settings = ConfigurationFactory.ParseString("""
        akka {
          loggers = []
          stdout-loglevel = OFF
          loglevel = OFF
          log-dead-letters = off
          # Its timers are not used here, and would wake a waiting node hundreds of times a second.
          scheduler.tick-duration = 500ms
          log-dead-letters-during-shutdown = off
          coordinated-shutdown { run-by-clr-shutdown-hook = off, exit-clr = off }
        }
        """);

    private static readonly Lazy<ActorSystem> Started = new(() => ActorSystem.Create("fedactors", Settings));

    private static int _count;

    /// <summary>
    /// The actor system shared by all runs. It starts on first use and lives until the process exits. A cluster member never
    /// starts it.
    /// </summary>
    public static ActorSystem OfProcess => Started.Value;

    internal static bool IsStarted => Started.IsValueCreated;

    /// <summary>Starts a stand-alone actor.</summary>
    /// <param name="name">
    /// The prefix of the actor's name. A number is appended, because a name stays in use until its actor has stopped.
    /// </param>
    public static ActorInbox<TInput> Start<TInput>(string name, Props props, ActorLimits seat)
        where TInput : class => new(OfProcess.ActorOf(props, $"{name}-{Interlocked.Increment(ref _count)}"), seat);
}
