namespace FedActors.Core.Training;

/// <summary>How far the updates of a round point the same way. It needs only sums, so it also works under masks.</summary>
/// <param name="CommonShare">The squared norm of the mean update over that of a site's update.</param>
/// <param name="Concentration">The sum of the squared weights, which is the common share of independent updates.</param>
internal sealed record UpdateOverlap(double CommonShare, double Concentration)
{
    public double Agreement => CommonShare / Concentration;

    /// <summary>The mean cosine between the updates of two sites.</summary>
    public double Cosine => (CommonShare - Concentration) / (1 - Concentration);

    /// <summary>Compares the mean update with the sites' norms. Returns null unless both belong to the same tasks.</summary>
    public static UpdateOverlap? Measure(RoundRecord record, RoundPlan plan, CloseResult result)
    {
        bool isComparable = record.Accepted.All(update => update.TrainedFor == record.Round && update.Centres is null);
        if (!isComparable || result.MeanNorm is not { } mean || UpdateWatch.FindTypicalNorm(plan, result) is not { } typical)
        {
            return null;
        }

        double total = record.Accepted.Sum(update => (double)update.Weight);
        double concentration = record.Accepted.Sum(update => Math.Pow(update.Weight / total, 2));
        return new(CommonShare: Math.Pow(mean / typical, 2), concentration);
    }

    /// <summary>Returns how alike the sites of a round are; null if that cannot be measured.</summary>
    public static SiteLikeness? FindLikeness(RoundRecord record, RoundPlan plan, CloseResult result)
    {
        if (record.Accepted.Count is < 2 or >= Attendance.SitesMax || Measure(record, plan, result) is not { Cosine: > 0 } overlap)
        {
            return null;
        }

        int[] sites = [.. record.Accepted.Select(update => update.Client.Value).Order()];
        return new(sites, Math.Round(Math.Min(1, overlap.Cosine), 2));
    }
}
