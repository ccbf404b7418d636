namespace FedActors.Core.Training;

/// <summary>Says what a masked run needs if its sites work in shifts. Masks never give way to shifts by themselves.</summary>
internal static class MaskedShifts
{
    public const string ForQueries = "Secure aggregation needs all of the run's sites online together. If they work in shifts, "
        + "start a run with aggregation.encryption = none, in which the seed node sees each site's sums";

    public const string ForChangingSites = "With secure aggregation, sites can work in shifts of two or more if all have "
        + "\"own-sums\" in node.policy.permissions";

    public static string DescribeForTraining(RunOptions run)
    {
        int least = run.MaskedSitesMin;
        int needed = Math.Max(run.SmallestShift ?? Math.Max(run.FirstMembers, run.UploadsMin), Steering.MaskedMin(run));
        string lower = needed <= least || !run.SelectsAll ? ""
            : $"For shifts of {least}, start a run with run.uploads-min = {least}, run.shift-min = {least} and "
                + "aggregation.dropout-rate = 0. ";
        return $"With secure aggregation, this run needs {needed} sites online together. {lower}"
            + $"Shifts of fewer than {least} sites need a run with aggregation.encryption = none and run.shift-min = 1";
    }
}
