using FedActors.Core.Edges;

namespace FedActors.Bench.Aggregation;

/// <summary>Cheap pseudo-random values in [-1, 1) that depend only on the slot and the index.</summary>
internal sealed class GeneratedUpdate(int length, int slot) : IUpdateSource
{
    public int Length => length;

    public void Read(int offset, Span<float> destination)
    {
        for (int i = 0; i < destination.Length; i++)
        {
            int hash = (offset + i + (slot * 7919)) * -1640531527;
            destination[i] = (hash ^ (hash >> 15)) * (1f / (1L << 31));
        }
    }

    public float[] Filled()
    {
        var values = new float[length];
        Read(0, values);
        return values;
    }
}
