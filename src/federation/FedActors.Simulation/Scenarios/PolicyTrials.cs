namespace FedActors.Simulation.Scenarios;

/// <summary>
/// Simulates one scenario under several policies. All policies meet the same data and machines for a random seed.
/// </summary>
internal static class PolicyTrials
{
    private static readonly string[] Plain =
        ["run.mode=rounds", "run.over-selection=1", "run.late=null", "run.task-sizing.enabled=false",
            "run.adaptive-deadline.enabled=false"];

    /// <summary>The policies that need no settings.</summary>
    public static IReadOnlyDictionary<string, string[]> Presets { get; } = new Dictionary<string, string[]>
    {
        ["file"] = [],
        ["auto"] = [.. Plain, "run.deadline=auto"],
        ["wait"] = [.. Plain, "run.deadline=1d"],
        ["fedbuff"] = [.. Plain, "run.deadline=null", "run.cohort=null", "run.uploads-min=1", "run.mode=fedbuff", "run.fedbuff.buffer=3"],
    };

    /// <param name="done">Called with the policy's name after each simulation.</param>
    public static PolicyResult[] Run(
        string path, ScenarioOverrides overrides, IReadOnlyList<(string Name, IReadOnlyList<string> Settings)> policies,
        IEnumerable<ulong> seeds, Action<string, PolicyRun>? done, CancellationToken stop)
    {
        List<PolicyRun>[] runs = [.. policies.Select(_ => new List<PolicyRun>())];
        Scenario? scenario = null;
        foreach (ulong seed in seeds)
        {
            foreach ((int index, (string name, IReadOnlyList<string> settings)) in policies.Index())
            {
                scenario = Scenario.Load(
                    path, overrides with { Seed = seed, Settings = [.. overrides.Settings, .. settings] }, scenario);
                runs[index].Add(Simulate(scenario, stop));
                done?.Invoke(name, runs[index][^1]);
            }
        }

        return [.. policies.Zip(runs, (policy, own) => new PolicyResult(policy.Name, policy.Settings, own))];
    }

    private static PolicyRun Simulate(Scenario scenario, CancellationToken stop)
    {
        var log = new RunLog(() => 0, barsMax: 0);
        RunSummary summary = ScenarioRun.Run(scenario, log, stop).Summary;
        stop.ThrowIfCancellationRequested();
        IEnumerable<SiteEstimate> sites = log.Sites.Fleet.Sites.Values;
        return new PolicyRun(
            summary.Seed,
            [.. log.Rows.Where(row => row.Accuracy is not null).Select(row => (row.ClosedSeconds, row.Accuracy!.Value))],
            summary.VirtualSeconds, summary.Centres?.Accuracy?.Worst,
            sites.Sum(site => site.WastedSeconds) / Math.Max(1e-9, sites.Sum(site => site.WastedSeconds + site.UsefulSeconds)),
            summary.Outcome == RunOutcome.Failed ? summary.EndDetail : null);
    }
}
