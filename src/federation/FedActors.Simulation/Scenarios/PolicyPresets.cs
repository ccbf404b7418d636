namespace FedActors.Simulation.Scenarios;

/// <summary>The words that stand for settings in a policy.</summary>
internal static class PolicyPresets
{
    private const int Buffer = 3;

    private static readonly string[] Plain =
    [
        "run.mode=rounds", "run.over-selection=1", "run.late=null", "run.task-sizing.enabled=false",
        "run.adaptive-deadline.enabled=false",
    ];

    private static readonly string[] Asynchronous = [.. Plain, "run.deadline=null", "run.cohort=null", "run.uploads-min=1"];

    /// <summary>Returns the ways of pacing, and then the built-in strategies. Letter case does not matter.</summary>
    public static IReadOnlyDictionary<string, string[]> ForSites(int sites)
    {
        var presets = new Dictionary<string, string[]>(StringComparer.OrdinalIgnoreCase)
        {
            ["file"] = [],
            ["auto"] = [.. Plain, "run.deadline=auto"],
            ["wait"] = [.. Plain, "run.deadline=1d"],
            ["fedbuff"] = [.. Asynchronous, "run.mode=fedbuff", $"run.fedbuff.buffer={Math.Min(Buffer, sites)}"],
            ["fedasync"] = [.. Asynchronous, "run.mode=fedasync"],
        };
        foreach (string strategy in StrategyCatalogue.BuiltIn.Names)
        {
            presets.TryAdd(strategy, ["run.mode=rounds", $"strategy.name={strategy}"]);
        }

        return presets;
    }
}
