namespace FedActors.Cli.Screens;

/// <summary>Formats a model's scores at the sites. Shared by simulated, single-process and cluster runs.</summary>
internal static class SiteScoreText
{
    /// <param name="isOfCentres">Whether the scores are means over the sites' personalised models.</param>
    /// <param name="on">A description of the examples that were scored, or null to omit it.</param>
    public static string Headline(double? accuracy, double? loss, bool isOfCentres, string? on = null) =>
        $"{Figures.Quality(accuracy, loss, ", ")}{(isOfCentres ? " (mean of the sites' own models; the global model has untrained layers)" : on is null ? "" : $" on {on}")}";

    /// <summary>Describes the rows and the model that a cluster's pooled scores were measured on.</summary>
    public static string JudgedOn(CentresSummary centres, ModelMetrics metrics) =>
        $"{MetricText.Coverage(centres, metrics)}, {MetricText.Model(centres)}";

    /// <summary>Describes the sites' participation and the spread of their scores.</summary>
    public static string Line(CentresSummary centres)
    {
        string part = centres.TookPart == 0 ? Figures.Count(centres.Centres, "site")
            : $"{centres.TookPart} of {centres.Centres} sites took part, each {DescribeTimes(centres)}";
        string on = centres.MeasuredOn == "train" ? " on their own training rows" : "";
        string? global = Apart($"accuracy{on}", centres, centres.Accuracy, isShare: true) ?? Apart($"loss{on}", centres, centres.Loss, isShare: false);
        string? own = Apart("accuracy of their own models", centres, centres.PersonalAccuracy, isShare: true) ?? Apart("loss of their own models", centres, centres.PersonalLoss, isShare: false);
        return string.Join("; ", new[] { part, global, WorstAuc(centres), own, Models(centres) }.OfType<string>());
    }

    /// <summary>The least count is 0 if any site did not take part, so it then says nothing about those that did.</summary>
    private static string DescribeTimes(CentresSummary centres)
    {
        string most = Figures.Count(centres.CountedMost, "time");
        if (centres.CountedLeast == centres.CountedMost)
        {
            return most;
        }

        return centres.CountedLeast == 0 ? $"at most {most}" : $"{centres.CountedLeast} to {most}";
    }

    /// <summary>
    /// Lists the rounds whose models the sites evaluated. Returns null for a single-process run, in which all sites evaluate
    /// the same model.
    /// </summary>
    private static string? Models(CentresSummary centres) => centres.Rows.Select(row => row.Round).OfType<int>().Distinct().Order().ToArray() switch
    {
        [] => null,
        [var only] => $"measured on their test rows with the model of round {only}",
        [var first, .., var last] => $"measured on their test rows with models of rounds {first} to {last}",
    };

    /// <summary>
    /// Describes the worst and best AUC. Includes the size of the rarest class, because an AUC based on a few cases is
    /// meaningless.
    /// </summary>
    private static string? WorstAuc(CentresSummary centres)
    {
        CentreRow? worst = centres.Auc is { } auc ? centres.Rows.FirstOrDefault(row => row.Centre == auc.WorstCentre) : null;
        return worst?.Metrics is not { } metrics ? null
            : $"AUC {MetricText.Auc(metrics)} ({worst.Name ?? $"site {worst.Centre}"}"
                + (metrics.RarestClassExamples is { } rows ? $", with {Figures.Count(rows, "row")} in its smallest class" : "")
                + ") to "
                + MetricText.Auc(centres.Rows.FirstOrDefault(row => row.Centre == centres.Auc!.BestCentre)?.Metrics);
    }

    private static string? Apart(string what, CentresSummary centres, Spread? spread, bool isShare)
    {
        if (spread is null)
        {
            return null;
        }

        string Text(double value) => isShare ? Figures.Percent(value) : Figures.Loss(value);
        string deviation = isShare ? $"{100 * Math.Sqrt(spread.Variance):0.0} points" : Text(Math.Sqrt(spread.Variance));
        string worst = centres.Rows.FirstOrDefault(row => row.Centre == spread.WorstCentre)?.Name ?? $"site {spread.WorstCentre}";
        string at = spread.Centres > 0 && spread.Centres < centres.TookPart ? $" at {spread.Centres} of them" : "";
        return $"{what}{at} {Text(spread.Worst)} ({worst}) to {Text(spread.Best)}, mean {Text(spread.Mean)}, standard deviation "
            + $"{deviation}";
    }
}

internal static class ClusterText
{
    /// <summary>
    /// Describes the number of cluster members and the aggregator's location. Returns null if the federation has only
    /// non-member nodes.
    /// </summary>
    public static string? Summary(SeedStatus status) => status.Cluster is not { } members ? null
        : "cluster: " + string.Join(", ", members.GroupBy(member => (member.Role, member.Status)).Select(group =>
                $"{Figures.Count(group.Count(), group.Key.Role == "seed" ? "seed node" : "site")} {group.Key.Status}"))
            + (status.Leader is { } leader ? $"; the aggregator is at {leader}" : "");

    /// <summary>Lists the cluster's sites that have not yet taken part in a run, or returns null if there are none.</summary>
    public static string? Newcomers(SeedStatus status, IEnumerable<string> known) =>
        (status.Cluster ?? []).Where(member => member.Role == "centre").ExceptBy(known, member => member.Name).Select(member => $"{member.Name} {member.Status}").ToArray() is { Length: > 0 } found
            ? $"not yet in any run: {string.Join("; ", found)}" : null;

    /// <summary>Lists the seed nodes and marks the leader. Returns null if the federation has only non-member nodes.</summary>
    public static string? Seeds(SeedStatus status) => status.Cluster is not { } members ? null
        : "seed nodes: "
            + $"{string.Join("; ", members.Where(member => member.Role == "seed").Select(seed => $"{seed.Name} {seed.Status}{(seed.Name == status.Leader ? ", is the leader and hosts the aggregator" : "")}"))}";
}
