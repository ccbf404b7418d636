namespace FedActors.Computations.Scoring;

/// <summary>
/// Combines the scores that a run's sites have sent, singly or in a masked sum, and withholds what the combination would give
/// away. The run's view gets nothing but the results of this class.
/// </summary>
internal sealed class DisclosedScores
{
    private const string CausesOfClient =
        "A site gives none if the client has no evaluation, or if its count is below node.policy.cell-min. For a Flower "
        + "app, the count is num-examples. For an NVFlare script, these are flare.is_evaluate() and NUM_STEPS_CURRENT_ROUND. The "
        + "site may also have been absent when the run ended, or its node.policy.metrics may forbid the scores";

    private const string CausesOfNoScore =
        "A site gives none if it has no test rows, was absent when the run ended, or does not list \"test-scores\" in "
        + "node.policy.metrics, or if the model has diverged. Counts below node.policy.cell-min need a masked sum of three "
        + "sites with node.policy.cell-min-scope = all-sites, or a higher data.test-share. Code that loads its own data must "
        + "return its own test examples";

    private const string CausesOfNoCounts =
        "A site gives those counts if its node.policy.metrics lists \"test-scores\". Counts below its node.policy.cell-min need "
        + "a masked sum of three sites with node.policy.cell-min-scope = all-sites.";

    private readonly Dictionary<ClientId, CentreReport> _reports;
    private readonly PublishedScores? _maskedSum;
    private readonly int _exportedRound;
    private readonly IReadOnlyList<string>? _classes;

    // The reports on the exported model.
    private readonly CentreReport[] _final;

    /// <param name="reports">Each site's latest unmasked report.</param>
    /// <param name="maskedSum">The sum of the sites' scores of the exported model; null if there is none.</param>
    /// <param name="classes">The names of the classes; null if they are only numbered.</param>
    public DisclosedScores(
        Dictionary<ClientId, CentreReport> reports, PublishedScores? maskedSum, int exportedRound, IReadOnlyList<string>? classes)
    {
        _reports = reports;
        _maskedSum = maskedSum;
        _exportedRound = exportedRound;
        _classes = classes;
        _final = [.. reports.Values.Where(report => report.Round == exportedRound)];
    }

    public bool HasMaskedSum => _maskedSum is not null;

    /// <summary>The number of sites that have reported on the exported model.</summary>
    public int FinalReportCount => _final.Length;

    /// <summary>
    /// Withholds the sites' figures from which a masked total would give away those that other sites have withheld: all counts
    /// by class, and the smallest site's scores if only one site or a few rows would remain.
    /// </summary>
    public static CentreRow[] Protect(CentreRow[] rows, PublishedScores summed)
    {
        CentreRow[] shown = [.. rows.Where(row => (row.Accuracy ?? row.Loss) is not null || row.Metrics is not null)];
        long? remainingRows = summed.Summary.Rows - shown.Sum(row => row.TestRows ?? row.Metrics?.Examples);
        bool isExposed = summed.Sites - shown.Length == 1 || Threshold.IsFew(remainingRows, summed.CellMin);
        int? hidden = isExposed ? shown.MinBy(row => row.TestRows)?.Centre : null;
        return [.. rows.Select(row => row.Centre == hidden ? WithholdScores(row) : WithholdClassCounts(row))];
    }

    /// <summary>Adds each site's scores, and the pooled metrics from the source that covers more sites.</summary>
    public CentresSummary AddTo(CentresSummary sites)
    {
        CentreRow[] scored = [.. sites.Rows.Select(AddReport)];
        if (_maskedSum is { } summed && summed.Sites > _final.Count(report => report.Scores is not null))
        {
            return sites.With(Protect(scored, summed), "test") with
            {
                Metrics = AddLoss(summed),
                MetricsCentres = summed.Sites,
                MetricsRound = _exportedRound,
                WorstFrom = summed.WorstFrom,
            };
        }

        sites = sites.With(scored, "test");
        if (ReportedScores.Together(_reports, _exportedRound, _classes) is not { } pooled)
        {
            return sites;
        }

        HashSet<int> covered = [.. pooled.Sites.Select(site => site.Value)];
        return sites with
        {
            Metrics = Complete(pooled),
            MetricsCentres = pooled.Sites.Count,
            MetricsSites = [.. scored.Where(row => covered.Contains(row.Centre)).Select(row => row.Name!)],
            MetricsRound = pooled.Round,
        };
    }

