namespace FedActors.Reports.Summaries;

/// <summary>Collects the findings that follow from a training run's last record.</summary>
internal static class TrainingFindings
{
    /// <param name="nameOf">Returns the name of the site with the given number.</param>
    public static Finding[] Collect(RunOptions run, RoundRecord last, Func<int, string> nameOf) =>
    [
        .. FindDepartures(last, nameOf),
    ];

    private static IEnumerable<Finding> FindDepartures(RoundRecord last, Func<int, string> nameOf)
    {
        if (last.Control?.History?.Absent is [_, ..] absent)
        {
            yield return new Finding.SitesDeparted([.. absent.Select(nameOf)]);
        }
    }
}
