namespace FedActors.Core.Aggregation;

/// <summary>The exact weighted sum of a round's updates, read when the round closes.</summary>
internal interface IClosedSum
{
    int Dimension { get; }

    int Count { get; }

    long TotalWeight { get; }

    /// <summary>Writes a range of the sum, divided by <paramref name="divisor"/>.</summary>
    /// <param name="destination">The float64 output buffer. Element i receives sum[offset + i] / divisor.</param>
    void MeanInto(Span<double> destination, int offset, double divisor);

    /// <summary>Returns the SHA-256 digest of the sum, which can be recomputed to verify the round.</summary>
    Sha256Digest Digest();
}
