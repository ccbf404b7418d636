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
                node.Site.Keep(part.Run, TestComparison.Pending, node.Log);
            }
        }

        part.Changes = VerifyChanges(node, brief, part);
        var site = new StudySite(brief.Region?.Name ?? node.Kit.Identity.Name)
        {
            Keep = result => node.Site.Keep(part.Run, result, node.Log), Defer = compares ? Defer : null,
            Threads = new PoolRangeRunner(options.Federation.ThreadCount),
            Answered = (layout, answer) =>
            {
                release.Describe(part, layout);
                release.IsHistogram = trainsTrees && layout.HasHistograms;
                release.Values = release.IsHistogram ? null : AnswerText.Of(layout, answer);
            },
        };
        (QuerySite? approved, IQueryAnswerer answerer) =
            StudyRelease.Join(part, brief, site, node.Log, text => node.Exit.Record(node.Exit.Release(part, "message", text)));
        var run = new HostedRun(brief.Run)
        {
            Sum = release, HasServed = hasServed, Queries = (approved!, answerer),
            HasManyRounds = trainsTrees, IsExactStudy = true,
        };
        NodeOptions own = options with { Rules = rules with { Policy = StudyPolicy.ForQueries(rules.Policy) } };
        foreach (string note in part.Data!.StudyNotes)
        {
            node.Log.Event(LogLevel.Information, "data", note);
        }

        part.LogWarnings(node.Log);
        node.Log.Event(LogLevel.Information, "computing",
            $"run {part.Run}: {Figures.Count(part.Data.Study!.Table.Rows, "local row")}; results are summed "
            + $"{(isMasked ? "with" : "without")} secure aggregation across "
            + $"{SafeText.Line(string.Join(", ", brief.Sites!))}", ("run", part.Run));
        using IDisposable batching = node.Site.Ledgers.Memory(options).SaveInBatches(brief.Run);
        HostExit? exit = NodeHost.RunOnce(node with { Options = own }, task: null, new SingleRunGate(part), run).Exit;
        if (comparison is not null)
        {
            node.Comparisons.Add(part.Run, comparison);
        }

        return exit;
    }

    private static ChangeDecisions VerifyChanges(NodeContext node, RunBrief brief, SiteRun part)
    {
        if (node.KnownSites.LacksRevocation(brief.Evidence ?? []))
        {
            node.Renewal.Refresh(node.Stop.Token);
        }

        SiteStatement own = OwnStatement.Compose(node.Site.Approvals, part.Rules.PermitsOwnSums ? [part.DataSet] : null);
        return node.KnownSites.Verify(brief, (node.Kit.Identity.Name, own), part.DataSet);
    }
}
