using FedActors.Learning.Trainers;

namespace FedActors.Sites.Steps;

/// <summary>A site's step in cross-validation: training without one fold, or scoring the held-out rows.</summary>
internal sealed class FoldStep(RunGuard run) : BriefStep(run)
{
    protected override bool Handles(RunBrief brief) => brief.Stage is RunStage.TrainFold or RunStage.ScoreFolds;

    protected override async Task<StepOutcome> RunAsync(RunBrief brief)
    {
        bool isLeftOut = brief.Sites is not null && !IsListed(brief);
        if (IsPrivate || isLeftOut || Part.Description is not { Validation: { } validation } description
            || BriefedRun.FoldOf(brief) is not var (fold, tag))
        {
            return new StepOutcome.AwaitNext();
        }

        using IStepWatch watch = Run.Host.WatchSteps();
        NodeOptions own = LocalSchema.ForTraining(brief, Part, Log);
        SitePolicy? policy = own.Rules.Policy is { } stated ? stated with { Runs = [brief.Run] } : null;
        own = own with { ExitWhenRunEnds = false, Rules = own.Rules with { Policy = policy } };
        NodeTask task = await Node.Tasks.CreateAsync(own);
        int heldOutMin = description.Protection.IsMasked ? 1 : own.Rules.CellMin;
        TrainedFolds folds = TableFolds.Find(task.Inputs)!.FoldsOf(0, validation, heldOutMin);
        bool hasSameRows = HasSameRows(own, $"{Part.Run} {tag}", Part);
        var plan = new SessionPlan(brief.Run, own, new SessionWork.Training(task))
        {
            IsAuxiliary = true, Over = watch.Superseded,
        };
        await (fold is { } heldOut ? TrainAsync(brief, plan, folds, heldOut) : ScoreAsync(brief, plan, folds, hasSameRows));
        return new StepOutcome.AskNow();
    }

    private async Task TrainAsync(RunBrief brief, SessionPlan plan, TrainedFolds folds, int heldOut)
    {
        Log.Event(LogLevel.Information, "validation", $"run {Part.Run}: training without fold {heldOut + 1}", ("run", Part.Run));
        NodeTask task = plan.Task! with
        {
            Trainer = TableFolds.Find(plan.Task.Inputs)!.Without(heldOut, folds).TrainerOf(new ClientId(0)),
            ExamplesPerClass = null, DataLines = [],
        };
        await RunSessionAsync(plan with { Work = new SessionWork.Training(task) });
        Node.Site.Ledgers.Strategies(plan.Options).Retire(brief.Run);
    }

    private async Task ScoreAsync(RunBrief brief, SessionPlan plan, TrainedFolds folds, bool hasSameRows)
    {
        (SiteRun part, DataSetRules rules, RunDescription description) = (Part, plan.Options.Rules, Part.Description!);
        bool isMasked = brief.IsMasked || description.Protection.IsMasked;
        if (!hasSameRows)
        {
            Log.Event(LogLevel.Warning, "validation",
                $"run {part.Run}: this site's rows changed while the cross-validation models were being trained, so the rows "
                + "are excluded from all scores", ("run", part.Run));
        }

        // If the run uses secure aggregation, no per-site statistics may be disclosed.
        SitePermissions withheld = description.Protection.IsMasked ? SitePermissions.FiguresBySite : 0;
        var site = new SiteData(0, new Dictionary<string, double[]>())
        {
            CellMin = rules.CellMin, IsMasked = isMasked,
            Permissions = hasSameRows ? StudyPolicy.PermissionsOf(rules) & ~withheld : SitePermissions.None,
            Keep = hasSameRows ? result => Node.Site.Keep(part.Run, result, Log) : null,
        };
        var release = new SumRelease(SumRelease.AnswerKind, "the answer to a query", isMasked);
        var answerer = new TrainedScoringAnswerer(folds, Node.Kit.Identity.Name, site, models => IsApproved(models, description))
        {
            Answered = (layout, answer) =>
            {
                release.Describe(part, layout);
                release.Values = AnswerText.Of(layout, answer);
            },
        };
        var approved = new QuerySite(isMasked, Sha256Digest.Of(Encoding.UTF8.GetBytes(brief.Run)));
        NodeOptions own = plan.Options with { Rules = rules with { Policy = StudyPolicy.ForQueries(rules.Policy) } };
        var queries = new SessionWork.Queries(new QuietAnswerer(answerer, Log), approved);
        await RunSessionAsync(plan with { Options = own, Work = queries }, release);
    }

    private static bool IsApproved(FoldModels models, RunDescription description) =>
        models.Folds.Count == description.Validation!.Count && models.Alone.Local.Epochs <= description.Method.Epochs
        && models.Folds.All(model => model is null || model.Rounds <= description.Method.Rounds);

    /// <summary>
    /// Whether the site's rows are unchanged since the folds were trained. Changed rows produce different folds, so a fold's
    /// model may have been trained on rows that are now held out.
    /// </summary>
    private static bool HasSameRows(NodeOptions options, string validation, SiteRun part)
    {
        string directory = Directory.CreateDirectory(Path.Combine(options.State, "folds")).FullName;
        string file = Path.Combine(directory, $"{Sha256Digest.Of(Encoding.UTF8.GetBytes(validation))}");
        byte[] rows = SHA256.HashData(MemoryMarshal.AsBytes(part.Data!.Rows!.Contents.AsSpan()));
        if (!File.Exists(file))
        {
            DurableFile.Replace(file, stream => stream.Write(rows));
        }

        return File.ReadAllBytes(file).SequenceEqual(rows);
    }
}
