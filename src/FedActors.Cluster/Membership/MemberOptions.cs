using Akka.Actor.Setup;
using Akka.Actor;
using Akka.Configuration;

namespace FedActors.Cluster.Membership;

/// <summary>What an operator or a program adds to a member's actor system.</summary>
internal sealed record MemberOptions
{
    /// <summary>The section <c>akka</c> of the member's configuration file, as HOCON or JSON.</summary>
    public string Akka { get; init; } = "{}";

    /// <summary>Actors of the program's own; null for a member that is one only to be seen.</summary>
    public IOwnActors? Actors { get; init; }

    /// <summary>Whether a seed also has <c>/user/client</c>: a region's seed is a client of its parent run. A node always has it.</summary>
    public bool HasClient { get; init; }

    /// <summary>From where a seed answers lists of runs and subscriptions; null on a node.</summary>
    public IRunHistory? History { get; init; }
}

/// <summary>A program that has actors of its own in a member's actor system. Both methods are called again where the member has to start anew.</summary>
internal interface IOwnActors
{
    /// <summary>Akka's settings that this program wants; the operator's go before them.</summary>
    string Settings { get; }

    /// <summary>Makes the actor system.</summary>
    /// <param name="settings">Akka's settings; those of <see cref="MemberSettings.Fixed"/> have to hold.</param>
    /// <param name="setups">What the actor system needs beside them.</param>
    ActorSystem Create(Config settings, IReadOnlyList<Setup> setups);

    /// <summary>Starts the actors.</summary>
    Task StartAsync(ActorSystem system);
}
