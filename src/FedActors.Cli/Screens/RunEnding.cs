using Spectre.Console;

namespace FedActors.Cli.Screens;

/// <summary>Prints the summary of a finished run: rounds, totals and suggested next commands.</summary>
internal static class RunEnding
{
    private const int RowsMax = 12;

    public static void Print(IAnsiConsole console, TrainingJob job, RunLog log, RunSummary summary, string? page, bool isBrief)
    {
        console.WriteLine();
        if (log.Rows.Count > 0 && !job.Options.Run.IsEvaluation && !isBrief)
        {
            RoundsTable(job.IsVirtualTime, log.Rows).Write(console);
        }

        void Say(string text) => console.Profile.Out.Writer.WriteLine(Screen.Printable(text));
        Action<string> addDetail = isBrief ? _ => { } : Say;
        string detail = summary.EndDetail.Length == 0 ? "the run ended" : summary.EndDetail.TrimEnd('.');
        Say($"{summary.Scenario}: {detail} ({summary.EndReason}; {summary.CommittedRounds} of {summary.Rounds} rounds)");
        if (summary is { Quality: { Scores: not [] } widest, MeasuredRound: { } round }
            && widest.Rows > summary.Metrics?.Examples)
        {
            // More sites have given their accuracy than their counts by class.
            Say($"{SummaryText.Headline(widest)} on {SummaryText.Basis(widest)}, {MetricText.Model(round)}");
        }
        else
        {
            Say(SiteScoreText.Headline(summary.Accuracy, summary.Loss, summary.IsOfCentres, MetricText.Basis(summary)));
            PrintMetrics(console, isBrief ? null : summary.Metrics, Say);
        }

        if (summary.Named.Tested().ByLabel() is { } named)
        {
            Say($"{MetricText.Named(named)} on test data, {MetricText.Model(summary.Best?.Round ?? summary.CommittedRounds)}");
        }

        if (summary.EvaluationProblem is { } problem && !log.ShownProblems.Contains(problem))
        {
            Say($"warning: {problem}");
        }

        if (FindingList.FindEarlyLeak(summary.Leak, summary.Quality) is { } leak)
        {
            Say($"warning: {leak}");
        }

        if (summary.Approximate is { } approximate)
        {
            Say($"note: {approximate}");
        }

        addDetail($"{Figures.Count(summary.ClientUpdates, "update")} counted, "
            + $"{Figures.Count(summary.LateUpdates, "late update")}, "
            + $"{summary.Refused} refused, {Figures.Count(summary.FailedAttempts, "failed attempt")}"
            + (SiteEvents.DescribeMissedTasks(summary) is { } causes ? $"; missed tasks: {causes}" : ""));
        if (summary.Centres is { } centres)
        {
            addDetail(SiteScoreText.Line(centres));
            ParticipationReport.Lines(centres.Participation).ToList().ForEach(Say);
            ContributionsTable(centres)?.Write(console);
            if (centres.RoundsMissed is > 0 and { } missed)
            {
                Say($"the estimates of the sites' contributions exclude {Figures.Count(missed, "round")} that could not be "
                    + "measured, because of a failover, a restart or compression.automatic");
            }
        }

        if (summary.Validation is { } validation)
        {
            ValidationText.Lines(validation).Concat(SiteComparisons.Lines(summary.Comparisons ?? [])).Append("").ToList().ForEach(Say);
        }
        else if (summary.Comparisons is { } comparisons)
        {
            (isBrief ? SiteComparisons.Summarise([.. comparisons]) : SiteComparisons.Lines(comparisons)).Append("").ToList()
                .ForEach(Say);
        }
        else if (summary.ComparisonNote is { } omitted)
        {
            addDetail(omitted);
        }

        TimeReport.Lines(summary.Centres?.Time).ToList().ForEach(addDetail);
        if (summary.UploadedBytes + summary.DownloadedBytes > 0)
        {
            addDetail($"{Bytes(summary.UploadedBytes)} of updates uploaded, "
                + $"{Bytes(summary.DownloadedBytes)} of models downloaded");
        }

        if (summary.Epsilon is { } epsilon)
        {
            Say($"privacy spent: epsilon {Figures.Epsilon(epsilon)} at delta "
                + $"{summary.Delta:0.##E+0}{(job.IsVirtualTime ? " (what a real run would spend; simulated noise derives from the random seed and protects nothing)" : "")}");
        }

        string own = job.IsVirtualTime ? $"{Figures.Seconds(summary.VirtualSeconds)} virtual in {Figures.Seconds(summary.WallSeconds)} real" : Figures.Seconds(summary.WallSeconds);
        string events = summary.Events > 0 ? $", {summary.Events} events" : "";
        Say($"{own}, {Figures.Count(summary.Threads, "thread")}{events}, random seed {summary.Seed}");
        addDetail(summary.Best is not { } best ? $"model {summary.ModelDigest}"
            : $"model {best.ModelDigest}, from round {best.Round}, the best by {best.By} ({best.Value:0.####}); the last model "
                + $"is {summary.ModelDigest}");
        if (job.ModelPath is { } path && File.Exists(path))
        {
            Say($"model file {path}");
        }

        if (page is not null)
        {
            Say($"report {page}");
        }

        (isBrief ? StudyText.Summarise(summary.Quality) : StudyText.Lines(summary.Quality)).ToList().ForEach(Say);
        if (summary.Outcome != RunOutcome.Finished)
        {
            return;
        }

        Say("");
        Say("Next:");
        foreach (string step in job.NextSteps(summary))
        {
            Say($"  {step}");
        }
    }

