namespace FedActors.Network.Wire;

/// <summary>Which versions of the protocol this program speaks, and how two programs agree on one.</summary>
internal static class ProtocolVersion
{
    /// <summary>The version this program was written for.</summary>
    public const int Current = 5;

    /// <summary>The first version whose nodes mask their updates where a task says so; older ones would pass over it and send them in the clear.</summary>
    public const int Masking = 2;

    /// <summary>The first version whose nodes do their half of a strategy where a task names one; older ones would pass over it and simply train.</summary>
    public const int Strategies = 3;

    /// <summary>
    /// The first version whose nodes encrypt updates, count under the masks who was within the clip bound, and draw Skellam noise; older ones would not
    /// know what they are asked.
    /// </summary>
    public const int Encrypting = 3;

    /// <summary>The first version whose nodes read receipts that are countersigned by one signature for the whole round.</summary>
    public const int RoundReceipts = 3;

    /// <summary>The first version in which a session says certificates of receipts once, and of a receipt only what the node does not know.</summary>
    public const int ShortReceipts = 4;

    /// <summary>The first version whose nodes answer queries; older ones would take a query for a model to train.</summary>
    public const int Queries = 5;

    /// <summary>The WebSocket sub-protocol of sessions; it changes only where <c>open</c> itself cannot be read any more.</summary>
    public const string SubProtocol = "fedactors.v1";

    /// <summary>All versions this program speaks.</summary>
    public static IReadOnlyList<int> Supported { get; } = [1, 2, 3, 4, Current];

    /// <summary>The greatest version that both sides speak, or null where there is none.</summary>
    public static int? Negotiate(IReadOnlyList<int> offered)
    {
        int? best = null;
        foreach (int version in offered)
        {
            if (Supported.Contains(version) && (best is null || version > best))
            {
                best = version;
            }
        }

        return best;
    }

    /// <summary>What a seed answers a program it has no version in common with.</summary>
    /// <param name="least">The least version that the present run can do with.</param>
    public static Refusal Unsupported(IReadOnlyList<int> offered, int least = 1) => new(
        Reasons.UnsupportedVersion,
        $"the node speaks the protocol's version {string.Join(", ", offered)}; this seed speaks {string.Join(", ", Supported.Where(version => version >= least))}. "
        + "Install the same release of FedActors on both.",
        Retryable: false);
}
