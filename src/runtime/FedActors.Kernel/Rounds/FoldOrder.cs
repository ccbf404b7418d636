namespace FedActors.Core.Rounds;

/// <summary>A request to validate an update and add it to the sum of an open round.</summary>
/// <param name="Into">
/// The round whose sum receives the update. If that sum is no longer open, the update's body is reported as missing.
/// </param>
/// <param name="Attempt">The attempt number within the receiving round.</param>
/// <param name="Key">The key of the update's task. The task belongs to an earlier round if the update arrived late.</param>
/// <param name="Body">The digest of the uploaded update body.</param>
/// <param name="Weight">The update's integer weight in the sum.</param>
internal sealed record FoldOrder(RoundNumber Into, int Attempt, TaskKey Key, ClientId Client, Sha256Digest Body, long Weight)
{
    /// <summary>The update's receipt, not yet verified; null if there is none or receipts are disabled.</summary>
    public SignedReceipt? Receipt { get; init; }

    /// <summary>The digest of the keys with which the answer to a query must be masked; null if there are no keys.</summary>
    internal Sha256Digest? Keys { get; init; }

    /// <summary>The number of training examples that the update's note reports.</summary>
    internal long Examples { get; init; }

    /// <summary>The limit on values, if a refusal must say how far the update exceeds it.</summary>
    internal double? GrowingLimit { get; init; }

    /// <summary>Whether the update is a region's sum.</summary>
    public bool IsRegion { get; init; }

    /// <summary>
    /// Whether the update was trained for an earlier attempt or round. The client may have started another task since then, so
    /// the body is kept until this attempt is committed, and is passed to the next attempt if this one fails.
    /// </summary>
    public bool IsCarried => Key.Round != Into || Key.Attempt != Attempt;
}
