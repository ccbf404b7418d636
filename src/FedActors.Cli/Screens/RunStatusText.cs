namespace FedActors.Cli.Screens;

/// <summary>Renders a cluster's run for the terminal.</summary>
/// <param name="sites">The sites' participation and scores; null if they are unknown.</param>
/// <param name="best">The round of the exported model, if the seed node has scored it and it is not the last one.</param>
internal sealed class RunStatusText(RunStatus run, CentresSummary? sites = null, RoundRow? best = null)
{
    private const int SharesShownMax = 10;

    /// <summary>Whether to leave out the spread of the sites' scores and their times, which the report has.</summary>
    public bool IsBrief { get; init; }

    /// <summary>Returns a headline, followed by the details.</summary>
    public string[] Render() =>
    [
        $"run {run.RunId}: {NamePhase()}, {DescribeProgress()}{(run.IsConcurrent ? "; concurrent" : "")}",
        .. DescribeCause(),
        .. DescribeNamedMetrics(),
        .. DescribeSites(),
        .. sites?.Missing?.Describe() ?? [],
        .. DescribeWarnings(),
        .. DescribePrivacy(),
        .. run.Cost is { } cost ? [$"{cost}"] : (string[])[],
        .. DescribeOpenRound(),
        .. run.TimeLeft is { } left ? [$"{left}"] : (string[])[],
    ];

    private string NamePhase() => run.Phase is RunPhase.Collecting or RunPhase.Closing ? "running" : RunFilter.WordFor(run.Phase);

    private string DescribeProgress()
    {
        if (!run.IsStudy)
        {
            string scores = DescribeScores() is { } known ? $", {known}" : "";
            return $"{run.Committed} of {run.RoundsMax} rounds committed{scores}";
        }

        string rounds = Figures.Count(run.Committed, "round");
        if (run.TreesMax is { } count)
        {
            string unit = run.CountsSteps ? "steps" : "trees";
            return string.Join(
                ", ", [count == 0 ? rounds : $"{run.Trees} of {count} {unit} in {rounds}", .. DescribeTreeScores()]);
        }

        string cohort = run.Sites is { } names ? $" with {string.Join(", ", names)}" : "";
        return $"{rounds} of analyses committed{cohort}";
    }

    private IEnumerable<string> DescribeTreeScores()
    {
        if (run is { Phase: not RunPhase.Ended, TrialLosses: [.., var last] })
        {
            yield return $"validation loss {Figures.Loss(last)}";
        }

        if (run.Loss is not null)
        {
            yield return $"test loss {Figures.Loss(run.Loss)}";
        }

        if (run.Accuracy is not null)
        {
            yield return $"test accuracy {Figures.Percent(run.Accuracy)}";
        }
    }

    /// <summary>Describes the most informative scores, with their model and rows. Returns null if nothing was measured.</summary>
    private string? DescribeScores()
    {
        if (best is not null)
        {
            string scores =
                SiteScoreText.Headline(best.EvaluatedAccuracy, best.EvaluatedLoss, isOfCentres: false, MetricText.SeedRows);
            return $"{scores}, the model of round {best.Round}";
        }

        if (sites is { IsOfCentresOnly: true } && run.Accuracy is null)
        {
            return SiteScoreText.Headline(sites.PersonalAccuracy?.Mean, sites.PersonalLoss?.Mean, isOfCentres: true);
        }

        // Once a run has ended, the exported model's test score is more informative than the last round's training score.
        bool roundsAreTested = run.MeasuredOn == "test";
        if (sites?.Summary is { Unavailable: null } summary && !roundsAreTested)
        {
            string scores =
                sites.Metrics is { MeanAbsoluteError: not null } errors ? MetricText.Line(errors) : SummaryText.Headline(summary);
            return $"{scores} on {SummaryText.Basis(summary)}, {MetricText.Model(sites.ExportedRound ?? run.Committed)}";
        }

        bool prefersReports = run.Accuracy is null || (run.Phase == RunPhase.Ended && !roundsAreTested);
        if (sites is { Metrics: { } metrics, Summary: null, IsScoring: false } && prefersReports && !HasWiderScores(sites))
        {
            string scores = metrics.Accuracy is { } share ? $"accuracy {Figures.Percent(share)}" : MetricText.Line(metrics);
            return $"{scores} on {SiteScoreText.JudgedOn(sites, metrics)}";
        }

        if (run.Loss is null)
        {
            return null;
        }

        string? rows = MetricText.RowsOfRound(run.MeasuredOn ?? "train", null);
        return $"{SiteScoreText.Headline(run.Accuracy, run.Loss, isOfCentres: false, rows)}, {NameMeasuredModel()}";
    }

