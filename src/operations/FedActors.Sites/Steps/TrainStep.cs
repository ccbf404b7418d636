namespace FedActors.Sites.Steps;

/// <summary>Reads the site's data by the run's schema, and trains in the run's rounds.</summary>
internal sealed class TrainStep(RunGuard run) : BriefStep(run)
{
    protected override bool Handles(RunBrief brief) => brief.Stage == RunStage.Train;

    protected override async Task<StepOutcome> RunAsync(RunBrief brief)
    {
        if (IsPrivate)
        {
            return new StepOutcome.AwaitNext();
        }

        if (await OfferWordsAsync(brief) is { } growing)
        {
            return growing;
        }

        LogScaling(brief);
        Part.LogWarnings(Log);
        OwnValues.Warn(Part, Log, name => NameIndex.Find(brief.Schema?.Columns ?? [], column => column.Name, name)?.Categories);
        SiteScores? scores = await TrainAsync(brief);
        History.Evaluated = (Part, ScoreRelease.KeepSummable(Part, scores));
        return EndRounds();
    }

    private async Task<SiteScores?> TrainAsync(RunBrief brief)
    {
        // Generated data, partitioned data and the data of a host program's trainer are the same in every run.
        bool dependsOnRun = RunData.DependsOnRun(Node.Options, Node.Site.HasTrainer)
            || Node.Options.Federation.Model.IsOfSiteCode || Part.Code is not null;
        NodeOptions own = dependsOnRun ? LocalSchema.ForTraining(brief, Part, Log) : Node.Options;
        var terms = new SessionTerms(new SingleRunGate(Part)) { ReportsEvaluation = true };
        if (Part.Code is not null)
        {
            using var brought = new CodeTraining(Run);
            return await brought.RunAsync(brief.Run, own, terms);
        }

        var work = new SessionWork.Training(await Node.Tasks.CreateAsync(own));
        return await StepSessions.RunAsync(Run, new SessionPlan(brief.Run, own, work) { HasServed = History.HasServed }, terms);
    }

    /// <summary>Offers the words that the run's schema lacks. Returns null if the site must make do with this schema.</summary>
    private async Task<StepOutcome?> OfferWordsAsync(RunBrief brief)
    {
        if (brief is not { TakesWords: true, Schema: { } schema })
        {
            return null;
        }

        WordOffer found = NewWords.Find(schema, Part);
        if (!found.IsEmpty)
        {
            LocalSchema.RequireUsable(brief, Part);
            string fix = Part.Rules.Metrics.Allows(SiteMetrics.Columns) ? ""
                : ". To let the model grow, add \"columns\" to node.policy.metrics";
            Run.Exit.Warn("columns", $"run {Part.Run} lacks {SchemaMerge.Names(found.NewWords.Select(word => $"{word}"))}{fix}");
        }

        // An empty offer withdraws an earlier one.
        bool isEmpty = NewWords.Limit(found, Part).IsEmpty;
        if (isEmpty && brief.WordRefusal is null)
        {
            return null;
        }

        StepOutcome.Answered answer = await AnswerAsync(Run.Exit.OfferAsync(Part, found, brief.Version, Stopping));
        if (answer.Next is not BriefAnnouncement { Brief: { Stage: RunStage.Train } next } || next.Version != brief.Version)
        {
            return answer;
        }

        if (next.WordRefusal is { } refusal)
        {
            Part.WordRefusal = refusal;
            Run.Exit.Warn("columns", refusal);
            return null;
        }

        return isEmpty ? answer : new StepOutcome.AwaitNext();
    }

    private void LogScaling(RunBrief brief)
    {
        if (!History.HasSummed)
        {
            return;
        }

        History.HasSummed = false;
        Log.Event(LogLevel.Information, "columns", brief.IsUnscaled
            ? "the column statistics could not be combined: numeric columns are scaled using only this node's rows"
            : "the column statistics of all sites have been combined; the run is starting");
    }
}
