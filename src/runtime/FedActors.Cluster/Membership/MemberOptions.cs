using Akka.Actor.Setup;
using Akka.Actor;
using Akka.Configuration;

namespace FedActors.Cluster.Membership;

/// <summary>The settings and actors that the operator or the host program adds to a member's actor system.</summary>
internal sealed record MemberOptions
{
    /// <summary>The <c>akka</c> section of the member's configuration file, as HOCON or JSON.</summary>
    public string Akka { get; init; } = "{}";

    /// <summary>Logs a warning. If null, warnings are logged with the membership changes.</summary>
    public Action<string>? Warn { get; init; }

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
/// A host program that runs its own actors in a member's actor system. They are created and started again whenever the actor
/// system restarts.
/// </summary>
internal interface IOwnActors
{
    /// <summary>Creates the actor system, with the <see cref="MemberSettings"/> of the member.</summary>
    /// <param name="section">The <c>akka</c> section of the member's file.</param>
    /// <param name="setups">The setup objects that the actor system requires.</param>
    ActorSystem Create(MemberName self, Config section, IReadOnlyList<Setup> setups);

    /// <summary>Starts the actors.</summary>
    Task StartAsync(ActorSystem system);

    /// <summary>Called if the program shuts its actor system down. The member does not start another one.</summary>
    void OnShutdown();
}
