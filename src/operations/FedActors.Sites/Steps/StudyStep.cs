namespace FedActors.Sites.Steps;

/// <summary>A site's participation in the compute step of a run of analyses. This step needs no training slot.</summary>
internal sealed class StudyStep(RunGuard run) : BriefStep(run)
{
    protected override bool Handles(RunBrief brief) =>
        brief.Stage == RunStage.Compute && Part.Data?.Study is not null && IsListed(brief);

    protected override async Task<StepOutcome> RunAsync(RunBrief brief)
    {
        SiteRun part = Part;
        NodeOptions options = part.Options;
        DataSetRules rules = options.Rules;
        bool isMasked = part.Description!.Protection.IsMasked;
        var release = new SumRelease(SumRelease.AnswerKind, "the answer to a query", isMasked);
        bool trainsTrees = part.Description.Study!.TrainsModel;
        bool compares = part.Description.Study.ComparesOnTestRows();
        DeferredComparison? comparison = null;
        void Defer(DeferredComparison compare)
        {
            // The notice is stored before the run can end, so that up knows what to wait for.
            if (Interlocked.Exchange(ref comparison, compare) is null)
            {
                Node.Site.Keep(part.Run, TestComparison.Pending, Log);
            }
        }

        part.Changes = await VerifyChangesAsync(brief, part);
        var site = new StudySite(brief.Region?.Name ?? Node.Kit.Identity.Name)
        {
            Keep = result => Node.Site.Keep(part.Run, result, Log), Defer = compares ? Defer : null,
            Threads = new PoolRangeRunner(options.Federation.ThreadCount),
            Answered = (layout, answer) =>
            {
                release.Describe(part, layout);
                release.IsHistogram = trainsTrees && layout.HasHistograms;
                release.Values = release.IsHistogram ? null : AnswerText.Of(layout, answer);
            },
        };
        (QuerySite? approved, IQueryAnswerer answerer) =
            StudyRelease.Join(part, brief, site, Log, text => Run.Exit.Record(Run.Exit.Release(part, "message", text)));
        var queries = new SessionWork.Queries(answerer, approved!)
        {
            Examples = part.Data!.Study!.Table.Rows, AreExact = true, AreMany = trainsTrees,
        };
        NodeOptions own = options with { Rules = rules with { Policy = StudyPolicy.ForQueries(rules.Policy) } };
        foreach (string note in part.Data.StudyNotes)
        {
            Log.Event(LogLevel.Information, "data", note);
        }

        part.LogWarnings(Log);
        OwnValues.Warn(part, Log, name => StudyNeeds.For(part.StudyLevels, name));
        Log.Event(LogLevel.Information, "computing",
            $"run {part.Run}: {Figures.Count(part.Data.Study.Table.Rows, "local row")}; results are summed "
            + $"{(isMasked ? "with" : "without")} secure aggregation across "
            + $"{SafeText.Line(string.Join(", ", brief.Sites!))}", ("run", part.Run));
        using IDisposable batching = Node.Site.Ledgers.Memory(options).SaveInBatches(brief.Run);
        await RunSessionAsync(new SessionPlan(brief.Run, own, queries) { HasServed = History.HasServed }, release);
        if (comparison is not null)
        {
            Node.Comparisons.Add(part.Run, comparison);
        }

        return EndRounds();
    }

    private async Task<ChangeDecisions> VerifyChangesAsync(RunBrief brief, SiteRun part)
    {
        if (Node.KnownSites.LacksRevocation(brief.Evidence ?? []))
        {
            await Node.RefreshKit(Stopping);
        }

        SiteStatement own = OwnStatement.Compose(Node.Site.Approvals, part.Rules.PermitsOwnSums ? [part.DataSet] : null);
        return Node.KnownSites.Verify(brief, (Node.Kit.Identity.Name, own), part.DataSet);
    }
}
