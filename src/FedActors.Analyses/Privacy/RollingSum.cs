using System.Numerics.Tensors;

namespace FedActors.Analyses.Privacy;

/// <summary>
/// Lets a slow site compute a step for only some of its people. The others repeat their last contribution, which was clipped to
/// the same norm. So each person is in each sum once, and the guarantee is unchanged. A sample would lose signal, but no noise.
/// </summary>
internal sealed class RollingSum(PrivateTable table)
{
    private readonly long[]?[] _groups = new long[Attendee.StrideMax][];
    private (int Length, double Steps, double Weight, AskedPeople People) _shape;
    private int _round, _next;

    /// <summary>The late digits of a person's own pseudo-random number decide, so no other person can change the group.</summary>
    private ILookup<long, int> Members => field ??= Enumerable.Range(0, table.People.Count)
        .ToLookup(person => (long)Math.ScaleB(table.People[person][0][^1], 32) % _groups.Length);

    /// <param name="sum">Returns the sum of some people's contributions to this query, given their positions.</param>
    public long[] Sum(NoisyLayout layout, int round, int stride, Func<IEnumerable<int>, long[]> sum)
    {
        var shape = (layout.Length, layout.Steps, layout.Weight, layout.People);
        if (shape != _shape || round != _round + 1)
        {
            Array.Clear(_groups);
        }

        (_shape, _round) = (shape, round);
        for (int i = 0; i < _groups.Length / stride; i++)
        {
            (_groups[_next], _next) = (null, (_next + 1) % _groups.Length);
        }

        long[] total = new long[layout.Length];
        for (int group = 0; group < _groups.Length; group++)
        {
            TensorPrimitives.Add(total, _groups[group] ??= sum(Members[group]), total);
        }

        return total;
    }
}
