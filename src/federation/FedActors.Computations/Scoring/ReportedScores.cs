namespace FedActors.Computations.Scoring;

/// <summary>One model's metrics, pooled over the test rows of several sites.</summary>
/// <param name="Round">The round that produced the model.</param>
/// <param name="Sites">The sites whose rows are included.</param>
internal sealed record ReportedScores(ModelMetrics Metrics, int Round, IReadOnlyList<ClientId> Sites)
{
    /// <summary>Returns the model's overall metrics at one site, or null if the site sent no scores.</summary>
    public static ModelMetrics? Of(CentreReport? said) =>
        said is not null && ReportPool.MetricsOf(said) is { } metrics ? metrics.Whole with { Loss = said.Loss } : null;

    /// <summary>
    /// Pools the reports of one round: the exported model's round if any site has reported on it, otherwise the latest round.
    /// Returns null if no reports can be pooled.
    /// </summary>
    /// <param name="exported">The round of the model that <c>model export</c> writes.</param>
    /// <param name="classNames">The names of the classes, or null if unknown.</param>
    public static ReportedScores? Together(IReadOnlyDictionary<ClientId, CentreReport> said, int exported, IReadOnlyList<string>? classNames) =>
        said.Where(site => site.Value is { Scores: not null } or { Rows: > 0, Accuracy: not null })
            .GroupBy(site => site.Value.Round).MaxBy(round => (round.Key == exported, round.Key)) is { } chosen
            ? Pool(chosen.Key, [.. chosen], classNames) : null;

    /// <summary>Pools the scores of the sites that sent scores. If no site did, pools the reported accuracies.</summary>
    private static ReportedScores? Pool(int round, KeyValuePair<ClientId, CentreReport>[] said, IReadOnlyList<string>? classNames)
    {
        var pool = new ReportPool();
        KeyValuePair<ClientId, CentreReport>[] scored = [.. said.Where(site => pool.Add(site.Value))], covered = scored.Length > 0 ? scored : said;
        long rows = covered.Sum(site => site.Value.Rows ?? 0);
        ModelMetrics? metrics = pool.Metrics(classNames) ?? (rows > 0 ? new ModelMetrics { Examples = rows, Accuracy = Mean(site => site.Accuracy) } : null);
        return metrics is null ? null : new ReportedScores(metrics with { Loss = Mean(site => site.Loss) }, round, [.. covered.Select(site => site.Key)]);

        double? Mean(Func<CentreReport, double?> figure) => covered.All(site => figure(site.Value) * site.Value.Rows is not null)
            ? covered.Sum(site => figure(site.Value) * site.Value.Rows) / rows : null;
    }
}
