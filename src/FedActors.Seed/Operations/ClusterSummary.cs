namespace FedActors.Seed.Operations;

/// <summary>Summarises a cluster run's exported model from the source that covers the most sites.</summary>
internal static class ClusterSummary
{
    private const string Causes = "A site gives none if it has no test rows, was absent when the run ended, or does not list "
        + "\"test-scores\" in node.policy.metrics, or if the model has diverged. Counts below node.policy.cell-min need a masked "
        + "sum of three sites with node.policy.cell-min-scope = all-sites, or a higher data.test-share";

    /// <param name="reports">The sites' unmasked reports on the exported model.</param>
    /// <returns>Null if the sites hold no test rows of their own, as with generated and published data.</returns>
    public static ModelSummary? Of(
        FederationOptions run, CentresSummary centres, CentreReport[] reports, PublishedScores? summed,
        IReadOnlyList<string>? names)
    {
        (ModelSummary Summary, int Sites)?[] sources =
            [summed is null ? null : (summed.Summary, summed.Sites), OfCounts(run, reports, names), OfAccuracies(reports)];
        int all = Math.Max(1, centres.TookPart);
        if (sources.MaxBy(source => source?.Sites ?? 0) is var (summary, sites))
        {
            return summary.Covering(sites, all, Causes) with
            {
                IsOptimistic = run.Run.SelectsOnTestRows(run.Run.Local.WantsMetrics),
                SiteWarning = SiteWarning(summary.Find(SummaryMetric.Accuracy)?.Estimate, centres),
            };
        }

        return centres.IsOfCentresOnly ? ModelSummaries.OnlyPersonal
            : centres.NamedMetrics is not null ? ModelSummaries.OnlyNamed
            : run.Data.Source != DataSource.Declared && !run.Run.Local.WantsMetrics ? null
            : run.Run is not { Privacy: null, Local.ExamplePrivacy: null }
                ? ModelSummary.None("the privacy budget does not pay for one. Each site's own score is in its node's log")
            : ModelSummary.None($"too few sites gave scores. {Causes}");
    }

    /// <summary>Warns if a site's accuracy is below half of the pooled one. It uses only figures that are published.</summary>
    public static string? SiteWarning(double? accuracy, CentresSummary centres)
    {
        double? worst = centres.WorstFrom + (1.0 / ScoreDigits.Steps)
            ?? centres.Rows.Where(row => row.Round == centres.ExportedRound).Min(row => row.Accuracy);
        return LabelCheck.DescribeWorstSite(accuracy, worst) is not { } warning ? null
            : $"{warning} If a large site holds other classes than the rest, limit its weight with run.examples-max.";
    }

    /// <summary>
    /// Withholds the sites' figures from which a masked total would give away those that other sites have withheld: all counts
    /// by class, and the smallest site's scores if only one site or a few rows would remain.
    /// </summary>
    public static CentreRow[] Protected(CentreRow[] rows, PublishedScores summed)
    {
        CentreRow[] shown = [.. rows.Where(row => (row.Accuracy ?? row.Loss) is not null || row.Metrics is not null)];
        bool isExposed = summed.Sites - shown.Length == 1
            || Threshold.IsFew(summed.Summary.Rows - shown.Sum(row => row.TestRows ?? row.Metrics?.Examples), summed.CellMin);
        int? hidden = isExposed ? shown.MinBy(row => row.TestRows)?.Centre : null;
        return [.. rows.Select(row => row switch
        {
            _ when row.Centre == hidden => row with { Accuracy = null, Loss = null, TestRows = null, Metrics = null },
            { Metrics: { RarestClassExamples: not null } own } => row with
            {
                Metrics = own with
                {
                    RarestClassExamples = null, Precision = null, Recall = null, F1 = null,
                    Auc = own.Auc is { } auc ? Math.Round(auc, 3) : null,
                },
            },
            _ => row,
        })];
    }

    private static (ModelSummary, int)? OfCounts(FederationOptions run, CentreReport[] reports, IReadOnlyList<string>? names)
    {
        var pool = new ReportPool();
        CentreReport[] scored = [.. reports.Where(pool.Add)];
        if (pool.Counts is not { } counts)
        {
            return null;
        }

        // Merging moves the rows with the largest losses, so the reported losses are closer to the truth than the counts.
        bool usesLoss = counts.IsMerged && !run.Model.IsOfSiteCode && scored.All(site => site.Loss * site.Rows is not null);
        double? loss = usesLoss ? scored.Sum(site => site.Loss * site.Rows) / counts.Examples : null;

        // Each site has already applied its threshold.
        return (ModelSummaries.Of(counts, cellMin: 1, names, pool.Metrics()?.Accuracy, loss), scored.Length);
    }

    private static (ModelSummary, int)? OfAccuracies(CentreReport[] reports)
    {
        CentreReport[] known = [.. reports.Where(site => site is { Accuracy: not null, Rows: > 0 })];
        long rows = known.Sum(site => site.Rows ?? 0);
        double right = known.Sum(site => site.Accuracy * site.Rows) ?? 0;
        const string Cause = "A site gives those counts if its node.policy.metrics lists \"test-scores\". Counts below its "
            + "node.policy.cell-min need a masked sum of three sites with node.policy.cell-min-scope = all-sites.";
        return rows == 0 ? null : (ModelSummaries.OfAccuracy(right / rows, rows).WithNote(Cause), known.Length);
    }
}
