namespace FedActors.Cli.Screens;

/// <summary>How good a run's models are for its centres, in words: the same for runs of every kind.</summary>
internal static class SiteScoreText
{
    /// <param name="isOfCentres">Whether these are the mean of the centres' own models.</param>
    /// <param name="on">On which examples, in words; null leaves it out.</param>
    public static string Headline(double? accuracy, double? loss, bool isOfCentres, string? on = null) =>
        $"{Figures.Quality(accuracy, loss, ", ")}{(isOfCentres ? " (mean of the centres' own models; the global one has layers that nobody trains)" : on is null ? "" : $" on {on}")}";

    /// <summary>How good a cluster's run is, with the model and the rows; null if nothing is measured.</summary>
    /// <param name="best">The exported model's round, if the seed has measured it and it is not the last.</param>
    public static string? Quality(RunStatus run, CentresSummary? centres, RoundRow? best)
    {
        if (best is not null)
        {
            return $"{Headline(best.EvaluatedAccuracy, best.EvaluatedLoss, isOfCentres: false, "test rows")}, the model of round {best.Round}";
        }

        if (centres is { IsOfCentresOnly: true } && run.Accuracy is null)
        {
            return Headline(centres.PersonalAccuracy?.Mean, centres.PersonalLoss?.Mean, isOfCentres: true);
        }

        // At the end, the exported model on test rows says more than the last round on training rows.
        if (centres?.Metrics is { } metrics && (run.Accuracy is null || run is { Phase: "ended", MeasuredOn: not "test" }))
        {
            return $"{(metrics.Accuracy is { } share ? $"accuracy {Figures.Percent(share)}" : MetricText.Line(metrics))} on {JudgedOn(centres, metrics)}";
        }

        // Sites measure the model that a round starts from, and their training loss while they change it.
        string model = run.MeasuredOn is null ? $"during round {run.Committed}"
            : MetricText.Model(run.Committed - (run.MeasuredOn == "test" ? 0 : 1), run.Phase == "ended" ? centres?.ExportedRound : null);
        return run.Loss is null ? null
            : $"{Headline(run.Accuracy, run.Loss, isOfCentres: false, MetricText.Rows(run.MeasuredOn ?? "train", null))}, {model}";
    }

    /// <summary>The rows and the model that a cluster's pooled figures were measured on.</summary>
    public static string JudgedOn(CentresSummary centres, ModelMetrics metrics) =>
        $"{MetricText.Coverage(centres, metrics)}, {MetricText.Model(centres)}";

    /// <summary>Who took part, and how far apart the centres are.</summary>
    public static string Line(CentresSummary centres)
    {
        string part = centres.TookPart == 0 ? $"{centres.Centres} centres" : $"{centres.TookPart} of {centres.Centres} centres took part, each {(centres.CountedLeast == centres.CountedMost ? "" : $"{centres.CountedLeast} to ")}{Figures.Count(centres.CountedMost, "time")}";
        string on = centres.MeasuredOn == "train" ? " on their own training rows" : "";
        string? global = Apart($"accuracy{on}", centres, centres.Accuracy, isShare: true) ?? Apart($"loss{on}", centres, centres.Loss, isShare: false);
        string? own = Apart("accuracy of their own models", centres, centres.PersonalAccuracy, isShare: true) ?? Apart("loss of their own models", centres, centres.PersonalLoss, isShare: false);
        return string.Join("; ", new[] { part, global, WorstAuc(centres), own, Models(centres) }.OfType<string>());
    }

    /// <summary>Which models the sites' own figures are of; null within one process, where all are of the same.</summary>
    private static string? Models(CentresSummary centres) => centres.Rows.Select(row => row.Round).OfType<int>().Distinct().Order().ToArray() switch
    {
        [] => null,
        [var only] => $"measured on their test rows with the model of round {only}",
        [var first, .., var last] => $"measured on their test rows with models of rounds {first} to {last}",
    };

    /// <summary>With the count that it rests on: of two cases, an area under the curve says nothing.</summary>
    private static string? WorstAuc(CentresSummary centres)
    {
        CentreRow? worst = centres.Auc is { } auc ? centres.Rows.FirstOrDefault(row => row.Centre == auc.WorstCentre) : null;
        return worst?.Metrics is not { } metrics ? null
            : $"AUC {MetricText.Auc(metrics)} ({worst.Name ?? $"centre {worst.Centre}"}, whose rarest class has {Figures.Count(metrics.RarestClassExamples ?? 0, "row")}) to "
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
        string worst = centres.Rows.FirstOrDefault(row => row.Centre == spread.WorstCentre)?.Name ?? $"centre {spread.WorstCentre}";
        string at = spread.Centres > 0 && spread.Centres < centres.TookPart ? $" at {spread.Centres} of them" : "";
        return $"{what}{at} {Text(spread.Worst)} ({worst}) to {Text(spread.Best)}, mean {Text(spread.Mean)}, deviation {deviation}";
    }
}

internal static class ClusterText
{
    /// <summary>How many are in it, and where the aggregator is; null in a federation of guests.</summary>
    public static string? Summary(SeedStatus status) => status.Cluster is not { } members ? null
        : $"cluster: {string.Join(", ", members.GroupBy(member => (member.Role, member.Status)).Select(group => $"{Figures.Count(group.Count(), group.Key.Role)} {group.Key.Status}"))}"
            + (status.Leader is { } leader ? $"; the aggregator is at {leader}" : "");

    /// <summary>Data centres of the cluster that have taken part in no run yet; null where there are none.</summary>
    public static string? Newcomers(SeedStatus status, IEnumerable<string> known) =>
        (status.Cluster ?? []).Where(member => member.Role == "centre").ExceptBy(known, member => member.Name).Select(member => $"{member.Name} {member.Status}").ToArray() is { Length: > 0 } found
            ? $"in no run yet: {string.Join("; ", found)}" : null;

    /// <summary>Each seed, and which of them leads; null in a federation of guests.</summary>
    public static string? Seeds(SeedStatus status) => status.Cluster is not { } members ? null
        : $"seeds: {string.Join("; ", members.Where(member => member.Role == "seed").Select(seed => $"{seed.Name} {seed.Status}{(seed.Name == status.Leader ? ", leads and has the aggregator" : "")}"))}";
}
