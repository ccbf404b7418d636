namespace FedActors.Core.Selection;

/// <summary>
/// Selects the sites with the highest utility. A site's utility is its example count times its last loss. The utility grows
/// with the time since the site was last selected, and is reduced if the site takes longer than the preferred duration. A
/// decaying fraction of each cohort is reserved for unexplored sites.
/// </summary>
/// <remarks>
/// F. Lai et al., "Oort: efficient federated learning via guided participant selection", OSDI 2021, Algorithm 1 and section 4.4
/// (fairness). As in the authors' code, the preferred duration is a quantile of the observed durations, and utilities are
/// normalised to [0, 1]. Differences from the paper: the utility uses the mean loss instead of the root mean squared loss, so
/// that sites disclose no further statistic; unexplored sites are sampled by their expected speed; and overused sites are
/// ranked last instead of excluded.
/// </remarks>
internal sealed class OortSampler(OortOptions options) : ICohortSampler
{
    // As in the Oort paper, utilities are capped at the 95th percentile, and any site with at least 95% of the cut-off utility
    // may be sampled.
    private const double ClipQuantile = 0.95, CutOff = 0.95;

    public int[] Sample(ReadOnlySpan<int> available, int slots, CohortDraw draw)
    {
        SeededRandom random = draw.Stream();
        List<int> known = [], unknown = [], spent = [];
        foreach (int client in available)
        {
            // A site that has been selected before counts as explored even if none of its updates was counted, because it is
            // then known to be slow or unreliable.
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

    /// <summary>
    /// The exploitation step of Oort (Algorithm 1, lines 9 to 15): samples by utility from the best sites and from sites close
    /// to the cut-off utility.
    /// </summary>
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
    /// Returns the preferred duration T in seconds, a quantile of the observed durations. The quantile rises each time a window
    /// of rounds has less utility than the previous window (Algorithm 1, lines 6 to 8). T is infinite once the quantile reaches
    /// 1.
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
