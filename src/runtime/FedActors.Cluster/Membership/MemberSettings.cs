using Akka.Configuration;

namespace FedActors.Cluster.Membership;

/// <summary>The Akka settings of a member's actor system.</summary>
internal static class MemberSettings
{
    /// <summary>Settings that security and connectivity depend on. They cannot be overridden.</summary>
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
            # Each side writes on its own association. Otherwise Akka may stop reading one if both sides connect at once.
            use-passive-connections = off
          }
          cluster {
            seed-nodes = []
            run-coordinated-shutdown-when-down = off
            # Akka's default provider would also let the sites' nodes down members.
            downing-provider-class = "FedActors.Cluster.Membership.PatientDowning, FedActors.Cluster"
            failure-detector.implementation-class = "FedActors.Cluster.Membership.ConnectionDetector, FedActors.Cluster"
          }
          # A coordinated shutdown also follows an eviction, after which the process starts a new actor system.
          coordinated-shutdown { terminate-actor-system = on, exit-clr = off }
        }
        """;

    /// <summary>Additional fixed settings for seed nodes.</summary>
    private const string OfJudges = """
        akka.actor.serializers.akka-cluster = "FedActors.Cluster.Trust.SeedSerializer, FedActors.Cluster"
        """;

    /// <summary>Defaults that users may override.</summary>
    private const string Usual = """
        akka {
          # The host programs have their own logs, which take relevant entries from Akka's event stream.
          loggers = []
          loglevel = WARNING
          stdout-logger-class = "FedActors.Cluster.Membership.NoLogger, FedActors.Cluster"
          scheduler.implementation = "FedActors.Actors.TimerScheduler, FedActors.Actors"
          # The underlying connection detects failures, so Akka's heartbeats can be infrequent.
          remote {
            transport-failure-detector { heartbeat-interval = 30s, acceptable-heartbeat-pause = 300s }
            # Associations are reliable, so Akka's redelivery timers can be slow. By default they fire ten times a second.
            system-message-ack-piggyback-timeout = 4s
            resend-interval = 10s
            watch-failure-detector { heartbeat-interval = 10s, unreachable-nodes-reaper-interval = 10s, acceptable-heartbeat-pause = 60s }
          }
          cluster {
            retry-unsuccessful-join-after = 2s
          }
          coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off }
        }
        """;

    private const string OfSeeds = """
        akka.cluster {
          # PromptGossip pushes changes immediately, so periodic gossip can be slow.
          gossip-interval = 5s
          leader-actions-interval = 200ms
          unreachable-nodes-reaper-interval = 500ms
          # Only seed nodes detect failures, so each of them monitors every member.
          failure-detector { monitored-by-nr-of-members = 100000, heartbeat-interval = 5s, acceptable-heartbeat-pause = 60s, expected-response-after = 1s }
        }
        """;

    private const string OfCentres = """
        akka.cluster {
          # Akka would gossip to random nodes, which are unreachable. A node only replies to its seed node's gossip.
          gossip-interval = 1d
          leader-actions-interval = 5s
          unreachable-nodes-reaper-interval = 5s
          failure-detector { monitored-by-nr-of-members = 1, heartbeat-interval = 1d }
        }
        """;

    /// <summary>The settings that no member can override.</summary>
    public static Config Common { get; } = ConfigurationFactory.ParseString(OfAll);

    /// <param name="section">The <c>akka</c> section of the member's file.</param>
    public static Config Of(MemberName self, Config section) => Fixed(self).WithFallback(section).WithFallback(Defaults(self));

    /// <summary>Returns the settings that users may override.</summary>
    public static Config Defaults(MemberName self) =>
        ConfigurationFactory.ParseString(self.IsSeed ? OfSeeds : OfCentres).WithFallback(ConfigurationFactory.ParseString(Usual));

    /// <summary>Returns the settings that cannot be overridden.</summary>
    public static Config Fixed(MemberName self) =>
        ConfigurationFactory.ParseString($"akka.cluster.roles = [{self.ClusterRole}]")
            .WithFallback(ConfigurationFactory.ParseString(self.IsSeed ? OfJudges : ""))
            .WithFallback(Common);
}
