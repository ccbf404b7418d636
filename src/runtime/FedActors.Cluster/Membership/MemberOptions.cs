using Akka.Actor.Setup;
using Akka.Actor;
using Akka.Configuration;

namespace FedActors.Cluster.Membership;

/// <summary>The settings and actors that the operator or the host program adds to a member's actor system.</summary>
internal sealed record MemberOptions
{
    /// <summary>The <c>akka</c> section of the member's configuration file, as HOCON or JSON.</summary>
    public string Akka { get; init; } = "{}";

    /// <summary>The host program's actors; null if it has none.</summary>
    public IOwnActors? Actors { get; init; }

    /// <summary>
    /// Whether a seed node also hosts <c>/user/client</c>, as a region's seed node does for its parent run. A site's node
    /// always hosts it.
    /// </summary>
    public bool HasClient { get; init; }

    /// <summary>The run history that a seed node uses to serve run lists and subscriptions; null on a site's node.</summary>
    public IRunHistory? History { get; init; }
}

/// <summary>
/// A host program that runs its own actors in a member's actor system. Both methods are called again whenever the actor system
/// restarts.
/// </summary>
internal interface IOwnActors
{
    /// <summary>The program's Akka settings. The operator's settings take precedence.</summary>
    string Settings { get; }

    /// <summary>Creates the actor system.</summary>
    /// <param name="settings">The Akka settings. Those from <see cref="MemberSettings.Fixed"/> must not be overridden.</param>
    /// <param name="setups">The setup objects that the actor system requires.</param>
    ActorSystem Create(Config settings, IReadOnlyList<Setup> setups);

    /// <summary>Starts the actors.</summary>
    Task StartAsync(ActorSystem system);
}
