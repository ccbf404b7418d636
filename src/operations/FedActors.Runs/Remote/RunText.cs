namespace FedActors.Runs.Remote;

/// <summary>Messages about a cluster's runs, shared by several operations.</summary>
internal static class RunText
{
    /// <summary>Says whether the seed node sees single updates, if the run has any.</summary>
    public static IEnumerable<string> DescribeVisibility(FederationOptions run)
    {
        if (run is not TrainingOptions { Run.IsEvaluation: false })
        {
            yield break;
        }

        yield return run.Run.Encryption is not null
            ? "Updates are masked, so the seed node sees only their sum."
            : DescribeUnmasked(run);
    }

    private static string DescribeUnmasked(FederationOptions run) => DefaultMasks.AppliesTo(run)
        ? "The run's settings exclude masks, so the seed node sees each site's update. A site takes part only with "
            + "unmasked-updates in its node.policy.permissions."
        : "The seed node can see each site's update. With --masks and at least three sites, it sees only their sum.";

    /// <summary>Says where the automatic settings of a run differ from the framework that its client was written for.</summary>
    public static IEnumerable<string> DescribeDepartures(FederationOptions run)
    {
        List<(string Effect, string Setting)> departures = [];
        if (run.Run.AutomaticCompression)
        {
            departures.Add(("quantises models on slow links or busy machines", "--set compression.automatic=false"));
        }

        if (run.Run.IsAutoPaced)
        {
            departures.Add(("closes a round without a site that suddenly falls behind", "--set run.deadline=1h"));
        }

        if (run.Model.IsAdapted && departures is not [])
        {
            string framework = run.Model.Kind == ModelKind.Flower ? "Flower" : "NVFlare";
            yield return $"Unlike {framework}, this run {string.Join(", and ", departures.Select(each => each.Effect))}. For "
                + $"the exact result of {framework}'s FedAvg, add {string.Join(' ', departures.Select(each => each.Setting))}.";
        }
    }

    /// <summary>Names the sites that a run cannot do without, or returns null if it has none or has not begun.</summary>
    public static string? DescribeCore(RunStatus run) => run.Indispensable is [_, ..] sites
        ? $"run {run.RunId} cannot do without {string.Join(", ", sites.Order(StringComparer.Ordinal))}, "
            + "and waits if one of them is absent"
        : null;

    /// <summary>Returns why a run is waiting or how it ended, since when, and what to do.</summary>
    public static string Explain(RunLife run, string detail, string? next)
    {
        string text = detail;
        if (IsWaitingOrPaused(run) && run.Since is { } since)
        {
            text += $" (since {since.ToLocalTime():yyyy-MM-dd HH:mm:ss})";
        }

        if (run.WaitEnds is { } ends)
        {
            text += $". The wait runs out at {ends.ToLocalTime():yyyy-MM-dd HH:mm:ss} (run.wait-max)";
        }

        return next is null ? text : $"{text}. What to do: {next}";
    }

    /// <summary>
    /// Returns a warning if a command without <c>--run</c> would apply to an ended or waiting run while other runs are still
    /// active; otherwise null.
    /// </summary>
    public static string? OthersUnderWay(SeedStatus status)
    {
        if (status.Run is not { } current)
        {
            return null;
        }

        string applies = $"--run was not given, so this command applies to run {current.RunId}";
        string[] active = [.. status.Concurrent.Where(run => run.Phase != RunPhase.Ended).Select(run => run.RunId)];
        if (current.Phase == RunPhase.Ended && active is not [])
        {
            return $"{applies}, which has ended. Still active: {string.Join(", ", active)}; select one with --run.";
        }

        if (IsWaitingOrPaused(current) && status.Concurrent.FirstOrDefault(run => !run.IsConcurrent) is { } passing)
        {
            return $"{applies}, which is {RunFilter.WordFor(current.Lifecycle)}, and not to run {passing.RunId}.";
        }

        return null;
    }

    private static bool IsWaitingOrPaused(RunLife run) => run.Lifecycle is LifecycleKind.Waiting or LifecycleKind.Paused;
}
