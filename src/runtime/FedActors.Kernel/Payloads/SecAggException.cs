using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core.SecureAggregation;

/// <summary>
/// Thrown when a secure aggregation message or setting is refused. The exception names the violated rule and gives the details.
/// The party that throws it has not changed its state or revealed anything.
/// </summary>
internal sealed class SecAggException(SecAggRule rule, string found) : Exception($"secure aggregation, rule {rule}: {found}")
{
    public SecAggRule Rule => rule;

    /// <summary>The exception message without the name of the violated rule.</summary>
    public string Found => found;
}

/// <summary>The rules of secure aggregation that a message or a setting can violate.</summary>
internal enum SecAggRule
{
    Setting,

    /// <summary>Sums could overflow the ring, or the ring leaves too little resolution for the values.</summary>
    RingTooSmall,
    Threshold,
    WrongStage,

    /// <summary>The message belongs to a different run, round, attempt, model, cohort or set of protocol parameters.</summary>
    ForeignMessage,

    /// <summary>The message comes from, or refers to, a cohort slot that is not valid at this point in the protocol.</summary>
    UnknownSlot,

    /// <summary>A slot, key or share occurs twice.</summary>
    Duplicate,
    Unordered,
    WrongLength,
    BadSignature,
    OwnKey,
    TooFew,

    /// <summary>
    /// An encrypted share cannot be decrypted, or a reconstructed secret does not match the value announced for it.
    /// </summary>
    BadShare,

    /// <summary>The survivor list omits this client, or includes a client from which this client holds no shares.</summary>
    Survivors,

    /// <summary>
    /// The request contradicts the signed survivor list: it treats a survivor as dropped, or a dropped client as a survivor.
    /// Answering it could reveal both secrets of that client.
    /// </summary>
    BothSecrets,

    /// <summary>The update body arrived after the survivor list was finalised.</summary>
    Late,

    /// <summary>The total weight in the sum is outside the range that the remaining clients could have contributed.</summary>
    Weight,
}

internal static class SecAggRules
{
    /// <summary>Throws if the rule is violated. The message is formatted only in that case.</summary>
    public static void Require(this SecAggRule rule, [DoesNotReturnIf(false)] bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] ref MessageUnless found)
    {
        if (!holds)
        {
            throw new SecAggException(rule, found.ToString());
        }
    }
}
