namespace FedActors.Security.Rings;

/// <summary>
/// Chooses the width and step of each tensor from the cohort and the last sums. Decision 47 gives the reasons for the
/// constants.
/// </summary>
internal static class RingPlanner
{
    // The rounding error of a sum, as a share of its spread.
    private const double NoiseMax = 0.2;

    // A ring spans at least this many times the peak spread to either side, and gains nothing from more than the maximum.
    private const double SpanMin = 12, SpanMax = 64;

    // In a cohort of at most FewSites, one site more or less can change the sum severalfold.
    private const double ChangeFactor = 3, FewSites = 32;

    private const float PeakKept = 0.8f, AfterWrap = 4;

    // A tensor whose sum has doubled within a round tends to jump further, so its peak counts for more.
    private const float JumpMin = 2, AfterJump = 3;

    // A smaller sum gives no scale.
    private const double SpreadMin = 1e-12;

    // The coarsest step of a wide mean, as a share of the bound on a value. It is that of 32 bits if all weights are known.
    private const double WideStepMax = 1.0 / (1L << 31);

    private static readonly int[] Widths = [8, 10, 16];

    public static bool CanBeNarrow(RingPart part) => part is { Length: >= RingPart.BlockMin, Bits: not RingPart.BufferBits };

    /// <summary>Returns the layout for a round, or null if the model has too many tensors for one.</summary>
    /// <param name="bounds">The bounds on a site's values and weight.</param>
    public static RingLayout? Plan(ModelShape shape, RoundPlan plan, RingEncoding bounds)
    {
        List<RingPart> parts = Wide(shape, plan, bounds);
        if (plan.Guide is { Encoding.Spreads: { } spreads } guide && spreads.Count == parts.Count(CanBeNarrow))
        {
            Dictionary<ClientId, long> weights = guide.Accepted.ToDictionary(update => update.Client, update => update.Weight);
            double usual = weights.Values.Average();
            double[] expected = [.. plan.Slots.Select(slot =>
                weights.TryGetValue(slot.Client, out long known) ? known
                : slot.ExamplesMax == UpdateNote.ExamplesOpen ? usual : Math.Min(slot.ExamplesMax, bounds.WeightMax))];
            int sites = plan.Slots.Count, next = 0;
            bool isSteady = sites > FewSites || (sites == weights.Count && plan.Slots.All(s => weights.ContainsKey(s.Client)));
            parts = parts.ConvertAll(part =>
                CanBeNarrow(part) ? Narrow(part, spreads[next++], expected, isSteady ? 1 : ChangeFactor) : part);
        }

        return parts.Count <= RingLayout.PartsMax ? new RingLayout(parts) : null;
    }

    /// <summary>Returns the spreads for a round's record, whose peaks remember the earlier rounds.</summary>
    public static SumSpread[] Remember(IReadOnlyList<SumSpread> measured, IReadOnlyList<SumSpread>? earlier, bool hasWrapped) =>
    [
        .. measured.Select((spread, part) => earlier?.ElementAtOrDefault(part) is not { } last ? spread : spread with
        {
            Peak = Math.Max(
                spread.Peak * (spread.Rms > JumpMin * last.Rms ? AfterJump : 1), last.Peak * (hasWrapped ? AfterWrap : PeakKept)),
        }),
    ];

    /// <summary>Each large tensor is a part. Neighbouring small tensors share one, and so do neighbouring buffers.</summary>
    private static List<RingPart> Wide(ModelShape shape, RoundPlan plan, RingEncoding bounds)
    {
        double weight = plan.Slots.Sum(slot => Math.Clamp(slot.ExamplesMax, 1, bounds.WeightMax));
        int valueBits = ChooseWideBits(shape, plan, weight);
        List<RingPart> parts = [];
        bool isShared = false;
        foreach (TensorShape tensor in shape.Tensors.Where(tensor => tensor.Length > 0))
        {
            int bits = tensor.IsBuffer ? RingPart.BufferBits : valueBits;
            double largest = weight * (tensor.IsBuffer ? RingPart.BufferMax : bounds.ValueMax);
            bool shares = tensor.IsBuffer || tensor.Length < RingPart.BlockMin;
            if (shares && isShared && parts[^1].Bits == bits)
            {
                parts[^1] = parts[^1] with { Length = parts[^1].Length + tensor.Length };
            }
            else
            {
                // The margin is for the rounding of all sites.
                parts.Add(RingPart.Of(tensor.Length, bits, Math.ScaleB(1.001 * largest, 1 - bits)));
            }

            isShared = shares;
        }

        return parts;
    }

    /// <summary>
    /// A site that counts its rows later announces a loose bound. The step must suit that bound, but the mean divides the
    /// rounding error only by the true weights, which can be 1.
    /// </summary>
    private static int ChooseWideBits(ModelShape shape, RoundPlan plan, double weightMax)
    {
        bool fits = RingLayout.CountWordsMax(shape) <= plan.Masked!.Setting.DimensionMax;
        if (plan.HasRaisedLimit && fits)
        {
            // The model's small values must keep their precision beside the large ones.
            return RingPart.ValueBitsMax;
        }

        if (plan.Slots.All(slot => slot.ExamplesMax != UpdateNote.ExamplesOpen))
        {
            // A small model can afford more.
            return shape.Dimension < RingPart.BlockMax ? 48 : 32;
        }

        Dictionary<ClientId, long> last =
            plan.Guide?.Accepted.ToDictionary(update => update.Client, update => update.Weight) ?? [];
        long expected = plan.Slots.Sum(slot => last.GetValueOrDefault(slot.Client, 1));
        bool isTooCoarse = Math.ScaleB(weightMax / expected, 1 - 48) > WideStepMax;
        return isTooCoarse && fits ? RingPart.ValueBitsMax : 48;
    }

    /// <summary>Takes the fewest bits that give both the span and the precision.</summary>
    private static RingPart Narrow(RingPart wide, SumSpread spread, double[] weights, double caution)
    {
        // If a site with nearly all rows drops out, the others' sum must not drown in the rounding error.
        double weight = weights.Sum(), noise = Math.Min(NoiseMax, 1 - (weights.Max() / weight));

        // Stochastic rounding adds a variance of a sixth of a squared step for each site.
        double stepMax = noise * spread.Rms / Math.Sqrt(weights.Length / 6.0), peak = caution * spread.Peak;
        int bits = Array.Find(Widths, width => Math.ScaleB(stepMax, width - 1) >= SpanMin * peak);
        return bits == 0 || spread.Rms < SpreadMin ? wide
            : RingPart.Of(wide.Length, bits, weight * Math.Min(stepMax, Math.ScaleB(SpanMax * peak, 1 - bits)));
    }
}
