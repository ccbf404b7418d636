using Akka.Configuration;

namespace FedActors.Cluster.Membership;

/// <summary>The settings of Akka that a member's actor system has.</summary>
internal static class MemberSettings
{
    /// <summary>What the trust between members rests on, and what joins them: nobody changes it.</summary>
    private const string OfAll = """
        akka {
          actor {
            provider = cluster
            serializers {
              json = "FedActors.Cluster.Trust.NoObjects, FedActors.Cluster"
              fedactors = "FedActors.Cluster.Messages.NamedMessages, FedActors.Cluster"
            }
            serialization-bindings { "System.Object" = fedactors }
          }
          remote {
            enabled-transports = ["akka.remote.fed"]
            fed.transport-class = "FedActors.Cluster.Transport.MemberTransport, FedActors.Cluster"
            fed.applied-adapters = []
            # Each side writes on an association that it has opened. Where both open one at once, Akka otherwise may stop reading the one that the other side writes on.
            use-passive-connections = off
          }
          cluster {
            seed-nodes = []
            run-coordinated-shutdown-when-down = off
            # Akka's own lets data centres judge, too.
            downing-provider-class = "FedActors.Cluster.Membership.PatientDowning, FedActors.Cluster"
            failure-detector.implementation-class = "FedActors.Cluster.Membership.ConnectionDetector, FedActors.Cluster"
          }
        }
        """;

    /// <summary>The same of seeds, which judge others.</summary>
    private const string OfJudges = """
        akka.actor.serializers.akka-cluster = "FedActors.Cluster.Trust.SeedSerializer, FedActors.Cluster"
        """;

    /// <summary>What a user may change.</summary>
    private const string Usual = """
        akka {
          # The programs have logs of their own; what of Akka's belongs there is taken from its events.
          loggers = []
          loglevel = WARNING
          stdout-logger-class = "FedActors.Cluster.Membership.NoLogger, FedActors.Cluster"
          scheduler.implementation = "FedActors.Cluster.Membership.TimerScheduler, FedActors.Cluster"
          # Whether a connection stands is known from the connection itself.
          remote {
            transport-failure-detector { heartbeat-interval = 30s, acceptable-heartbeat-pause = 300s }
            # Associations lose nothing, so that Akka's own repeated delivery can take its time: its timers woke each member ten times a second for every association.
            system-message-ack-piggyback-timeout = 4s
            resend-interval = 10s
            watch-failure-detector { heartbeat-interval = 10s, unreachable-nodes-reaper-interval = 10s, acceptable-heartbeat-pause = 60s }
          }
          cluster {
            retry-unsuccessful-join-after = 2s
          }
          coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off, exit-clr = off }
        }
        """;

    private const string OfSeeds = """
        akka.cluster {
          # News travels at once (PromptGossip).
          gossip-interval = 5s
          leader-actions-interval = 200ms
          unreachable-nodes-reaper-interval = 500ms
          # Nobody but seeds judges, so each of them looks at everybody.
          failure-detector { monitored-by-nr-of-members = 100000, heartbeat-interval = 5s, acceptable-heartbeat-pause = 60s, expected-response-after = 1s }
        }
        """;

    private const string OfCentres = """
        akka.cluster {
          # Akka would draw other data centres by lot, which cannot be reached. What a data centre has to say, it answers its seed.
          gossip-interval = 1d
          leader-actions-interval = 5s
          unreachable-nodes-reaper-interval = 5s
          failure-detector { monitored-by-nr-of-members = 1, heartbeat-interval = 1d }
        }
        """;

    public static Config Of(MemberName self, MemberOptions? options = null) =>
        Fixed(self)
            .WithFallback(ConfigurationFactory.ParseString($"akka : {options?.Akka ?? "{}"}"))
            .WithFallback(ConfigurationFactory.ParseString(options?.Actors?.Settings ?? ""))
            .WithFallback(ConfigurationFactory.ParseString(self.IsSeed ? OfSeeds : OfCentres))
            .WithFallback(ConfigurationFactory.ParseString(Usual));

    /// <summary>The settings that hold whatever others say.</summary>
    public static Config Fixed(MemberName self) =>
        ConfigurationFactory.ParseString($"akka.cluster.roles = [{self.ClusterRole}]")
            .WithFallback(ConfigurationFactory.ParseString(self.IsSeed ? OfJudges : ""))
            .WithFallback(ConfigurationFactory.ParseString(OfAll));
}
