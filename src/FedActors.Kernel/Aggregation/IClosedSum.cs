namespace FedActors.Core.Aggregation;

/// <summary>The exact weighted sum of a round's updates, read out when the round closes.</summary>
internal interface IClosedSum
{
    int Dimension { get; }

    int Count { get; }

    long TotalWeight { get; }

    /// <summary>Writes a stretch of the sum over a divisor.</summary>
    /// <param name="destination">float64: element i receives sum[offset + i] / divisor.</param>
    void MeanInto(Span<double> destination, int offset, double divisor);

    /// <summary>SHA-256 of its content: what a checker recomputes.</summary>
    Sha256Digest Digest();
}
