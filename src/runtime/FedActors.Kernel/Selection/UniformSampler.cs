namespace FedActors.Core.Selection;

/// <summary>Draws a cohort uniformly without replacement.</summary>
/// <remarks>
/// B. McMahan et al., "Communication-efficient learning of deep networks from decentralized data", AISTATS 2017. The cohort is
/// the set S_t in Algorithm 1.
/// </remarks>
internal sealed class UniformSampler : ICohortSampler
{
    public int[] Sample(ReadOnlySpan<int> available, int slots, CohortDraw draw) => Draw(available, slots, draw.Stream());

    internal static int[] Draw(ReadOnlySpan<int> available, int count, SeededRandom random)
    {
        int[] drawn = random.Sample(available.Length, count);
        for (int slot = 0; slot < drawn.Length; slot++)
        {
            drawn[slot] = available[drawn[slot]];
        }

        return drawn;
    }
}
