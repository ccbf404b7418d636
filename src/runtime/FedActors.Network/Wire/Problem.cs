using System.ComponentModel.DataAnnotations;

namespace FedActors.Network.Wire;

/// <summary>An HTTP refusal (RFC 9457 problem details), with machine-readable fields in addition to the message.</summary>
/// <param name="Offset">For an upload problem, the number of bytes of the update that have been received.</param>
internal sealed record Problem(
    [property: Range(100, 599)] int Status, string Reason, [property: Sentence] string Detail, bool Retryable, string? Leader = null, int? RetryAfterMilliseconds = null,
    long? Offset = null)
{
    /// <summary>The problem type as a URN, which cannot be dereferenced.</summary>
    [JsonPropertyOrder(-2)]
    public string Type => "urn:fedactors:problem:" + Reason;

    /// <summary>The reason code as readable text.</summary>
    [JsonPropertyOrder(-1)]
    public string Title => Reason.Length == 0 ? "" : char.ToUpperInvariant(Reason[0]) + Reason[1..].Replace('-', ' ');

    /// <summary>Converts a refusal to a problem with the HTTP status for its reason.</summary>
    public static Problem From(Refusal refusal) => new(
        Reasons.StatusOf(refusal.Reason), refusal.Reason, refusal.Detail, refusal.Retryable, refusal.Leader, refusal.RetryAfterMilliseconds);

    public Refusal ToRefusal() => new(Reason, Detail, Retryable, Leader, RetryAfterMilliseconds);

    public void Write(IBufferWriter<byte> destination) => WireJson.Write(this, destination);

    public static Problem Read(ReadOnlySpan<byte> utf8) => utf8.Length <= WireLimits.MessageBytesMax ? WireJson.Read<Problem>(utf8, "problem")
        : throw new WireException(Reasons.TooLarge, $"the error response is {utf8.Length} bytes long; the limit is "
            + $"{WireLimits.MessageBytesMax}.");
}

/// <summary>The reason for a refusal, in both machine-readable and human-readable form.</summary>
/// <param name="Reason">A stable reason code from the table in docs/reference/refusals.md.</param>
/// <param name="Detail">A message that states what was requested, what was found and what is allowed.</param>
/// <param name="Retryable">Whether the same request may succeed later.</param>
/// <param name="Leader">The leader's https address, if the request must be sent there.</param>
/// <param name="RetryAfterMilliseconds">How long to wait before retrying, if known.</param>
internal sealed record Refusal(string Reason, [property: Sentence] string Detail, bool Retryable, string? Leader = null, int? RetryAfterMilliseconds = null);