    /// <summary>Summarises the exported model from the source that covers the most sites.</summary>
    /// <param name="sumProblem">What has prevented the masked sum, as a clause; null if nothing is known.</param>
    /// <returns>Null if the sites hold no test rows of their own, as with generated and published data.</returns>
    public ModelSummary? Summarise(FederationOptions run, CentresSummary sites, string? sumProblem = null)
    {
        Source?[] counts = [ReadMaskedSum(), PoolCounts(run.Model)];
        if (Combine(counts.OfType<Source>().MaxBy(source => source.Sites), PoolAccuracies(), sites.TookPart) is not { } widest)
        {
            return ExplainAbsence(run, sites, sumProblem);
        }

        return widest.Summary.Covering(widest.Sites, Math.Max(1, sites.TookPart), CausesOfNoScore) with
        {
            IsOptimistic = run.Run.SelectsOnTestRows(run.Run.Local.WantsMetrics),
        };
    }

    /// <summary>A site can give its accuracy but withhold its counts by class, which all other scores need.</summary>
    private static Source? Combine(Source? counts, Source? accuracies, int sitesInRun)
    {
        if (accuracies is null || counts?.Sites >= accuracies.Sites)
        {
            return counts;
        }

        if (counts is null)
        {
            return accuracies with { Summary = accuracies.Summary.WithNote(CausesOfNoCounts) };
        }

        string given = $"Only {counts.Sites} of {sitesInRun} sites gave counts by class";
        if (counts.Summary.Covering(counts.Sites, sitesInRun, CausesOfNoScore).Scores is [])
        {
            string tooFew = $"{given}, which is too few for a pooled AUC or log loss. {CausesOfNoCounts}";
            return accuracies with { Summary = accuracies.Summary.WithNote(tooFew) };
        }

        ModelSummary both = accuracies.Summary with
        {
            Scores = [.. accuracies.Summary.Scores, .. counts.Summary.Scores.Where(one => one.Metric != SummaryMetric.Accuracy)],
            AgainstConstant = counts.Summary.AgainstConstant,
            MissedClasses = counts.Summary.MissedClasses,
            Notes = [$"{given}, so all scores but the accuracy omit the others. {CausesOfNoCounts}", .. counts.Summary.Notes],
        };
        return accuracies with { Summary = both };
    }

    private static ModelSummary? ExplainAbsence(FederationOptions run, CentresSummary sites, string? sumProblem)
    {
        if (sites.IsOfCentresOnly)
        {
            return ModelSummaries.OnlyPersonal;
        }

        if (sites.NamedMetrics is not null)
        {
            return ModelSummaries.OnlyNamed;
        }

        if (run.Data.Source != DataSource.Declared && !run.Run.Local.WantsMetrics)
        {
            return null;
        }

        if (run.Data.RequestForSites.TestShare == 0)
        {
            return ModelSummaries.NoTestRows;
        }

        if (run.Run is not { Privacy: null, Local.ExamplePrivacy: null })
        {
            return ModelSummary.None("the privacy budget does not pay for one. Each site's own score is in its node's log");
        }

        string causes = run.Model.IsAdapted ? CausesOfClient : CausesOfNoScore;
        return ModelSummary.None(sumProblem ?? $"too few sites gave scores. {causes}");
    }

