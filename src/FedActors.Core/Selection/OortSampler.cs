namespace FedActors.Core.Selection;

/// <summary>
/// Asks those who bring most to the model in the least time: a centre's worth is its examples times its last loss, raised the longer it was
/// not heard, and lowered where it takes longer than is preferred. A falling share of each cohort goes to centres nobody knows yet.
/// </summary>
/// <remarks>
/// F. Lai et al., "Oort: efficient federated learning via guided participant selection", OSDI 2021, Algorithm 1 and section 4.4 (fairness);
/// the preferred duration is a quantile of those seen, and utilities are brought to [0, 1], as in the authors' code. Deviations: the utility
/// takes the mean loss for the root of the mean squared loss, so that no further number on its data leaves a centre; unknown centres are
/// drawn by the speed that their machines let expect; and centres counted too often come last instead of never.
/// </remarks>
internal sealed class OortSampler(OortOptions options) : ICohortSampler
{
    // The paper's: utilities above the 95th percentile count as that one, and whoever has 95 % of the last one chosen may be drawn too.
    private const double ClipQuantile = 0.95, CutOff = 0.95;

    public int[] Sample(ReadOnlySpan<int> available, int slots, CohortDraw draw)
    {
        SeededRandom random = draw.Stream();
        List<int> known = [], unknown = [], spent = [];
        foreach (int client in available)
        {
            // Whoever was asked and not counted is known too: to be too slow, or to vanish.
            Participation centre = draw.Known.Of(client);
            (centre.Asked == 0 ? unknown : options.CountedMax > 0 && centre.Counted > options.CountedMax ? spent : known).Add(client);
        }

        double share = Math.Max(options.ExplorationMin, options.Exploration * Math.Pow(options.ExplorationDecay, draw.Round.Value - 1));
        int explored = Math.Min(unknown.Count, Math.Max((int)Math.Ceiling(share * slots), slots - known.Count));
        int exploited = Math.Min(slots - explored, known.Count);
        var times = new ExpectedTimes(draw);
        return
        [
            .. Exploit(known, exploited, draw, times, random),
            .. WeightedDraw.Take(random, unknown, client => 1 / Math.Max(times.Of(client), 1e-6), explored),
            .. UniformSampler.Draw([.. spent], slots - explored - exploited, random),
        ];
    }

    /// <summary>Algorithm 1, lines 9 to 15: the best, and by chance those next to them.</summary>
    private IEnumerable<int> Exploit(List<int> known, int count, CohortDraw draw, ExpectedTimes times, SeededRandom random)
    {
        if (count == 0)
        {
            return [];
        }

        Dictionary<int, double> worth = Worth(known, draw, times);
        double last = worth.Values.OrderDescending().ElementAt(count - 1);
        return WeightedDraw.Take(random, [.. known.Where(client => worth[client] >= CutOff * last)], client => worth[client], count);
    }

    private Dictionary<int, double> Worth(List<int> known, CohortDraw draw, ExpectedTimes times)
    {
        var losses = new ReportedLosses(draw.Known);
        double[] utilities = [.. known.Select(client => draw.ExamplesOf(new ClientId(client)) * losses.Of(client))];
        double[] sorted = [.. utilities.Order()];
        double least = sorted[0], most = At(sorted, ClipQuantile), range = Math.Max(most - least, 1e-12);
        double preferred = Preferred(draw.Known);
        int askedMost = Math.Max(1, known.Max(client => draw.Known.Of(client).Asked));
        var worth = new Dictionary<int, double>(known.Count);
        for (int i = 0; i < known.Count; i++)
        {
            Participation centre = draw.Known.Of(known[i]);
            double uncertainty = Math.Sqrt(0.1 * Math.Log(draw.Round.Value) / centre.LastAsked.Value);
            double value = ((Math.Min(utilities[i], most) - least) / range) + uncertainty;
            double slowness = times.Of(known[i]) / preferred;
            value *= slowness > 1 ? Math.Pow(slowness, -options.SlowPenalty) : 1;
            worth[known[i]] = ((1 - options.Fairness) * value) + (options.Fairness * (1 - ((double)centre.Asked / askedMost)));
        }

        return worth;
    }

    /// <summary>
    /// T, in seconds: with the rounds so far, the share of centres that are quick enough grows each time they brought less than those before
    /// (Algorithm 1, lines 6 to 8); infinite once all are.
    /// </summary>
    internal double Preferred(ParticipationBook known)
    {
        double share = options.InTime;
        int step = options.PacerRounds;
        for (int end = 2 * step; end <= known.Utilities.Count; end += step)
        {
            double before = known.Utilities.Skip(end - (2 * step)).Take(step).Sum(), now = known.Utilities.Skip(end - step).Take(step).Sum();
            share += before > now ? options.PacerStep : 0;
        }

        double[] seconds = [.. known.Centres.Values.Select(centre => centre.Seconds).OfType<double>().Order()];
        return share >= 1 || seconds.Length == 0 ? double.PositiveInfinity : Math.Max(At(seconds, share), 1e-6);
    }

    private static double At(double[] sorted, double quantile) => sorted[Math.Min((int)(quantile * sorted.Length), sorted.Length - 1)];
}
