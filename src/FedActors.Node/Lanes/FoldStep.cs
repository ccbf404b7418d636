using FedActors.Learning.Trainers;

namespace FedActors.Node.Lanes;

/// <summary>A site's step in cross-validation: training without one fold, or scoring the held-out rows.</summary>
internal static class FoldStep
{
    /// <summary>Takes part until the seed node moves on to another step.</summary>
    /// <param name="over">A task that completes when the seed node proceeds to another step.</param>
    /// <returns>The exit code if a stop was requested; otherwise null.</returns>
    public static HostExit? Run(NodeContext node, RunBrief brief, SiteRun part, Task over)
    {
        RunDescription description = part.Description!;
        NodeOptions own = LocalSchema.ForTraining(brief, part, node.Log);
        SitePolicy? policy = own.Rules.Policy is { } stated ? stated with { Runs = [brief.Run] } : null;
        own = own with { ExitWhenRunEnds = false, Rules = own.Rules with { Policy = policy } };
        NodeTask task = node.TaskFor(own);
        (int? fold, string tag) = BriefedRun.FoldOf(brief)!.Value;
        TrainedFolds folds =
            task.Table!.FoldsOf(0, description.Validation!, heldOutMin: description.Protection.IsMasked ? 1 : own.Rules.CellMin);
        bool hasSameRows = HasSameRows(own, $"{part.Run} {tag}", part);
        if (fold is not { } heldOut)
        {
            return Score(node with { Options = own }, brief, part, folds, hasSameRows, over);
        }

        node.Log.Event(
            LogLevel.Information, "validation", $"run {part.Run}: training without fold {heldOut + 1}", ("run", part.Run));
        task = task with
        {
            Trainer = task.Table.Without(heldOut, folds).TrainerOf(new ClientId(0)), ExamplesPerClass = null, DataLines = [],
        };
        var run = new HostedRun(brief.Run) { Over = over, IsOfFolds = true };
        HostExit? exit = NodeHost.RunOnce(node with { Options = own }, task, new SingleRunGate(part), run).Exit;
        node.Site.Ledgers.Strategies(own).Retire(brief.Run);
        return exit;
    }

    private static HostExit? Score(
        NodeContext node, RunBrief brief, SiteRun part, TrainedFolds folds, bool hasSameRows, Task over)
    {
        (DataSetRules rules, RunDescription description) = (node.Options.Rules, part.Description!);
        bool isMasked = brief.IsMasked || description.Protection.IsMasked;
        if (!hasSameRows)
        {
            node.Log.Event(LogLevel.Warning, "validation",
                $"run {part.Run}: this site's rows changed while the cross-validation models were being trained, so the rows "
                + "are excluded from all scores",
                    ("run", part.Run));
        }

        // If the run uses secure aggregation, no per-site statistics may be disclosed.
        var site = new SiteData(0, new Dictionary<string, double[]>())
        {
            CellMin = rules.CellMin, IsMasked = isMasked,
            Permissions = !hasSameRows ? SitePermissions.None
                : StudyPolicy.PermissionsOf(rules) & ~(description.Protection.IsMasked ? SitePermissions.FiguresBySite : 0),
            Keep = hasSameRows ? result => node.Site.Keep(part.Run, result, node.Log) : null,
        };
        var release = new SumRelease(SumRelease.AnswerKind, "the answer to a query", isMasked);
        var answerer = new TrainedScoringAnswerer(folds, node.Kit.Identity.Name, site, models => IsApproved(models, description))
        {
            Answered = (layout, answer) =>
            {
                release.Describe(part, layout);
                release.Values = AnswerText.Of(layout, answer);
            },
        };
        var approved = new QuerySite(isMasked, Sha256Digest.Of(Encoding.UTF8.GetBytes(brief.Run)));
        var run = new HostedRun(brief.Run)
        {
            Sum = release, Over = over, IsOfFolds = true, Queries = (approved, new QuietAnswerer(answerer, node.Log)),
        };
        NodeOptions own = node.Options with { Rules = rules with { Policy = StudyPolicy.ForQueries(rules.Policy) } };
        return NodeHost.RunOnce(node with { Options = own }, task: null, new SingleRunGate(part), run).Exit;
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
