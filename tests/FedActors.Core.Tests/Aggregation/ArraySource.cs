using FedActors.Core.Edges;

namespace FedActors.Core.Tests.Aggregation;

/// <summary>An in-memory update that is read in chunks.</summary>
internal sealed class ArraySource(float[] values) : IUpdateSource
{
    public int Length => values.Length;

    public void Read(int offset, Span<float> destination) => values.AsSpan(offset, destination.Length).CopyTo(destination);
}
