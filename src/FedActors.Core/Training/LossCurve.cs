namespace FedActors.Core.Training;

/// <summary>The pooled losses that the kinds of step follow. They steer the rates and the end, and choose no model.</summary>
internal static class LossCurve
{
    /// <summary>Notes the best loss on a new sum's sites. If those have changed, the curve begins again from there.</summary>
    public static TrainingControl Prepare(TrainingControl control, ValidationSum sum, int round)
    {
        int[] sites = [.. sum.Sites.Take(Attendance.SitesMax)];
        ValidationHistory past = control.History ?? new(sites, [], sum.Loss, sum.Loss, sum.Loss, sum.Loss);
        Finalist? winner = control.Evidence?.Winner;
        double best = winner is null || winner.Round == round - 1 ? sum.Loss : FindLoss(winner, sum, control.Evidence!);
        if (past.IsComparable(sum))
        {
            best = control.KeepsModelOfAbsentSite ? Math.Min(past.Best, sum.Loss) : best;
            return control with { History = past with { Best = best } };
        }

        int[] absent = [.. past.Sites.Union(past.Absent).Except(sum.Sites).Order().Take(Attendance.SitesMax)];
        return control with
        {
            History = new(sites, absent, past.First, Last: sum.Loss, Best: Math.Min(best, sum.Loss), Mark: best),
            WaitsSince = Math.Max(control.WaitsSince, winner?.Round ?? 0),
        };
    }

    public static bool HasNewSite(this ValidationHistory past, ValidationSum sum) =>
        past.Sites.Count + past.Absent.Count < Attendance.SitesMax && sum.Sites.Except(past.Sites).Except(past.Absent).Any();

    private static bool IsComparable(this ValidationHistory past, ValidationSum sum) => sum.Sites.SequenceEqual(past.Sites)
        || (Math.Min(sum.Sites.Count, past.Sites.Count) >= ValidationPool.ManySites && !past.HasNewSite(sum));

    /// <summary>A sum over several rounds can have more sites than the latest scores.</summary>
    private static double FindLoss(Finalist finalist, ValidationSum sum, ValidationEvidence evidence)
    {
        ValidationScore[] bySite = [.. finalist.Scores.Where(score => score.Sites is [var site] && sum.Sites.Contains(site))];
        return Election.PoolOn(finalist, bySite.Length == sum.Sites.Count ? bySite : evidence.Latest);
    }
}
