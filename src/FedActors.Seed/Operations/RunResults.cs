using FedActors.Learning.Models;

namespace FedActors.Seed.Operations;

/// <summary>The results of runs: their rounds, their columns, and the sites' evaluations of their models.</summary>
internal sealed class RunResults(SeedState state, RunCatalog runs, ParticipationBooks participation, ILogger log)
{
    // Sites usually finish evaluating a run's last model within this interval of one another.
    private static readonly TimeSpan OthersMax = TimeSpan.FromSeconds(1);

    private readonly LeakWatch _leaks = new(log);
    private readonly ConditionalWeakTable<RunProgress, JudgedModels> _judged = [];

    public IReadOnlyList<RoundRow>? Rounds(string run, int from, int countMax)
    {
        if (runs.Find(run) is null)
        {
            return null;
        }

        // Sites evaluate a round's model during the next round, or after the run's last round.
        IReadOnlyList<RoundRecord> records = runs.Journal().Read(run, from, countMax + 1);
        return [.. records.Take(countMax).Select((record, at) => RoundRow.Of(record) with
        {
            NamedMetrics = (TestedOf(record, records.ElementAtOrDefault(at + 1))?.Metrics ?? [])
                .Concat(record.Metrics.Named.Trained()).ByLabel(),
        })];

        PooledMetrics? TestedOf(RoundRecord record, RoundRecord? next) =>
            next is not null ? PooledMetrics.Of(next.Round.Value, next.Metrics)
            : NamedOf(record, Reports(run)) is { } named && named.Round == record.Round.Value ? named : null;
    }

    /// <summary>
    /// Returns the test metrics that the sites' scripts reported for the exported model, or their latest metrics if that model
    /// has not been evaluated yet.
    /// </summary>
    private PooledMetrics? NamedOf(RoundRecord? last, IEnumerable<(ClientId Client, CentreReport Report)> reports)
    {
        if (last is null)
        {
            return null;
        }

        int exported = (last.Best?.Round ?? last.Round).Value;
        RoundRecord? next = exported < last.Round.Value && runs.Journal().Read(last.RunId, exported + 1, 1) is [var found]
            ? found : null;
        PooledMetrics?[] ofExported =
        [
            StoredScores.NamedOf(last, runs.Store), PooledMetrics.Of(exported, reports),
                PooledMetrics.Of(exported + 1, next?.Metrics),
        ];
        return ofExported.OfType<PooledMetrics>().MaxBy(each => each.Sites) ?? PooledMetrics.Of(last.Round.Value, last.Metrics);
    }

