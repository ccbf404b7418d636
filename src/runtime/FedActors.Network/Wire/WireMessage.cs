using System.ComponentModel.DataAnnotations;

namespace FedActors.Network.Wire;

/// <summary>A frame of a session between a node and a seed node.</summary>
internal abstract record WireMessage
{
    private WireMessage()
    {
    }

    /// <summary>A node's first frame.</summary>
    /// <param name="Versions">The protocol versions that the node supports.</param>
    /// <param name="Boot">Identifies the node's process: 128 random bits generated at startup.</param>
    /// <param name="Software">The program's name and version, for logs.</param>
    /// <param name="Channels">The additional channels that the node supports; none for a non-member node.</param>
    public sealed record Open(
        [property: MaxLength(WireLimits.VersionsMax), Range(1, int.MaxValue)] IReadOnlyList<int> Versions, Guid Boot, string Software,
        [property: MaxLength(WireLimits.ChannelsMax)] IReadOnlyList<string>? Channels = null) : WireMessage;

    /// <summary>A seed node's first frame if it admits the node.</summary>
    public sealed record Welcome(WelcomeTerms Terms) : WireMessage;

    /// <summary>A seed node's last frame, which gives the reason why the node was refused or disconnected.</summary>
    public sealed record Refused(Refusal Refusal) : WireMessage;

    /// <summary>A control message from a node's state machine.</summary>
    /// <param name="Enclosed">
    /// The offered update if it is small enough to send inline; only with <see cref="AggregatorMessage.UpdateReady"/>.
    /// </param>
    public sealed record FromNode(AggregatorMessage Message, EnclosedBody? Enclosed = null) : WireMessage
    {
        /// <summary>Whether the message offers an update whose upload is still in progress.</summary>
        public bool IsEarly { get; init; }
    }

    /// <summary>A control message from the aggregator's state machine.</summary>
    /// <param name="Enclosed">
    /// The model to train if it is small enough to send inline; only with <see cref="ClientMessage.TrainTask"/>.
    /// </param>
    /// <param name="Letter">
    /// The reference to an attachment that replaces the message's list; only with <see cref="ClientMessage.Secure"/>.
    /// </param>
    public sealed record FromSeed(ClientMessage Message, EnclosedBody? Enclosed = null, AttachmentNote? Letter = null) : WireMessage;

    /// <summary>
    /// The short receipt for an update offered in the same session, sent instead of <see cref="ClientMessage.Receipted"/>.
    /// </summary>
    public sealed record Countersigned(ShortReceipt Receipt) : WireMessage;

    /// <summary>A follow-up query from a seed node. See <see cref="FollowUpMachine"/>. It has only a binary form.</summary>
    /// <param name="Key">The task that the node has answered in this round.</param>
    public sealed record FollowUp(TaskKey Key, int Number, ReadOnlyMemory<byte> Query) : WireMessage
    {
        /// <summary>The entry of <see cref="Open.Channels"/> by which a node offers to answer follow-ups.</summary>
        public const string Channel = "follow-ups-1";
    }

    /// <summary>A node's answer to a follow-up. It has only a binary form.</summary>
    /// <param name="Values">Little-endian int64 values; empty if the node wants the query as a task.</param>
    public sealed record FollowUpAnswer(TaskKey Key, int Number, ReadOnlyMemory<byte> Values) : WireMessage;
}
