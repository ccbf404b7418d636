namespace FedActors.Runs.Tabular;

/// <summary>
/// Scores a model that was trained in rounds as a cluster does. It passes each site's evaluation through the site's code, and
/// what is left through the seed node's decisions.
/// </summary>
/// <param name="parts">The sites, by number.</param>
/// <param name="checks">Null if the sites have not described their tables.</param>
internal sealed class ScoreRehearsal(FederationOptions run, SiteRun[] parts, SiteChecks? checks)
{
    private bool IsMasked => run.Run.Encryption is not null;

    /// <summary>Returns the task with the sites' rules, unless there is no score that a site could withhold.</summary>
    public FederatedTask Apply(FederatedTask task)
    {
        if (task.Evaluator is null || parts.All(part => part is { IsOpen: true, Rules.CellMin: 1 }))
        {
            return task;
        }

        return task with
        {
            Evaluator = ChooseEvaluator(task),
            GroupSize = checks is null ? task.GroupSize : checks.GroupSize ?? 1,
            Disclose = (found, sites, round) => Disclose(task, found, sites, round),
        };
    }

    private DisclosedResult Disclose(FederatedTask task, IReadOnlyList<CentreReport?> found, CentresSummary sites, int round)
    {
        Released released = Release(task, found, round);
        var scores = new DisclosedScores(released.Reports, released.Sum, round, task.ClassNames);
        sites = scores.AddTo(sites).With(released.Named) with { ExportedRound = round };
        return new DisclosedResult(sites, scores.Summarise(run, sites), released.Reversed);
    }

    /// <summary>The learning curve covers the sites that would be scored if only their numbers of test rows mattered.</summary>
    private IEvaluator? ChooseEvaluator(FederatedTask task)
    {
        IEvaluator?[] tests = [.. parts.Select((_, site) => task.EvaluatorOf(new ClientId(site)))];

        // Only an evaluation counts the examples that a user's code has loaded.
        long CountRows(IEvaluator test, int site) =>
            TableFolds.Find(task.Inputs)?.Examples.LocalTest[site].Count
            ?? test.Evaluate(task.InitialModel.Memory).Examples;
        CentreReport?[] perfect = [.. tests.Select((test, site) => test is null ? null : ReportNoErrors(CountRows(test, site)))];
        Released released = Release(task, perfect, round: 0);
        IEvaluator[] scored = [.. released.Reports.Keys.Union(released.Summed).Order().Select(site => tests[site.Value]!)];
        if (scored.Length == perfect.Count(report => report is not null))
        {
            return task.Evaluator;
        }

        return scored is [] ? null : new PooledEvaluator(scored);
    }

    private static CentreReport? ReportNoErrors(long rows)
    {
        var counts = ScoreCounts.ForValues();
        for (long row = 0; row < rows; row++)
        {
            counts.Add([0f], [0f]);
        }

        return rows == 0 ? null : new CentreReport(0, Accuracy: 1, Loss: 0) { Rows = rows, Scores = PackedScores.Of(counts) };
    }

    /// <param name="found">Each site's evaluation; null if it has no test rows.</param>
    private Released Release(FederatedTask task, IReadOnlyList<CentreReport?> found, int round)
    {
        Dictionary<ClientId, CentreReport> reports = [];
        Dictionary<ClientId, SiteScores> offers = [];
        foreach ((int number, CentreReport? own) in found.Index().Where(site => site.Item is not null))
        {
            (ClientId site, SiteRun part) = (new(number), parts[number]);
            MetricsPolicy metrics = part.Rules.Metrics.For(task.ExpectedExamplesOf(site));
            var noise = new SeededSecrets(run.Seed, 0, number);
            if (!IsMasked && ScoreRelease.Report(own!, metrics, noise) is { IsEmpty: false } told)
            {
                reports[site] = told;
            }

            if (ScoreRelease.KeepSummable(part, ScoreRelease.Offer(own!, metrics)) is { } offer)
            {
                offers[site] = offer;
            }
        }

        var evaluated = offers.ToDictionary(site => site.Key, site => ScoreRelease.Announce(parts[site.Key.Value], site.Value));
        var released = new Released(reports, PooledMetrics.Of(round, List(reports)))
        {
            Reversed =
                [.. evaluated.Where(site => site.Value.IsReversed).Select(site => parts[site.Key.Value].Options.SiteName!)],
        };
        var sum = ScoreSum.Plan(run.Run, evaluated, List(reports), round);
        return sum.Problem is null ? AddSum(released, sum, offers, task.ClassNames, round) : released;
    }

    private Released AddSum(
        Released released, ScoreSum sum, Dictionary<ClientId, SiteScores> offers, IReadOnlyList<string>? classes, int round)
    {
        foreach ((ClientId site, CentreReport report) in sum.WithholdClassCounts(List(released.Reports)))
        {
            released.Reports[site] = report;
        }

        if (IsMasked)
        {
            var named = sum.Cohort.Keys.Select(site => (site, new CentreReport(round) { Metrics = offers[site].Metrics }));
            released = released with { Named = PooledMetrics.Of(round, named) };
        }

        AddingTrainer Contribute(ClientId site) => ScoreRelease.Contribute(parts[site.Value], offers[site], sum.HasPowers);
        if (!sum.Shape.HasScores
            || ScoreDigits.Read(AddingTrainer.AddUp([.. sum.Cohort.Keys.Select(Contribute)])) is not { } total)
        {
            return released;
        }

        var published = PublishedScores.Of(total, sum.CellMin, classes);
        return released with { Sum = published, Summed = published.Metrics is null ? [] : [.. sum.Cohort.Keys] };
    }

    private static (ClientId, CentreReport)[] List(Dictionary<ClientId, CentreReport> reports) =>
        [.. reports.Select(site => (site.Key, site.Value))];

    /// <summary>What a seed node would have in its store after the run.</summary>
    private sealed record Released(Dictionary<ClientId, CentreReport> Reports, PooledMetrics? Named)
    {
        public PublishedScores? Sum { get; init; }

        /// <summary>The sites behind the figures of <see cref="Sum"/>.</summary>
        public IReadOnlyList<ClientId> Summed { get; init; } = [];

        public IReadOnlyList<string> Reversed { get; init; } = [];
    }
}
