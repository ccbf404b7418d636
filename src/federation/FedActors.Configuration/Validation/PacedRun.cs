namespace FedActors.Configuration.Validation;

/// <summary>The configuration rules of <c>run.deadline = auto</c> and <c>run.cohort = all</c>.</summary>
internal static class PacedRun
{
    /// <summary>Makes late updates count by default, where the other settings allow it.</summary>
    /// <exception cref="HoconException">Another setting contradicts one of the two.</exception>
    public static FederationOptions Of(ConfigSection root, FederationOptions options, bool isNode)
    {
        RunOptions run = options.Run;
        if (Contradiction(run) is var (path, problem))
        {
            throw root.Error(path, problem);
        }

        bool carries = run.IsAutoPaced && !root.HasValue("run.late") && CanCarry(options) && !HasSimulatedLimits(root);
        return options with
        {
            Run = run with
            {
                Late = carries ? LateUpdatePolicy.Carry : run.Late,
                CohortSize = isNode ? Math.Max(run.CohortSize, run.UploadsMin) : run.CohortSize,
            },
        };
    }

    /// <summary>Whether the other settings let automatic pacing count late updates.</summary>
    public static bool CanCarry(FederationOptions options) =>
        options.Run is { Freedom: not PacingFreedom.Wait, Encryption: null, Rule: null, IsEvaluation: false }
        && options.Strategy.Create(options.Run.Local).WeightOf(2) > 1;

    // The values are only looked at. Reading them would make the simulator's other settings count as unknown.
    private static bool HasSimulatedLimits(ConfigSection root) =>
        new ConfigSection(root.Value) is var copy
            && (copy.Int("cluster.regions", 0) > 0 || copy.Bool("membership.on-demand", false));

    private static (string Path, string Problem)? Contradiction(RunOptions run) => run switch
    {
        { IsAutoPaced: true, Versions: not null } =>
            ("run.deadline", "found auto, but an asynchronous run waits for no site; set a duration, or run.mode = rounds."),
        { IsAutoPaced: true } and ({ TaskSizing.Enabled: true } or { AdaptiveDeadline.Enabled: true }) => ("run.deadline",
            "found auto, which replaces run.task-sizing and run.adaptive-deadline; disable them, or set a duration."),
        _ when run.DeadlineMin > run.DeadlineMax => ("run.deadline-max", "found less than run.deadline-min; raise it."),
        { SelectsAll: true } and not { Privacy: null, Rule: null, Versions: null, OverSelection: 1 } => ("run.cohort",
            "found all, but privacy.mechanism, robust rules, asynchronous modes and over-selection need a fixed cohort; set "
            + "the number of sites."),
        _ => null,
    };
}
