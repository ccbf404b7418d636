using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core.SecureAggregation;

/// <summary>Why a message or a setting is refused: by which rule, and what was found and is allowed. Who refuses it has changed and revealed nothing.</summary>
public sealed class SecAggException(SecAggRule rule, string found) : Exception($"secure aggregation, rule {rule}: {found}")
{
    public SecAggRule Rule => rule;

    /// <summary>The message without the rule's name.</summary>
    public string Found => found;
}

/// <summary>The rules of secure aggregation by which a message or a setting is refused.</summary>
public enum SecAggRule
{
    Setting,

    /// <summary>Sums could leave the ring, or the ring is too coarse for the values.</summary>
    RingTooSmall,
    Threshold,
    WrongStage,

    /// <summary>The message belongs to another run, round, attempt, model or setting, or to another cohort.</summary>
    ForeignMessage,

    /// <summary>The slot is not one of those that may send, or be named in, this message.</summary>
    UnknownSlot,

    /// <summary>The same slot, key or share a second time.</summary>
    Duplicate,
    Unordered,
    WrongLength,
    BadSignature,
    OwnKey,
    TooFew,

    /// <summary>A sealed share does not open, or reconstructed secrets are not those that were announced.</summary>
    BadShare,

    /// <summary>The list of survivors names others than those whose shares the client holds, or not the client itself.</summary>
    Survivors,

    /// <summary>Both secrets of one client were asked for, or that of a living one as if it had dropped out.</summary>
    BothSecrets,

    /// <summary>The body came after the list of survivors was closed.</summary>
    Late,

    /// <summary>The summed weight is impossible for the survivors.</summary>
    Weight,
}

internal static class SecAggRules
{
    /// <summary>Refuses what breaks the rule. The words are put together only then.</summary>
    public static void Require(this SecAggRule rule, [DoesNotReturnIf(false)] bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] ref MessageUnless found)
    {
        if (!holds)
        {
            throw new SecAggException(rule, found.ToString());
        }
    }
}
