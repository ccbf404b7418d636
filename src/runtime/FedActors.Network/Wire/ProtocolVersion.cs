namespace FedActors.Network.Wire;

/// <summary>The protocol versions that this program supports, and their negotiation.</summary>
internal static class ProtocolVersion
{
    /// <summary>The newest supported version.</summary>
    public const int Current = 9;

    /// <summary>
    /// The first version in which nodes mask their updates. Older nodes would ignore the request and send them unmasked.
    /// </summary>
    public const int Masking = 2;

    /// <summary>
    /// The first version in which nodes run the client side of a strategy. Older nodes would ignore it and train normally.
    /// </summary>
    public const int Strategies = 3;

    /// <summary>The first version in which nodes support encrypted updates, masked clip counts and Skellam noise.</summary>
    public const int Encrypting = 3;

    /// <summary>The first version in which nodes accept receipts that share one countersignature per round.</summary>
    public const int RoundReceipts = 3;

    /// <summary>
    /// The first version in which a session sends each receipt certificate once, and omits the parts of a receipt that the node
    /// already has.
    /// </summary>
    public const int ShortReceipts = 4;

    /// <summary>The first version in which nodes answer queries. Older nodes would treat a query as a model to train.</summary>
    public const int Queries = 5;

    /// <summary>The first version with <see cref="RoundFrames"/>.</summary>
    public const int Binary = 6;

    /// <summary>The first version in which nodes compare their code with the run's, and hold out validation rows.</summary>
    public const int Code = 7;

    /// <summary>The first version in which nodes can hold out their latest rows.</summary>
    public const int TimeSplit = 8;

    /// <summary>The first version in which a run can bring its code.</summary>
    public const int CarriedCode = 9;

    /// <summary>
    /// The WebSocket sub-protocol for sessions. It changes only if the format of the <c>open</c> message changes incompatibly.
    /// </summary>
    public const string SubProtocol = "fedactors.v1";

    /// <summary>All supported versions.</summary>
    public static IReadOnlyList<int> Supported { get; } = [1, 2, 3, 4, 5, 6, 7, 8, Current];

    /// <summary>Returns the highest version that both sides support, or null if there is none.</summary>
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

    /// <summary>Returns the refusal for a node that has no protocol version in common with this seed node.</summary>
    /// <param name="least">The minimum version that the current run requires.</param>
    public static Refusal Unsupported(IReadOnlyList<int> offered, int least = 1) => new(
        Reasons.UnsupportedVersion,
        $"the node supports protocol version {InvariantText.Join(", ", offered)}; this seed node supports "
        + $"{InvariantText.Join(", ", Supported.Where(version => version >= least))}. Install the same release of FedActors "
        + "on both.",
        Retryable: false);
}
