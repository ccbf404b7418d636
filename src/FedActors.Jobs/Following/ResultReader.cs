using FedActors.Core.Findings;

namespace FedActors.Jobs;

/// <summary>Builds the public result from that of a local, simulated or cluster run.</summary>
internal sealed class ResultReader(RunHandle handle, Round[] rounds, IReadOnlyList<NamedCue> cues, CancellationToken cancellation)
{
    /// <exception cref="RunFailedException">The run has no result.</exception>
    public RunResult Read(Runs.Runners.RunResult ended, params IEnumerable<RunFinding> onOwnCode)
    {
        Evidence found = ended switch
        {
            LocalTrainingResult local => ReadTraining(local.Summary),
            LocalStudyResult local => new Evidence(local.Failure ?? local.End.Detail, ListSites(local.Study), local.Study?.Result)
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
        Dictionary<string, Score> scores = CollectScores(found, isOwnCode: model is { Saved.Card.Architecture: null });
        IEnumerable<RunFinding> listed = FindingList.Read(found.Sites).Concat(StudyFindingList.Read(found.Study))
            .Select(each => new RunFinding(each.Kind, each.Message));
        IEnumerable<RunFinding> missing = MissingScores.Find(found.Summary, hasScores: scores.Count > 0);
        Dictionary<string, SiteShare> account =
            (found.Sites?.Participation ?? []).DistinctBy(site => site.Name).ToDictionary(site => site.Name);
        return new RunResult(ended.Run, ending, [.. rounds.Select(round => round.Correct(account))], model, whyNone)
        {
            Scores = new ScoreTable(scores, MissingScores.Explain(found.Summary, hasAnalyses: found.Analyses.Count > 0)),
            Findings = [.. listed, .. onOwnCode, .. missing, .. FindUnreachedCues(found)],
            Sites = [.. DescribeSites(found)],
            Analyses = found.Analyses,
            SiteModels = SiteReview.FindModels(handle),
            ListReportFiles = stop => ListReportFiles(ended, stop),
        };
    }

    /// <summary>Gives a local result the form of a cluster's.</summary>
    private static Evidence ReadTraining(RunSummary run)
    {
        CentresSummary sites = run.Centres ?? CentresSummary.Of(centres: 0, new());
        sites = sites with { Summary = run.Quality, Leak = run.Leak, NamedMetrics = run.NamedMetrics };
        bool coversFewSites = 2 * run.Quality?.Sites <= run.Quality?.SitesInRun;
        return new Evidence(run.EndDetail, sites, Study: null)
        {
            IsPartial = run.Partial is not null,
            Loss = run.MeasuredOn == "test" && !coversFewSites ? run.Loss : null,
            Elapsed = TimeSpan.FromSeconds(run.VirtualSeconds),
        };
    }

    private static Evidence ReadCluster(ClusterResult run)
    {
        // As in the summary, the loss at half of the sites or fewer does not stand for the run.
        bool coversFewSites = 2 * run.Scores?.MetricsCentres <= run.Scores?.TookPart;
        string detail = RunText.Explain(run.Status, run.Status.Detail ?? "", run.Status.Next);
        return new Evidence(detail, run.Scores ?? ListSites(run.Study), run.Study?.Result)
        {
            IsPartial = run.Status.Partial is not null,
            Loss = run.Scores is { MeasuredOn: "test", Metrics: { } pooled } && !coversFewSites ? pooled.Loss : null,
        };
    }

    private static CentresSummary? ListSites(StoredStudy? study) => study?.Facts.Course is { } course
        ? CentresSummary.Of(centres: 0, new()) with { Participation = course.Participation }
        : null;

    private IReadOnlyList<(string Name, string Text)>? ListReportFiles(Runs.Runners.RunResult ended, CancellationToken stop) =>
        ended switch
        {
            LocalTrainingResult local => ReportWriter.ListFiles(((LocalTrainingRun)handle).CollectReport(local.Summary, null)),
            LocalStudyResult { Study: { } study } => StudyReport.Files(study.Result, study.Facts),
            ClusterResult { Study: { } study } => StudyReport.Files(study.Result, study.Facts),
            ClusterResult => ((ClusterRun)handle).FetchReport(stop),
            _ => null,
        };

    private static SiteParticipation DescribeSite(SiteShare site) => new(site.Name, site.Counted, site.Missed, site.TaskShare)
    {
        Gave = [.. (site.Gave ?? []).Select(
            each => new SiteContribution(SiteEvents.Name(each.Kind), each.Cause, each.Description))],
        Incidents = site.Events?.Select(each => new SiteIncident(
            SiteEvents.Name(each.Kind), SiteEvents.Name(each.Cause), each.FirstRound, each.LastRound)).ToArray() ?? [],
    };

    private IEnumerable<SiteParticipation> DescribeSites(Evidence found)
    {
        StudyAttendance? attendance = found.Study?.Attendance;

        // A study in this process measures nothing, because every site answers every round.
        IEnumerable<SiteParticipation> sites = found.Sites?.Participation?.Select(DescribeSite)
            ?? attendance?.Sites.Select(site => new SiteParticipation(site.Site, rounds.Length, RoundsMissed: 0, TaskShare: 1))
            ?? [];
        return sites.Select(site => site with
        {
            HasTrained = attendance?.ListFitted().Contains(site.Name) ?? site.RoundsCounted > 0,
            HasScored = attendance?.Sites.Any(each => each.Site == site.Name && each.Scored)
                ?? found.Sites?.MetricsSites?.Contains(site.Name),
        });
    }

    private static Dictionary<string, Score> CollectScores(Evidence found, bool isOwnCode)
    {
        Dictionary<string, Score> scores = new(StringComparer.OrdinalIgnoreCase);
        foreach (SummaryScore score in found.Summary?.Scores ?? [])
        {
            scores[SettingType.Kebab(score.Metric)] = new Score(score.Estimate, score.Lower, score.Upper, score.Constant);
        }

        foreach ((string label, double value) in found.Sites?.NamedMetrics ?? new Dictionary<string, double>())
        {
            if (!label.StartsWith("train_", StringComparison.Ordinal))
            {
                scores.TryAdd(label is "test_loss" or "test_accuracy" ? label["test_".Length..] : label, new Score(value));
            }
        }

        // The loss of a built-in model is among its scores under its own name.
        if (found.Loss is { } loss && (isOwnCode || !scores.Keys.Any(name => name is "log-loss" or "rmse")))
        {
            scores.TryAdd("loss", new Score(loss));
        }

        return scores;
    }

    /// <summary>A run that was cut short has begun a round that it could not commit.</summary>
    private IEnumerable<RunFinding> FindUnreachedCues(Evidence found) =>
        from cue in cues
        where !cue.IsReached(found.IsPartial ? rounds.Length + 1 : rounds.Length, found.Elapsed)
        select new RunFinding(
            "event-not-reached",
            $"{cue}, but the run ended after round {rounds.Length}, at {found.Elapsed.TotalSeconds:0.#} s.");

    private (FederatedModel? Model, string WhyNone) ReadModel(Runs.Runners.RunResult ended)
    {
        try
        {
            return (FederatedModel.FromBytes(handle.ReadModel(cancellation), $"the model of run {ended.Run}"), "");
        }
        catch (Exception error) when (error is UsageException or InvalidModelException
            || Reply.Classify(error) is ReplyKind.Refused or ReplyKind.MissingRoute)
        {
            return (null, error.Message);
        }
    }

    /// <summary>What each kind of run says about its end.</summary>
    private sealed record Evidence(string Detail, CentresSummary? Sites, StudyResult? Study)
    {
        public bool IsPartial { get; init; }

        public ModelSummary? Summary => Analyses is [{ TestSummary: { } summary }] ? summary : Sites?.Summary;

        /// <summary>The loss on the test rows.</summary>
        public double? Loss { get; init; }

        public IReadOnlyList<AnalysisResult> Analyses => Study?.Analyses ?? [];

        /// <summary>The virtual time of a simulation.</summary>
        public TimeSpan Elapsed { get; init; }
    }
}