    private static CentreRow WithholdScores(CentreRow row) =>
        row with { Accuracy = null, Loss = null, TestRows = null, Metrics = null };

    private static CentreRow WithholdClassCounts(CentreRow row)
    {
        if (row.Metrics is not { RarestClassExamples: not null } metrics)
        {
            return row;
        }

        double? auc = metrics.Auc is { } exact ? Math.Round(exact, 3) : null;
        return row with
        {
            Metrics = metrics with { RarestClassExamples = null, Precision = null, Recall = null, F1 = null, Auc = auc },
        };
    }

    private static ModelMetrics? AddLoss(PublishedScores summed)
    {
        if (summed.Metrics is not { } metrics)
        {
            return null;
        }

        return metrics with { Loss = metrics.MeanSquaredError ?? summed.Summary.Find(SummaryMetric.LogLoss)?.Estimate };
    }

    /// <summary>
    /// A site's merged counts can overstate the AUC, and lack the classes. The summary discloses the masked sum's AUC in any
    /// case. Its errors by class are taken only if they are rounded, because the sites' own figures could be subtracted.
    /// </summary>
    private ModelMetrics Complete(ReportedScores pooled)
    {
        ModelMetrics metrics = pooled.Metrics;
        if (pooled.Round != _exportedRound || pooled.Sites.Count != _maskedSum?.Sites || !metrics.IsApproximate)
        {
            return metrics;
        }

        if (metrics.Classes is null && _maskedSum.Metrics is { ErrorsRoundedTo: { } multiple, Classes: var rounded })
        {
            metrics = metrics with { Classes = rounded, ErrorsRoundedTo = multiple };
        }

        return metrics with { Auc = _maskedSum.Summary.Find(SummaryMetric.Auc)?.Estimate ?? metrics.Auc };
    }

    private CentreRow AddReport(CentreRow row)
    {
        if (!_reports.TryGetValue(new ClientId(row.Centre), out CentreReport? report))
        {
            return row;
        }

        return row with
        {
            Round = report.Round,
            Accuracy = report.Accuracy,
            Loss = report.Loss,
            TestRows = report.Rows,
            Metrics = ReportedScores.Of(report),
            NamedMetrics = report.Metrics?.Where(metric => metric.Name is not ("loss" or "accuracy")).ByLabel(),
            PersonalAccuracy = report.PersonalAccuracy,
            PersonalLoss = report.PersonalLoss,
        };
    }

    private Source? ReadMaskedSum() => _maskedSum is null ? null : new Source(_maskedSum.Summary, _maskedSum.Sites);

    private Source? PoolCounts(ModelOptions model)
    {
        var pool = new ReportPool();
        CentreReport[] scored = [.. _final.Where(pool.Add)];
        if (pool.Counts is not { } counts)
        {
            return null;
        }

        // Merging moves the rows with the largest losses, so the reported losses are closer to the truth than the counts.
        bool usesLoss = counts.IsMerged && !model.IsOfSiteCode && scored.All(site => site is { Loss: not null, Rows: not null });
        double? loss = usesLoss ? scored.Sum(site => site.Loss * site.Rows) / counts.Examples : null;

        // Each site has already applied its threshold.
        return new Source(ModelSummaries.Of(counts, cellMin: 1, _classes, pool.Metrics()?.Accuracy, loss), scored.Length);
    }

    private Source? PoolAccuracies()
    {
        CentreReport[] known = [.. _final.Where(site => site is { Accuracy: not null, Rows: > 0 })];
        if (known is [])
        {
            return null;
        }

        long rows = known.Sum(site => site.Rows!.Value);
        double right = known.Sum(site => site.Accuracy!.Value * site.Rows!.Value);
        return new Source(ModelSummaries.OfAccuracy(right / rows, rows), known.Length);
    }

    /// <summary>A summary, and the number of sites that it covers.</summary>
    private sealed record Source(ModelSummary Summary, int Sites);
}
