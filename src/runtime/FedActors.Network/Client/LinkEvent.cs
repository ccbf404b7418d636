namespace FedActors.Network.Client;

/// <summary>
/// An event that a link reports to its owner, which uses it for logging, for display and to decide whether to exit. The
/// protocol does not depend on these events.
/// </summary>
internal abstract record LinkEvent
{
    private LinkEvent()
    {
    }

    public sealed record Connected(Uri Seed, WelcomeTerms Terms) : LinkEvent;

    /// <summary>The session is silent, but stays open because new connections get no answer either.</summary>
    public sealed record Silent(Uri Seed) : LinkEvent;

    /// <summary>A silent session works again.</summary>
    public sealed record Heard(Uri Seed) : LinkEvent;

    /// <summary>The session has ended, and the link will reconnect.</summary>
    /// <param name="Refusal">The refusal with which the seed node ended the session; null if it sent none.</param>
    public sealed record Lost(Uri Seed, string Reason, Refusal? Refusal = null) : LinkEvent;

    /// <summary>A seed node was unreachable or violated the protocol. The link keeps trying.</summary>
    public sealed record Failed(Uri Seed, string Reason) : LinkEvent;

    /// <summary>A message's attachment could not be downloaded. The seed node will resend the message.</summary>
    public sealed record AttachmentMissed(Uri Seed, string Reason) : LinkEvent;

    /// <summary>
    /// A seed node refused the connection, and the link will follow the redirect or retry. A final refusal is reported only as
    /// <see cref="GaveUp"/>.
    /// </summary>
    public sealed record Refused(Uri Seed, Refusal Refusal) : LinkEvent;

    /// <summary>The link has stopped permanently. No further events follow.</summary>
    public sealed record GaveUp(Uri Seed, Refusal Refusal) : LinkEvent;
}
