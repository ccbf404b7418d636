using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;

namespace FedActors.Actors;

/// <summary>Provides the local actor system of a process that is not a cluster member.</summary>
internal static class ActorSystems
{
    // Akka's logging and shutdown hooks are disabled. Host programs provide their own logging and shutdown handling, and each
    // actor reports its own failures.
    private static readonly Config Settings = ConfigurationFactory.ParseString($$"""
        akka {
          loggers = []
          stdout-loglevel = OFF
          loglevel = OFF
          log-dead-letters = off
          scheduler.implementation = "{{typeof(TimerScheduler).AssemblyQualifiedName}}"
          log-dead-letters-during-shutdown = off
          coordinated-shutdown { run-by-clr-shutdown-hook = off, exit-clr = off }
        }
        """);

    private static readonly Lazy<ActorSystem> Started = new(() => Create("fedactors", Settings, []));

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

    /// <summary>Creates a short-lived actor system that no host program sees, so it has no shutdown tasks.</summary>
    internal static ActorSystem CreateLocal(string name) => Create(name, ConfigurationFactory
        .ParseString("akka.coordinated-shutdown.run-by-actor-system-terminate = off").WithFallback(Settings), []);

    /// <summary>Like <c>ActorSystem.Create</c>, without the app.config lookup, which loads 5 MB of XML libraries.</summary>
    internal static ActorSystem Create(string name, Config settings, Setup[] setups)
    {
        var system = new ActorSystemImpl(name, settings, ActorSystemSetup.Create(setups));

        // Akka sets the log level when it starts its loggers. Without loggers, it would generate log events at every level.
        system.EventStream.SetLogLevel(Logging.LogLevelFor(system.Settings.LogLevel));
        system.Start();
        return system;
    }
}