    public static string DescribeExpiry(RunSummary summary) =>
        $"{summary.Scenario}: the run has ended {(summary.Partial is null ? "without a" : "with a partial")} result after "
        + $"{Figures.Count(summary.CommittedRounds, "committed round")}: {summary.EndDetail}";

    private static void PrintMetrics(IAnsiConsole console, ModelMetrics? metrics, Action<string> say)
    {
        if (metrics is null)
        {
            return;
        }

        say(MetricText.Line(metrics));
        if (metrics is not { Classes: { } classes, ErrorsRoundedTo: null })
        {
            return;
        }

        var table = new FittedTable(("class", 0), ("rows", 0), ("found", 0), ("recall", 1), ("precision", 2), ("F1", 3), (
            "predicted", 4));
        foreach (ClassMetrics one in classes.Where(one => one.Examples + one.Predicted > 0).OrderBy(one => one.Recall ?? 2).Take(RowsMax))
        {
            table.Add(Screen.Printable(one.Name ?? $"{one.Class}"), $"{one.Examples}", $"{one.Found}", Figures.Percent(one.Recall), Figures.Percent(one.Precision), MetricText.Score(one.F1), $"{one.Predicted}");
        }

        table.Write(console);
    }

    /// <summary>Returns the table of site contributions, largest first, or null if contributions were not measured.</summary>
    public static FittedTable? ContributionsTable(CentresSummary? centres)
    {
        CentreRow[] rows = [.. (centres?.Rows ?? []).Where(row => row.LossGain is not null).OrderByDescending(row => row.LossGain)];
        if (rows.Length == 0)
        {
            return null;
        }

        var table = new FittedTable(("site", 0), ("loss lowered by", 0), ("accuracy raised by", 1), ("counted", 2), ("examples", 3));
        foreach (CentreRow row in Figures.Spread(rows.Length, RowsMax).Select(i => rows[i]))
        {
            table.Add(
                row.Name ?? $"{row.Centre}", Figures.Loss(row.LossGain), Figures.Percent(row.AccuracyGain),
                $"{row.Counted}", $"{row.Examples}");
        }

        return table;
    }

    private static string Bytes(long bytes) => bytes < 1_000_000 ? $"{bytes / 1e3:0.0} kB" : $"{bytes / 1e6:#,0.0} MB";

    internal static FittedTable RoundsTable(bool isVirtualTime, IReadOnlyList<ReportedRound> rows)
    {
        List<(string, int)> columns = [("round", 0), ("accuracy", 0), ("loss", 1), ("asked", 6), ("counted", 2), ("stragglers", 3), ("silent", 4), ("dropouts", 4), ("sites", 8), ("real", 7)];
        bool isPrivate = rows.Any(row => row.Epsilon is not null);
        if (isPrivate)
        {
            columns.Insert(columns.Count - 1, ("epsilon", 4));
        }

        if (isVirtualTime)
        {
            columns.Insert(columns.Count - 1, ("virtual", 5));
        }

        const int NamedAt = 3;
        var named = new NamedColumns(rows.Select(row => row.NamedMetrics));
        columns.InsertRange(NamedAt, named.Heads);
        var table = new FittedTable(columns);
        foreach (ReportedRound row in Figures.Spread(rows.Count, RowsMax).Select(i => rows[i]))
        {
            List<string> cells = [$"{row.Round}", Figures.Percent(row.Accuracy), Figures.Loss(row.Loss), $"{row.Asked}",
                row.Updates.Cell, $"{row.Stragglers}",
                FittedTable.CountIfAny(row.Silent), $"{row.Dropouts}", $"{row.Members}", Figures.Seconds(row.WallSeconds)];
            if (isPrivate)
            {
                cells.Insert(cells.Count - 1, Figures.Epsilon(row.Epsilon));
            }

            if (isVirtualTime)
            {
                cells.Insert(cells.Count - 1, Figures.Seconds(row.ClosedSeconds));
            }

            cells.InsertRange(NamedAt, named.Cells(row.NamedMetrics));
            table.Add([.. cells]);
        }

        return table;
    }
}
