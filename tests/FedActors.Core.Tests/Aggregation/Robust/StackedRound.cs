using FedActors.Core.Aggregation.Robust;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Randomness;
using FedActors.Core.Robust;

namespace FedActors.Core.Tests.Aggregation.Robust;

/// <summary>Rounds of a few updates, combined by a rule.</summary>
internal static class StackedRound
{
    private const int Round = 3;

    /// <summary>The task of a slot.</summary>
    public static TaskKey Key(int slot) => new(new RoundNumber(Round), 1, slot);

    /// <summary>What a rule makes of some updates, which come in the order given and keep their places.</summary>
    /// <param name="rule">The rule.</param>
    /// <param name="updates">The updates by slot.</param>
    /// <param name="arrival">The slots in order of arrival; null for rising.</param>
    /// <param name="runner">Threads.</param>
    /// <param name="memoryBytesMax">What exceeds this lies in a file.</param>
    /// <param name="lastChange">What the last round did to the model; null for nothing.</param>
    /// <param name="round">The round that the rule is told.</param>
    public static (double[] Aggregate, Sha256Digest Digest) Combine(
        IRobustRule rule, float[][] updates, int[]? arrival = null, IRangeRunner? runner = null, long memoryBytesMax = long.MaxValue, float[]? lastChange = null,
        int round = Round)
    {
        using var stack = new UpdateStack(updates[0].Length, updates.Length, null, memoryBytesMax);
        foreach (int slot in arrival ?? [.. Enumerable.Range(0, updates.Length)])
        {
            Assert.True(stack.Fold(Key(slot), new ArraySource(updates[slot]), 1, 1e6f, runner).IsFolded);
        }

        stack.Combine(rule, 5, new RoundNumber(round), runner, lastChange, lastChange is null ? default : new float[lastChange.Length]);
        var aggregate = new double[stack.Dimension];
        stack.MeanInto(aggregate, 0, stack.TotalWeight);
        return (aggregate, stack.Digest());
    }

    /// <summary>Normal values; every update its own.</summary>
    public static float[][] Draw(int count, int dimension, int seed = 1) =>
    [
        .. Enumerable.Range(0, count).Select(slot =>
        {
            var random = new SeededRandom((ulong)seed, 0, slot, RandomPurpose.SyntheticUpdate);
            return Enumerable.Range(0, dimension).Select(_ => (float)random.NextGaussian()).ToArray();
        }),
    ];
}
