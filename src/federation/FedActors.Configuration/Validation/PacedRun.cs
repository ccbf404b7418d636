namespace FedActors.Configuration.Validation;

/// <summary>The defaults of <c>run.deadline = auto</c> and <c>run.cohort = all</c>.</summary>
internal static class PacedRun
{
    /// <summary>Makes late updates count by default, where the other settings allow it.</summary>
    public static TrainingOptions Complete(ConfigSection root, TrainingOptions options)
    {
        RunOptions run = options.Run;
        bool carries = run.IsAutoPaced && !root.HasValue("run.late") && CanCarry(options) && !HasSimulatedLimits(root);
        return carries ? options with { Run = run with { Late = LateUpdatePolicy.Carry } } : options;
    }

    /// <summary>Whether the other settings let automatic pacing count late updates.</summary>
    public static bool CanCarry(TrainingOptions options) =>
        options.Run is { Freedom: not PacingFreedom.Wait, IsEvaluation: false }
        && (options.Run with { Late = LateUpdatePolicy.Carry }).AddRules(new()).Conflicts.All(rule => rule.Setting != "run.late")
        && options.Strategy.Create(options.Run.Local) is var strategy and not RemoteStrategy && strategy.WeightOf(2) > 1;

    /// <summary>Whether a simulation has regions, or sites without state.</summary>
    /// <remarks>The values are only looked at. Reading them would make the simulator's other settings count as unknown.</remarks>
    public static bool HasSimulatedLimits(ConfigSection root) =>
        new ConfigSection(root.Value) is var copy
            && (copy.Int("cluster.regions", 0) > 0 || copy.Bool("membership.on-demand", false));
}
