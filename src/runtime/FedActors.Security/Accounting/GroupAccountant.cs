namespace FedActors.Security.Accounting;

/// <summary>Releases whose noise was sized for one unit, seen by somebody who has <paramref name="Size"/> such units.</summary>
internal readonly record struct GroupEvent(PrivacyEvent Event, int Size = 1);

/// <summary>
/// Renyi accounting for a person who has several protected units. With one unit, it equals <see cref="RdpAccountant"/>.
/// </summary>
/// <remarks>
/// A sampled step shifts its sum by a binomial number of clip norms. A. Ganesh, "Tight group-level DP guarantees for DP-SGD with
/// sampling via mixture of Gaussians mechanisms", 2024.
/// </remarks>
internal static class GroupAccountant
{
    // In standard deviations: how far the integrand's peak may lie from 0, and how far the integral extends beyond it.
    private const double PeakMax = 200, Tail = 12;

    private static readonly RdpAccountant s_single = new();
    private static readonly ConcurrentDictionary<(double Noise, double Rate, int Size), double[]> s_mixtures = new();

    public static double ComputeEpsilon(IEnumerable<GroupEvent> events, double delta)
    {
        List<PrivacyEvent> plain = [];
        List<(double[] OfOne, double Count)> mixtures = [];
        foreach ((PrivacyEvent happened, int size) in events)
        {
            if (size > 1 && happened is PrivacyEvent.SampledGaussian { SamplingRate: > 0 and < 1 } steps)
            {
                mixtures.Add((s_mixtures.GetOrAdd((steps.NoiseMultiplier, steps.SamplingRate, size), Integrate), steps.Count));
            }
            else
            {
                plain.Add(DivideNoise(happened, size));
            }
        }

        return s_single.Compose([.. s_single.ListDivergences(plain), .. mixtures], delta);
    }

    private static PrivacyEvent DivideNoise(PrivacyEvent happened, int size) => happened switch
    {
        PrivacyEvent.SampledGaussian g => new PrivacyEvent.SampledGaussian(g.NoiseMultiplier / size, g.SamplingRate, g.Count),
        PrivacyEvent.Tree t =>
            new PrivacyEvent.Tree(t.NoiseMultiplier / size, t.Steps, t.Restarts, t.Participations, t.Separation),
        _ => throw new NotSupportedException($"Group accounting does not support {happened.GetType().Name}."),
    };

    /// <summary>Returns one step's divergence at each order, for adding or removing the group, whichever is larger.</summary>
    private static double[] Integrate((double Noise, double Rate, int Size) step)
    {
        double shift = step.Size / step.Noise, width = Math.Min(1, step.Noise) / 10;
        int half = shift > PeakMax ? 0 : (int)((PeakMax + Tail) / width);
        double[] points = [.. Enumerable.Range(-half, (2 * half) + 1).Select(i => i * width)];
        double[] weights = ListLogBinomial(step.Size, step.Rate);
        double[] logRatios = Array.ConvertAll(points, x =>
            AddLogs([.. weights.Select((weight, drawn) => weight + (drawn / step.Noise * (x - (drawn / step.Noise / 2))))]));
        double ComputeLogMoment(double power) => Math.Log(width / Math.Sqrt(2 * Math.PI))
            + AddLogs([.. points.Select((x, i) => (power * logRatios[i]) - (x * x / 2))]);

        // Beyond the grid, the bound takes no credit for sampling.
        return [.. RdpAccountant.UsualOrders.Select(order => order * shift > PeakMax
            ? order * shift * shift / 2
            : Math.Max(ComputeLogMoment(order), ComputeLogMoment(1 - order)) / (order - 1))];
    }

    private static double[] ListLogBinomial(int size, double rate)
    {
        var weights = new double[size + 1];
        weights[0] = size * Math.Log(1 - rate);
        for (int drawn = 1; drawn <= size; drawn++)
        {
            weights[drawn] = weights[drawn - 1] + Math.Log((size - drawn + 1) * rate / (drawn * (1 - rate)));
        }

        return weights;
    }

    private static double AddLogs(double[] logs)
    {
        double largest = logs.Max();
        return largest + Math.Log(logs.Sum(each => Math.Exp(each - largest)));
    }
}
