using Akka.Actor;

namespace FedActors.Hosting;

/// <summary>Finds the actors of Akka.NET's cluster tools. They start, but the relay refuses their messages.</summary>
internal static class ClusterTools
{
    private static readonly (string Namespace, string Name)[] Tools =
    [
        ("Akka.Cluster.Tools.Singleton", "a cluster singleton"),
        ("Akka.Cluster.Tools.PublishSubscribe", "distributed publish-subscribe"),
        ("Akka.Cluster.Tools.Client", "ClusterClient"),
        ("Akka.Cluster.Sharding", "cluster sharding"),
        ("Akka.DistributedData", "distributed data"),
    ];

    /// <summary>Returns a warning for each tool that has a top-level actor.</summary>
    public static IEnumerable<string> ListWarnings(ExtendedActorSystem system) =>
        from guardian in new[] { system.Guardian, system.SystemGuardian }.OfType<ActorRefWithCell>()
        from actor in guardian.Children.OfType<ActorRefWithCell>()
        join tool in Tools on actor.Underlying.Props?.Type.Namespace equals tool.Namespace
        group actor.Path.ToStringWithoutAddress() by tool.Name into paths
        select $"AddAkka starts {paths.Key} ({string.Join(", ", paths)}), which does not work across a federation's cluster: "
            + "its messages are refused between cluster members. Use it in a separate actor system, with services.AddAkka.";
}