    public CentresSummary? Centres(string run)
    {
        if (runs.Find(run) is null)
        {
            return null;
        }

        // Read the wait first: once it is over, the scores are in the store.
        RunProgress? led = state.Find(run);
        bool hasEnded = (led?.Record ?? runs.RecordOf(run))?.End is { Delivers: true };
        RunEndReason? reason = (led?.Record ?? runs.RecordOf(run))?.End?.Reason;
        (bool holdsSites, bool expectsReports) =
            (led is { Sessions: not null, Scores.HoldsSites: true }, led?.Scores.ExpectsReports == true);
        Dictionary<ClientId,
            CentreReport> said = runs.Store.Reports.Of(run).ToDictionary(told => told.Client, told => told.Report);
        return participation.Read(run, known =>
        {
            CentreRow[] rows = [.. runs.Store.Sites.All()
                .Select(site => Row(site.Site, known.Of(site.Site.Client.Value), said.GetValueOrDefault(site.Site.Client)))];
            RoundRecord? last = runs.Journal().Last(run);
            FederationOptions? options =
                StoredColumns.OptionsOf(runs.Find(run)!) is { } begun ? StoredColumns.Grow(begun, last?.Added) : null;
            ModelCard card = options is null ? new ModelCard() : FederatedTaskFactory.CardOf(options);
            IReadOnlyList<string>? classes = card.Schema?.Label.Classes is { Count: > 0 } names ? names : null;
            int exported = (last?.Best?.Round ?? last?.Round)?.Value ?? 0;
            CentreReport[] final = [.. said.Values.Where(report => report.Round == exported)];
            PublishedScores? total = StoredScores.Of(run, last?.Round.Value ?? 0, runs.Store, classes);
            PublishedScores? summed = total?.Sites > final.Count(report => report.Scores is not null) ? total : null;
            ReportedScores? pooled = summed is null ? ReportedScores.Together(said, exported, classes) : null;
            rows = summed is null ? rows : ClusterSummary.Protected(rows, summed);
            HashSet<int> covered = [.. pooled?.Sites.Select(site => site.Value) ?? []];
            CentresSummary summary = CentresSummary.Of(rows.Length, known).With(rows, "test")
                .With(NamedOf(last, said.Select(site => (site.Key, site.Value)))) with
            {
                Metrics = summed?.Metrics is not { } metrics ? pooled?.Metrics
                    : metrics with { Loss = metrics.MeanSquaredError ?? summed.Summary.Find(SummaryMetric.LogLoss)?.Estimate },
                MetricsCentres = summed?.Sites ?? pooled?.Sites.Count,
                MetricsSites = pooled is null
                    ? null : [.. rows.Where(row => covered.Contains(row.Centre)).Select(row => row.Name!)],
                MetricsRound = summed is null ? pooled?.Round : exported,
                ExportedRound = last is null ? null : exported,
                WorstFrom = summed?.WorstFrom,
            };
            LeakWarning? leak = last is null
                ? null : _leaks.Of(runs.Find(run)!, last, summary.Metrics, summary.MetricsRound, runs.Store);
            string NameOf(int site) => rows.FirstOrDefault(row => row.Centre == site)?.Name ?? $"site {site}";
            bool isScoring = hasEnded && total is null && (holdsSites || (expectsReports && final.Length < summary.TookPart));
            summary = summary with
            {
                IsScoring = isScoring,
                Summary = !hasEnded || isScoring || last is null || options is not { Study: null } ? null
                    : ModelSummary.AddFindings(
                        Warned(ClusterSummary.Of(options, summary, final, total, classes), options.Run, last),
                        [
                            .. Finding.PartialResult.Collect(reason, last.Round.Value),
                            .. TrainingFindings.Collect(options.Run, last, NameOf),
                            .. CoverageFindings.CheckScore(summary, last, classes),
                        ]),
                Leak = leak, Approximate = Approximation.Of(card),
                SeriesWarning = SeriesWarnings.Load(runs.Store, run),
                CodeWarning = options is null ? null : SiteCodes.Load(runs.Store, run).WarningFor(options.Model),
            };
            if (summary.Summary is { } scored)
            {
                Finding[] refused = [.. RefusedWords.Load(runs.Store, run).Select(verdict => verdict.Refusal!)];
                Finding[] faults = SiteChecks.Load(runs.Store, run).CollectFindings(card.Schema, summary, NameOf);
                summary = summary with { Summary = ModelSummary.AddFindings(scored, [.. refused, .. faults]) };
            }

            return rows.Length > CentresSummary.RowsMax ? summary with { Rows = [] } : summary;
        });
    }

    /// <summary>Returns each site's latest evaluation of the run's models.</summary>
    public IReadOnlyList<(ClientId Client, CentreReport Report)> Reports(string run) => runs.Store.Reports.Of(run);

    public JsonDocument? Schema(string run)
    {
        if (runs.Find(run) is not { } known || StoredColumns.SchemaOf(known) is not { Model: not null } begun)
        {
            return null;
        }

        IReadOnlyList<AddedWord>? added = StoredEnds.LastOf(runs.Store, run)?.Added;
        return JsonSerializer.SerializeToDocument(
            begun with { Schema = begun.Schema?.Append(added), Added = added }, AgreementJson.Default.RunColumns);
    }