    /// <summary>Whether a line below the headline covers more sites than have reported on the newest model so far.</summary>
    private bool HasWiderScores(CentresSummary reported) =>
        reported.MetricsCentres < Math.Max(reported.NamedMetricsSites ?? 0, run.Measured?.TestedSites ?? 0);

    /// <summary>Sites evaluate the model that a round starts from, and measure the training loss during the round.</summary>
    private string NameMeasuredModel()
    {
        if (run.MeasuredOn is null)
        {
            return $"during round {run.Committed}";
        }

        int round = run.MeasuredOn == "test" ? run.Committed : run.Committed - 1;
        return MetricText.Model(round, run.Phase == RunPhase.Ended ? sites?.ExportedRound : null);
    }

    private string[] DescribeCause() => run.Detail is { } detail ? [RunText.Explain(run, detail, run.Next)] : [];

    /// <summary>Describes the scripts' metrics of the exported model, of any later model, and of the last training.</summary>
    private IEnumerable<string> DescribeNamedMetrics()
    {
        if (MetricText.Named(sites) is { } exported)
        {
            yield return $"metrics: {exported}";
        }

        if (PooledMetrics.Of(run.Committed, run.Measured) is { } latest && !(sites?.NamedMetricsRound >= latest.Round))
        {
            yield return $"latest metrics: {MetricText.Named(latest.Metrics.ByLabel(), latest.Round, latest.Sites)}";
        }

        if ((run.Measured?.Named).Trained().ByLabel() is { } trained)
        {
            yield return $"training in round {run.Committed}: {MetricText.Named(trained)}";
        }

        if (run.Measured?.Problem is { } problem)
        {
            yield return $"warning: {problem}";
        }
    }

    private IEnumerable<string> DescribeSites()
    {
        if (sites is { MeasuredOn: not null } or { MetricsCentres: > 0 } && !IsBrief)
        {
            yield return $"sites: {SiteScoreText.Line(sites)}";
        }

        if (run.BeganWithout is [_, ..] missing)
        {
            yield return $"began without {string.Join(", ", missing)}";
        }

        if (run.Phase != RunPhase.Ended && RunText.DescribeCore(run) is { } core)
        {
            yield return core;
        }

        if (run.Steering is { Pacing.By: { } by } steering)
        {
            yield return $"steered by {by}: {steering}";
        }

        if (sites?.Participation is { Count: <= SharesShownMax } shares && run.Committed > 0)
        {
            // A study's rounds do not tell the seed node how many rows a site has.
            string Describe(SiteShare site) =>
                $"{site.Name} {(run.IsStudy ? "" : $"{Figures.Percent(site.DataShare)} / ")}{Figures.Percent(site.WorkShare)}";
            yield return $"share of {(run.IsStudy ? "" : "data / ")}work: {string.Join(", ", shares.Select(Describe))}";
        }

        IEnumerable<string> times = IsBrief ? [] : TimeReport.Lines(sites?.Time ?? run.Time);
        foreach (string line in times.Concat(ParticipationReport.Lines(sites?.Participation)))
        {
            yield return line;
        }
    }

    private IEnumerable<string> DescribeWarnings()
    {
        if (FindingList.FindEarlyLeak(sites?.Leak, sites?.Summary) is { } leak)
        {
            yield return $"warning: {leak}";
        }

        if (sites?.SeriesWarning is { } series)
        {
            yield return $"warning: {series}.";
        }

        if ((sites?.CodeWarning ?? run.CodeWarning) is { } code)
        {
            yield return $"warning: {code}";
        }

        foreach (ReleasedFailure failure in run.ReleasedFailures ?? [])
        {
            yield return SafeText.Visible($"error released by {failure.Site}:");
            foreach (string line in failure.Lines)
            {
                yield return SafeText.Visible($"  | {line}");
            }
        }

        if (run.Phase == RunPhase.Ended && sites?.Approximate is { } approximate)
        {
            yield return $"note: {approximate}";
        }
    }

    private string[] DescribePrivacy() => run.Epsilon is { } spent
        ? [$"privacy: epsilon {Figures.Epsilon(spent)} of {Figures.Epsilon(run.EpsilonMax)} spent at delta {run.Delta:0.##E+0}"]
        : [];

    private string[] DescribeOpenRound() => run.Round switch
    {
        null => [],
        var open when run.IsStudy => [$"round {open.Round} ({run.Purpose}): {open.Counted} of {open.Wanted} answers are in"],
        var open =>
        [
            $"round {open.Round}{(open.Attempt > 1 ? $", attempt {open.Attempt}" : "")}: {open.Counted} of {open.Wanted} updates "
            + $"are in, {open.Asked} nodes asked"
            + $"{(open.IsPaced ? "" : $"; the deadline is in {Figures.Seconds(open.SecondsLeft)}")}",
        ],
    };
}
