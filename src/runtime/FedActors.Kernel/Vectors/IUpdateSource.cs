namespace FedActors.Core.Edges;

/// <summary>
/// An update that is read in chunks because it is too large for memory, such as a stored body or a generated vector. Every read
/// must return the same values, because a refused update is read again to subtract it from the sum.
/// </summary>
internal interface IUpdateSource
{
    int Length { get; }

    /// <summary>
    /// Reads elements starting at <paramref name="offset"/>. Several threads may read different ranges concurrently.
    /// </summary>
    /// <param name="destination">The buffer, which is filled completely. The range must lie within the update.</param>
    void Read(int offset, Span<float> destination);
}
