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

    /// <summary>Applies a rule to updates that arrive in the given order and keep their slots.</summary>
    /// <param name="rule">The rule.</param>
    /// <param name="updates">The updates by slot.</param>
    /// <param name="arrival">The slots in order of arrival, or null for ascending order.</param>
    /// <param name="runner">The threads to use.</param>
    /// <param name="memoryBytesMax">The memory limit, above which updates are spilled to a file.</param>
    /// <param name="lastChange">The previous round's change of the model, or null for none.</param>
    /// <param name="round">The round number that is passed to the rule.</param>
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

    /// <summary>Draws independent updates with normally distributed values.</summary>
    public static float[][] Draw(int count, int dimension, int seed = 1) =>
    [
        .. Enumerable.Range(0, count).Select(slot =>
        {
            var random = new SeededRandom((ulong)seed, 0, slot, RandomPurpose.SyntheticUpdate);
            return Enumerable.Range(0, dimension).Select(_ => (float)random.NextGaussian()).ToArray();
        }),
    ];
}
