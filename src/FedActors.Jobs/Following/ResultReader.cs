using FedActors.Core.Findings;

namespace FedActors.Jobs;

/// <summary>Builds the public result from that of a local, simulated or cluster run.</summary>
internal sealed class ResultReader(RunHandle handle, Round[] rounds, IReadOnlyList<NamedCue> cues, CancellationToken cancellation)
{
    /// <exception cref="RunFailedException">The run has no result.</exception>
    public RunResult Read(Runs.Runners.RunResult ended)
    {
        Evidence found = ended switch
        {
            LocalTrainingResult local => ReadTraining(local.Summary),
            LocalStudyResult local => ReadStudy(local.Study, local.Failure ?? local.End.Detail) with
            {
                IsPartial = local.End.IsPartial,
                Elapsed = (handle as SimulatedStudy)?.Simulated.Elapsed ?? default,
            },
            _ => ReadCluster((ClusterResult)ended),
        };
        RunEnding ending = ended.Outcome switch
        {
            RunOutcome.Finished => RunEnding.Finished,
            RunOutcome.Stopped => RunEnding.Stopped,
            _ when found.IsPartial => RunEnding.Partial,
            _ => throw new RunFailedException($"Run {ended.Run} has no result: {found.Detail}"),
        };
        (FederatedModel? model, string whyNone) = ReadModel(ended);
        Dictionary<string, Score> scores = CollectScores(found);
        IEnumerable<RunFinding> missing = MissingScores.Find(found.Summary, hasScores: scores.Count > 0);
        return new RunResult(ended.Run, ending, rounds, model, whyNone)
        {
            Scores = new ScoreTable(scores, MissingScores.Explain(found.Summary, hasAnalyses: found.Analyses.Count > 0)),
            Findings = [.. CollectFindings(found), .. missing, .. FindUnreachedCues(found.Elapsed)],
            Sites = [.. found.Sites?.Participation?.Select(DescribeSite) ?? []],
            Analyses = found.Analyses,
        };
    }

    private static Evidence ReadTraining(RunSummary run) => new(run.EndDetail)
    {
        IsPartial = run.Partial is not null,
        Summary = run.Quality,
        Sites = run.Centres,
        Leak = run.Leak,
        Named = run.NamedMetrics,
        Loss = run.MeasuredOn == "test" ? run.Loss : null,
        Elapsed = TimeSpan.FromSeconds(run.VirtualSeconds),
    };

    private static Evidence ReadStudy(StoredStudy? study, string detail) => new(detail)
    {
        Analyses = study?.Result.Analyses ?? [],
        Summary = study?.Result.Analyses is [{ Training: { } trees }] ? trees.Summary : null,
    };

    private static Evidence ReadCluster(ClusterResult run)
    {
        Evidence found = ReadStudy(run.Study, RunText.Explain(run.Status, run.Status.Detail ?? "", run.Status.Next));

        // As in the summary, the loss at half of the sites or fewer does not stand for the run.
        bool coversFewSites = 2 * run.Scores?.MetricsCentres <= run.Scores?.TookPart;
        return found with
        {
            IsPartial = run.Status.Partial is not null,
            Summary = found.Summary ?? run.Scores?.Summary,
            Sites = run.Scores,
            Leak = run.Scores?.Leak,
            Named = run.Scores?.NamedMetrics,
            Loss = run.Scores is { MeasuredOn: "test", Metrics: { } pooled } && !coversFewSites ? pooled.Loss : null,
        };
    }

    private static SiteParticipation DescribeSite(SiteShare site) => new(site.Name, site.Counted, site.Missed, site.TaskShare);

    private static Dictionary<string, Score> CollectScores(Evidence found)
    {
        Dictionary<string, Score> scores = new(StringComparer.OrdinalIgnoreCase);
        foreach (SummaryScore score in found.Summary?.Scores ?? [])
        {
            scores[SettingType.Kebab(score.Metric)] = new Score(score.Estimate, score.Lower, score.Upper, score.Constant);
        }

        foreach ((string label, double value) in found.Named ?? new Dictionary<string, double>())
        {
            if (!label.StartsWith("train_", StringComparison.Ordinal))
            {
                scores.TryAdd(label is "test_loss" or "test_accuracy" ? label["test_".Length..] : label, new Score(value));
            }
        }

        // The loss of a built-in model is among its scores under its own name.
        if (found.Loss is { } loss && !scores.ContainsKey("log-loss") && !scores.ContainsKey("rmse"))
        {
            scores.TryAdd("loss", new Score(loss));
        }

        return scores;
    }

    private static IEnumerable<RunFinding> CollectFindings(Evidence found)
    {
        ModelSummary? summary = found.Summary;
        IEnumerable<(string Kind, string? Message)> all =
        [
            .. (summary?.Findings ?? []).Select(each => (NameKind(each), (string?)each.Describe())),
            ("no-better-than-constant", summary is null ? null : SummaryText.WarningOf(summary)),
            ("site-badly-served", summary?.SiteWarning),
            ("training-problem", summary?.TrainingWarning),
            ("label-leak", found.Leak?.ToString()),
            ("time-series", found.Sites?.SeriesWarning),
            .. ParticipationReport.Findings(found.Sites?.Participation)
                .Select(site => (site.IsLeftOut ? "site-left-out" : "site-slow", (string?)$"{site.Finding}. {site.Fix}")),
            .. found.Analyses.SelectMany(analysis => analysis.Warnings ?? []).Select(warning => ("analysis", (string?)warning)),
        ];
        return all.Where(each => each.Message is not null).Select(each => new RunFinding(each.Kind, each.Message!));
    }

    private static string NameKind(Finding finding) => JsonNamingPolicy.KebabCaseLower.ConvertName(finding.GetType().Name);

    private IEnumerable<RunFinding> FindUnreachedCues(TimeSpan elapsed) =>
        from cue in cues
        where !cue.IsReached(rounds.Length, elapsed)
        select new RunFinding(
            "event-not-reached", $"{cue}, but the run ended after round {rounds.Length}, at {elapsed.TotalSeconds:0.#} s.");

    private (FederatedModel? Model, string WhyNone) ReadModel(Runs.Runners.RunResult ended)
    {
        try
        {
            return (FederatedModel.FromBytes(handle.ReadModel(cancellation), $"the model of run {ended.Run}"), "");
        }
        catch (Exception error)
            when (error is UsageException or InvalidModelException or ProblemException { Problem.Retryable: false })
        {
            return (null, error.Message);
        }
    }

    /// <summary>What each kind of run says about its end.</summary>
    private sealed record Evidence(string Detail)
    {
        public bool IsPartial { get; init; }

        public ModelSummary? Summary { get; init; }

        public CentresSummary? Sites { get; init; }

        public LeakWarning? Leak { get; init; }

        public IReadOnlyDictionary<string, double>? Named { get; init; }

        /// <summary>The loss on the test rows.</summary>
        public double? Loss { get; init; }

        public IReadOnlyList<AnalysisResult> Analyses { get; init; } = [];

        /// <summary>The virtual time of a simulation.</summary>
        public TimeSpan Elapsed { get; init; }
    }
}
