namespace FedActors.Core.Training;

/// <summary>
/// Keeps validation losses comparable while the sites behind them change. The last loss before a change and the first after it
/// belong to consecutive models, so they link the two sets of sites, and no site has to score an earlier model again.
/// </summary>
internal static class ValidationEvidence
{
    // The gain that the remaining sites can reach at the absent ones' expense, for each share of the rows that is absent.
    private const double MarginPerShare = 0.4, SettledMarginPerShare = 1;

    // The ratio of the last loss to an earlier one.
    private const double BadlyOverfitted = 1.3;

    // About the standard deviation of the difference between two networks' losses on one row, as a share of the loss.
    private const double ChancePerRow = 0.4, ChanceMax = 0.05;

    /// <summary>Returns the share by which one of many overfitted models can beat a better one on the validation rows.</summary>
    /// <param name="rows">The training rows of all sites.</param>
    public static double EstimateChance(long rows) =>
        Math.Min(ChanceMax, ChancePerRow / Math.Sqrt((double)rows / AutomaticTask.Folds));

    public static ValidationHistory Begin(ValidationSum sum) =>
        new([.. sum.Sites.Take(Attendance.SitesMax)], [], sum.Loss, sum.Loss, sum.Loss, sum.Loss);

    extension(ValidationHistory past)
    {
        public bool HasNewSite(ValidationSum sum) =>
            past.Sites.Count + past.Absent.Count < Attendance.SitesMax && sum.Sites.Except(past.Sites).Except(past.Absent).Any();

        public bool IsComparable(ValidationSum sum) => sum.Sites.SequenceEqual(past.Sites)
            || (Math.Min(sum.Sites.Count, past.Sites.Count) >= ValidationPool.ManySites && !past.HasNewSite(sum));

        /// <summary>Whether a model with this loss, on the same sites, replaces the best one.</summary>
        public bool IsBeatenBy(double loss) =>
            past.Guard is { } guard ? loss < guard.Bar : loss <= past.Best * (1 - (past.Margin ?? 0));

        /// <summary>Expresses the earlier losses as losses on the sites of a new sum.</summary>
        public ValidationHistory Translate(ValidationSum sum)
        {
            ValidationHistory next = past with
            {
                Sites = [.. sum.Sites.Take(Attendance.SitesMax)],
                Absent = [.. past.Sites.Union(past.Absent).Except(sum.Sites).Order().Take(Attendance.SitesMax)],
                Last = sum.Loss,
                Weight = sum.Weight,
                Margin = null,
                Best = Estimate(past, sum, past.Best),
                Mark = Estimate(past, sum, past.Mark),
            };
            if (past.Guard is not { } guard)
            {
                return next;
            }

            // The sites that validated the best model are together again, so its measured loss applies.
            if (sum.Sites.SequenceEqual(guard.Sites))
            {
                return next with { Best = guard.Loss, Mark = guard.Loss, Guard = null };
            }

            bool lacksSite = guard.Sites.Except(sum.Sites).Any();
            return next with { Guard = lacksSite ? guard with { Bar = Estimate(past, sum, guard.Bar) } : null };
        }

        /// <summary>Returns what a model must reach without some sites, to replace the best model that they validated.</summary>
        /// <param name="isSettled">Whether all sites together had stopped beating it, which makes a later gain suspect.</param>
        public BestGuard GuardBest(ValidationSum sum, bool isSettled)
        {
            BestGuard guard = past.Guard ?? new BestGuard(past.Sites, past.Best, Bar: past.Best);
            double absent = 1 - FindShare(sum.Sites, sum.Weight, past.Sites, past.Weight);

            // A model that has learnt little has little to lose.
            double atStake = Math.Clamp(past.First - past.Best, 0, past.Best);
            double margin = (isSettled ? SettledMarginPerShare : MarginPerShare) * absent * atStake;
            return guard with { Bar = Estimate(past, sum, guard.Bar - margin) };
        }
    }

    /// <summary>Estimates an earlier model's loss on the sites of the sum.</summary>
    private static double Estimate(ValidationHistory past, ValidationSum sum, double earlier)
    {
        if (earlier >= past.Last)
        {
            return sum.Loss;
        }

        if (earlier <= 0)
        {
            return 0;
        }

        // A badly overfitted model is too confident on a newcomer's rows as well.
        if (!sum.Sites.Except(past.Sites).Any() || (past.Margin is not null && past.Last > BadlyOverfitted * earlier))
        {
            return earlier * sum.Loss / past.Last;
        }

        // The earlier model keeps its lead only on the sites that have measured it.
        double measured = FindShare(past.Sites, past.Weight, sum.Sites, sum.Weight);
        return Math.Max(sum.Loss * earlier / past.Last, sum.Loss - (measured * (past.Last - earlier)));
    }

    /// <summary>Returns the share of the whole that the part covers: by rows if the weights show it, otherwise by sites.</summary>
    private static double FindShare(IReadOnlyList<int> part, double? partWeight, IReadOnlyList<int> whole, double? wholeWeight)
    {
        int common = part.Intersect(whole).Count();
        if (common == part.Count && partWeight / wholeWeight is < 1 and var share)
        {
            return share;
        }

        return (double)common / whole.Count;
    }
}
