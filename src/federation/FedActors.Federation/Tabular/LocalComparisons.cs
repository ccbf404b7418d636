namespace FedActors.Federation.Tabular;

/// <summary>Makes the sites' comparisons with their own models in <c>run</c> and <c>simulate</c>.</summary>
internal static class LocalComparisons
{
    public const string Progress = "training each site's own model for comparison; Ctrl-C skips this";

    // All sites of a process together may do the work of four nodes. With more than twelve, each would get too little.
    private const int SitesMax = 12, BoundsMax = 4;

    /// <summary>Why a process with this many sites does not compare them, or null.</summary>
    public static string? Obstacle(int sites) => sites > SitesMax ? $"one process does that for at most {SitesMax} sites" : null;

    public static string Omitted(string reason) => $"the sites' own models are not trained for comparison: {reason}";

    public static SiteComparison[] Run(
        IReadOnlyList<(string Site, DeferredComparison Compare)> sites, int threads, CancellationToken stop)
    {
        var results = new SiteComparison[sites.Count];
        new PoolRangeRunner(threads).Run(results.Length, at =>
            results[at] = new(sites[at].Site, Complete(sites[at].Compare, Math.Min(1, (double)BoundsMax / sites.Count), stop)));
        return results;
    }

    /// <summary>Adds the comparisons of a network to its summary. Cross-validation makes its own, on more rows.</summary>
    /// <param name="models">Null if the sites have no tables.</param>
    public static RunSummary AddTo(
        RunSummary summary, UnscoredRun run, LocalSiteModels? models, FederationOptions options, CancellationToken stop)
    {
        if (run is not { Task: { Centres: > 1 } task, Model: { } model, End.CommittedRounds: > 0 }
            || NetworkComparisons.Find(task.Inputs) is not { } networks
            || run.End.Reason == RunEndReason.Failed || options.Validation is not null || options.Run.IsEvaluation)
        {
            return summary;
        }

        IEnumerable<int> sites = Enumerable.Range(0, task.Centres);
        string? obstacle = Obstacle(task.Centres) ?? networks.Obstacle(task.Strategy)
            ?? (run.WithholdsSiteScores ? "this run withholds the scores of single sites"
                : sites.Any(networks.HasTestRows) ? null : "no site has test rows of its own (partition.test-share)");
        if (obstacle is not null)
        {
            return summary with { ComparisonNote = Omitted(obstacle) };
        }

        string Name(int site) => run.NameOf?.Invoke(site) ?? task.SiteNames?[site] ?? $"site {site}";
        if (models is null && networks.AwaitsRequest)
        {
            const string Advice = $"own networks are trained only on request. Add --set {NetworkComparisons.Setting}=true";
            SiteComparison Decline(int site) =>
                new(Name(site), TestComparison.None(networks.FindObstacle(site, task.Strategy) ?? Advice));
            return summary with { Comparisons = [.. sites.Select(Decline)] };
        }

        if (task.Processes is not null)
        {
            run.Log.Noted?.Invoke(Progress);
        }

        return summary with
        {
            Comparisons = Run(
                models?.Comparisons ??
                [.. sites.Select(site =>
                    (Name(site), networks.Of(site, task.Strategy, model, options.Seed, options.Run.Local.ClassWeights)))],
                summary.Threads, stop),
        };
    }

    private static AnalysisResult Complete(DeferredComparison compare, double share, CancellationToken stop)
    {
        try
        {
            stop.ThrowIfCancellationRequested();
            return compare(share, stop);
        }
        catch (OperationCanceledException)
        {
            return TestComparison.None("it was interrupted");
        }
    }
}