    public JsonDocument? Statistics(string run) => StoredColumns.StatisticsOf(run, runs.Store) is { } found
        ? JsonSerializer.SerializeToDocument(found, AgreementJson.Default.FederationStatistics) : null;

    /// <inheritdoc cref="ISeedView.Report"/>
    public bool Report(string run, ClientId client, CentreReport report, out Problem? problem)
    {
        if ((problem = runs.Deleted(run)) is not null || runs.Find(run) is null)
        {
            return false;
        }

        // Reject reports for future rounds. A stored report is replaced only by a report for a later round, so a report for a
        // future round would block all valid reports.
        RoundRecord? last = runs.Journal().Last(run);
        int committed = last?.Round.Value ?? 0;
        if (report.Round > committed)
        {
            problem = new Problem(409, Reasons.FutureRound,
                $"Run {run} has no model of round {report.Round} yet; its last committed round is {committed}.",
                Retryable: false);
            return false;
        }

        runs.Store.Reports.Keep(run, client, report, last?.Best?.Round.Value);
        if (state.Find(run) is not { } led)
        {
            return true;
        }

        bool hasEnded = led.HasEnded;
        led.Sites.Hear(run, client, report);
        led.Exports.Hear(run, client, report, isOfExported: hasEnded && report.Round == (last?.Best?.Round.Value ?? committed));
        if (hasEnded && !led.Scores.IsSumming)
        {
            _ = _judged.GetValue(led, JudgedModelsOf).HearAsync(run);
        }

        return true;
    }

    /// <summary>Logs the quality of a run's last model immediately. Called when all sites have evaluated the model.</summary>
    public void SayJudged(string run)
    {
        if (state.Find(run) is { } led && _judged.TryGetValue(led, out JudgedModels? judged))
        {
            judged.Finish(run);
        }
    }

    /// <summary>Logs what is known about a finished run's model when the run releases its sites.</summary>
    public void SayEnded(string run)
    {
        CentresSummary? centres = Centres(run);
        if (state.Find(run) is { SitesHidden: null, Scores.HasAsked: true } led)
        {
            _judged.GetValue(led, JudgedModelsOf).Say(run, centres);
            return;
        }

        JudgedModels.WarnOfWeakness(log, run, centres);
        if (centres?.Leak is { } leak)
        {
            _leaks.Log(run, leak);
        }
    }

    private ModelSummary? Warned(ModelSummary? summary, RunOptions run, RoundRecord last) => ModelSummary.Warned(
        summary?.WithNote(run.IsEvaluation || last is not { Metrics.Loss: null, Control: null or { History: null } } ? null
            : "The rounds disclosed no losses, so overfitting and an early end could not be checked."),
        TrainingWarning.Of(
            run, last, (from, count) => runs.Journal().Read(last.RunId, from, count).Select(record => record.Metrics), summary,
            isPartial: runs.RecordOf(last.RunId)?.End?.Reason.IsCutShort() == true));

    private JudgedModels JudgedModelsOf(RunProgress led) => new(Centres, log, OthersMax)
    {
        Told = led.Exports.Judge, NamedTold = (round, named) => led.Exports.JudgeNamed(round, named), Leaks = _leaks,
    };

    private static CentreRow Row(SiteName site, Participation part, CentreReport? said) =>
        CentreRow.Of(site.Client.Value, part.Examples, part) with
    {
        Name = site.Name,
        Round = said?.Round,
        Accuracy = said?.Accuracy,
        Loss = said?.Loss,
        TestRows = said?.Rows,
        Metrics = ReportedScores.Of(said),
        NamedMetrics = said?.Metrics?.Where(metric => metric.Name is not ("loss" or "accuracy")).ByLabel(),
        PersonalAccuracy = said?.PersonalAccuracy,
        PersonalLoss = said?.PersonalLoss,
    };
}
