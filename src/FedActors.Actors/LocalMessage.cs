using Akka.Actor;
using Akka.Event;

namespace FedActors.Actors;

/// <summary>
/// A message for an actor of this process. It has no serializer, so other cluster members cannot send it, although they can reach
/// the actor's path.
/// </summary>
internal abstract record LocalMessage : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    /// <summary>Whether a full mailbox refuses the message. Commands and the results of work are never refused.</summary>
    public virtual bool IsBounded => false;

    /// <summary>The site whose share of the mailbox the message uses, or null.</summary>
    public virtual ClientId? Site => null;
}

/// <summary>A message with a reply. It outlives an actor system, unlike the temporary actor of Akka's <c>Ask</c>.</summary>
internal abstract record Request<TReply> : LocalMessage
{
    public TaskCompletionSource<TReply> Reply { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>Asks for a reply once all earlier messages have been processed.</summary>
internal sealed record CatchUp : Request<bool>;

/// <summary>Stops the actor, but not its executor. The parent starts a successor.</summary>
internal sealed record HandOver : LocalMessage;

/// <summary>Stops the actor and its executor.</summary>
internal sealed record Finish : LocalMessage;
