using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.SiteModels;

namespace FedActors.Runs.Tabular;

/// <summary>Performs the steps of an analysis or tree run when its life cycle asks for them: agree on columns, compute.</summary>
internal abstract class LocalStudyRun(MessageSink messages) : LocalRunHandle
{
    private LocalStudyResult? _result;

    /// <summary>Null until the run has ended, and unless it has a model.</summary>
    public LocalSiteModels? SiteModels { get; private set; }

    /// <summary>Receives the model file and all sites' rows, while their tables are still open.</summary>
    public Action<byte[], IReadOnlyList<OwnRows>>? Inspect { get; init; }

    protected MessageSink Messages => messages;

    protected abstract StudyHost Host { get; }

    public static void RefuseContributions(bool areMeasured)
    {
        if (areMeasured)
        {
            throw new UsageException("--contributions measures model updates, but an analysis or tree run has none. Use "
                + "validation.folds to compare the sites.");
        }
    }

    public override LocalStudyResult Wait(Action<RoundRow>? onRound = null, CancellationToken cancellation = default)
    {
        using CancellationTokenSource stop = LinkToStop(cancellation);
        return _result ??= Execute((_, happened) => ReportRound(happened, onRound), stop.Token);
    }

    public override ModelPlace SaveModel(string file, CancellationToken cancellation = default)
    {
        StoredStudy study = _result?.Study ?? throw RefuseMissingModel();
        return StudyFiles.WriteModel(file, study);
    }

    public override byte[] ReadModel(CancellationToken cancellation = default) =>
        WriteModel(_result?.Study ?? throw RefuseMissingModel());

    protected abstract StudyFile LoadTables();

    protected virtual StudyRehearsal Agree(StudyFile file, CancellationToken stop) => file.Agree();

    /// <param name="source">Asks the study's queries.</param>
    /// <param name="observe">Receives the events of the rounds.</param>
    protected abstract QueryOutcome Compute(
        StudyOptions options, StudyRehearsal study, IQuerySource source, Action<Instant, RunEvent> observe,
        CancellationToken stop);

    /// <summary>Adds to the facts of a result what only this place knows.</summary>
    protected virtual StudyFacts CompleteFacts(StudyFacts facts, StudyResult result) => facts;

    private static byte[] WriteModel(StoredStudy study) =>
        StudyModels.Find(study.Result)?.ToBytes() ?? FittedModelFile.Write(StudyFiles.RequireOneModel(study));

    /// <summary>Whether a site has gone for good by the end of the run, so that it trains no model of its own.</summary>
    protected virtual bool IsDead(string site) => false;

    private LocalStudyResult Execute(Action<Instant, RunEvent> observe, CancellationToken stop)
    {
        using StudyFile file = LoadTables();
        StudyOptions options = file.Options;
        var lifecycle = new LocalLifecycle(options.Name, options.Kind, new RunPlan(RunPlan.OfAnalysis));
        StudyRehearsal? study = null;
        WatchedSource? source = null;
        QueryOutcome? outcome = null;
        lifecycle.Perform(step =>
        {
            switch (step)
            {
                case RunStep.FixCohort:
                    study = Agree(file, stop);
                    NameSite = site => study.Names[site.Value];
                    List<string> listed = [.. options.Rehearsed.Select(site => site.Name)];
                    RankSite = site => listed.IndexOf(NameSite(site));
                    source = new WatchedSource(study.Source);
                    return null;
                case RunStep.Compute:
                    outcome = Compute(options, study!, source!, observe, stop);
                    return outcome.End;
                default:
                    return null;
            }
        });

        var result = new LocalStudyResult(options, outcome!.End, lifecycle.Outcome);
        if (outcome.End.Reason == RunEndReason.Failed)
        {
            string? located = source!.Failure is { } failure ? file.Locate(failure) : null;
            result = result with { Failure = located ?? outcome.End.Detail };
        }

        if (outcome.Result is not { } bytes)
        {
            return result;
        }

        StudyResult estimates = JsonSerializer.Deserialize(bytes, ResultJson.Default.StudyResult)!;

        // A resumed run's stored result may lack the markers for missing values, which its model file needs.
        IReadOnlyList<string>? markers = estimates.Study.MissingWords ?? study!.Study.MissingWords;
        estimates = estimates with { Study = estimates.Study with { MissingWords = markers } };
        var stored = new StoredStudy(estimates, CompleteFacts(CollectFacts(file, outcome.End, bytes), estimates));
        StudyPlan plan = options.Plan;
        bool hasModel = StudyModels.Find(estimates) is not null || FittedModelFile.Models(plan, estimates, run: null) is [_];
        if (hasModel && file.ListRows(estimates.Study) is [_, ..] rows)
        {
            byte[] model = WriteModel(stored);
            SiteModels = LocalSiteModels.Combine(options, model, rows);
            Inspect?.Invoke(model, rows);
        }

        // The output of a private run has no figures outside its guarantee, and an analysis has no test rows.
        bool compares = plan.ComparesOnTestRows() && plan.Privacy is null && options.Data.TestShare > 0;
        return result with
        {
            Study = stored,
            Comparisons =
            [
                .. study!.Kept,
                .. compares ? Compare(study, options.ThreadCount, stop) : [],
            ],
        };
    }

    private StudyFacts CollectFacts(StudyFile file, RunEnd end, byte[] result) => new(file.Options.Name, Host)
    {
        Purpose = file.Options.Description is { Length: > 0 } purpose ? purpose : null,
        Plan = file.Options.Plan,
        Data = file.Options.Data.Request,
        Permissions = file.Needs.Permissions,
        Rounds = end.CommittedRounds,
        ResultDigest = $"{Sha256Digest.Of(result)}",
    };

    private SiteComparison[] Compare(StudyRehearsal study, int threads, CancellationToken stop)
    {
        if (!ComparesSites || study.SiteCount == 1 || SiteModels is null)
        {
            return [];
        }

        if (LocalComparisons.Obstacle(study.SiteCount) is { } obstacle)
        {
            messages.ReportProgress(LocalComparisons.Omitted(obstacle));
            return [];
        }

        messages.ReportProgress(LocalComparisons.Progress);
        IEnumerable<(string Site, DeferredComparison Compare)> sites =
            study.Deferred is [] ? SiteModels.Comparisons : study.Deferred;
        return LocalComparisons.Run([.. sites.Where(each => !IsDead(each.Site))], threads, stop);
    }
}

internal sealed record LocalStudyResult(StudyOptions Options, RunEnd End, RunOutcome Outcome)
    : RunResult(Options.Name, Outcome, End.CommittedRounds)
{
    /// <summary>The estimates or trees, and how they were computed; null if the run has no result.</summary>
    public StoredStudy? Study { get; init; }

    /// <summary>How each site's own model compares with the federation's.</summary>
    public IReadOnlyList<SiteComparison> Comparisons { get; init; } = [];

    /// <summary>Why the run has failed, with the line of the run file if one is at fault; null if it has not failed.</summary>
    public string? Failure { get; init; }
}
