namespace FedActors.Node.Lanes;

/// <summary>A site's participation in the compute step of a run of analyses. This step needs no training slot.</summary>
internal static class StudyStep
{
    /// <summary>Answers queries until the run is over for this node.</summary>
    /// <returns>The exit code if a stop was requested; otherwise null.</returns>
    public static HostExit? Run(NodeContext node, RunBrief brief, SiteRun part, bool hasServed)
    {
        NodeOptions options = part.Options;
        DataSetRules rules = options.Rules;
        var cohort = new CohortGuard(part, brief.Sites!, brief.Core, node.Site.Ledgers.Studies(options), node.Log)
        {
            Region = brief.Region, Record = text => node.Exit.Record(node.Exit.Release(part, "message", text)),
        };
        QuerySite approved = cohort.Approve();
        part.HasCore = approved.Core is not null;
        var guard = new StudyGuard(part, cohort, node.Site.Ledgers, node.Log);
        var release = new SumRelease(SumRelease.AnswerKind, "the answer to a query", approved.IsMasked);
        bool trainsTrees = part.Description!.Study!.TrainsModel;
        bool compares = part.Description.Study.ComparesOnTestRows();
        DeferredComparison? comparison = null;
        void Defer(DeferredComparison compare)
        {
            // The notice is stored before the run can end, so that up knows what to wait for.
            if (Interlocked.Exchange(ref comparison, compare) is null)
            {
                node.Site.Keep(part.Run, TestComparison.Pending, node.Log);
            }
        }

        var site = new StudySite(brief.Region?.Name ?? node.Kit.Identity.Name)
        {
            CellMin = rules.CellMin, IsMasked = approved.IsMasked, Permissions = StudyPolicy.PermissionsOf(rules),
            Keep = result => node.Site.Keep(part.Run, result, node.Log), Defer = compares ? Defer : null,
            Threads = new PoolRangeRunner(options.Federation.ThreadCount),
            AllowsTrees = StudyPolicy.AllowsTrees(rules), Admit = guard.Admit, Screen = guard.Screen,
            CountsOverAllSites = guard.CountsOverAllSites,
            Explain = error => QuietAnswerer.Withhold(error, node.Log),
            Answered = (layout, answer) =>
            {
                release.IsHistogram = trainsTrees && layout.HasHistograms;
                release.Values = release.IsHistogram ? null : AnswerText.Of(layout, answer);
            },
        };
        var answerer = new StudyAnswerer(part.Description.Study, options.Federation.Methods, part.Data!.Study!.Table, site);
        var run = new HostedRun(brief.Run)
        {
            Sum = release, HasServed = hasServed, Queries = (approved, new QuietAnswerer(answerer, node.Log)),
            HasManyRounds = trainsTrees, IsExactStudy = true,
        };
        NodeOptions own = options with { Rules = rules with { Policy = StudyPolicy.ForQueries(rules.Policy) } };
        foreach (string note in part.Data.StudyNotes)
        {
            node.Log.Event(LogLevel.Information, "data", note);
        }

        node.Log.Event(LogLevel.Information, "computing",
            $"run {part.Run}: {Figures.Count(part.Data.Study.Table.Rows, "local row")}; results are summed "
            + $"{(site.IsMasked ? "with" : "without")} secure aggregation across "
            + $"{SafeText.Line(string.Join(", ", brief.Sites!))}", ("run", part.Run));
        using IDisposable batching = node.Site.Ledgers.Memory(options).SaveInBatches(brief.Run);
        HostExit? exit = NodeHost.RunOnce(node with { Options = own }, task: null, new SingleRunGate(part), run).Exit;
        if (comparison is not null)
        {
            node.Comparisons.Add(part.Run, comparison);
        }

        return exit;
    }
}
