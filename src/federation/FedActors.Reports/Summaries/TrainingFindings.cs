namespace FedActors.Reports.Summaries;

/// <summary>Collects the findings that follow from a training run's last record.</summary>
internal static class TrainingFindings
{
    /// <param name="nameOf">Returns the name of the site with the given number.</param>
    public static Finding[] Collect(RunOptions run, RoundRecord last, Func<int, string> nameOf) =>
    [
        .. CoverageFindings.CheckModel(run, last, nameOf),
        .. UpdateWatch.FindFaults(last, nameOf),
    ];
}
