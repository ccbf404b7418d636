namespace FedActors.Core.Vectors;

internal sealed class UpdateVector(float[] values) : IUpdateSource
{
    public ReadOnlySpan<float> Values => values;

    public int Length => values.Length;

    public void Read(int offset, Span<float> destination) => values.AsSpan(offset, destination.Length).CopyTo(destination);
}
