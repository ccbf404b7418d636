namespace FedActors.Core.Rounds;

/// <summary>A request to validate an update and add it to the sum of an open round.</summary>
/// <param name="Into">
/// The round whose sum receives the update. If that sum is no longer open, the update is answered as missing.
/// </param>
/// <param name="Attempt">The attempt of that round.</param>
/// <param name="Key">The update's task. It belongs to an earlier round if the update is carried over.</param>
/// <param name="Body">Digest of the body on the data path.</param>
/// <param name="Weight">The update's integer weight in the sum.</param>
public sealed record FoldOrder(RoundNumber Into, int Attempt, TaskKey Key, ClientId Client, Sha256Digest Body, long Weight)
{
    /// <summary>The update's receipt, not yet verified; null if there is none or receipts are off.</summary>
    public SignedReceipt? Receipt { get; init; }

    /// <summary>The keys under which the answer to a query must be masked; null if there are none.</summary>
    internal Sha256Digest? Keys { get; init; }

    /// <summary>Whether the update is a region's sum.</summary>
    public bool IsRegion { get; init; }

    /// <summary>
    /// Whether the update was made for an earlier attempt or round. Its client may have moved on, so the body is kept until
    /// this attempt is committed, and is carried into the next attempt if this one fails.
    /// </summary>
    public bool IsCarried => Key.Round != Into || Key.Attempt != Attempt;
}
