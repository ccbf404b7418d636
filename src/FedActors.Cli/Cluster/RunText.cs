namespace FedActors.Cli.Cluster;

/// <summary>Messages about a cluster's runs, shared by several commands.</summary>
internal static class RunText
{
    /// <summary>Returns why a run is waiting or how it ended, since when, and what to do.</summary>
    public static string Explain(RunLife run, string detail, string? next) => detail
        + (run is { Lifecycle: LifecycleKind.Waiting or LifecycleKind.Paused, Since: { } since }
            ? $" (since {since.ToLocalTime():yyyy-MM-dd HH:mm:ss})" : "")
        + (run.WaitEnds is { } ends ? $". The wait runs out at {ends.ToLocalTime():yyyy-MM-dd HH:mm:ss} (run.wait-max)" : "")
        + (next is null ? "" : $". What to do: {next}");

    /// <summary>
    /// Returns a warning if a command without <c>--run</c> would apply to an ended or waiting run while other runs are still
    /// active; otherwise null.
    /// </summary>
    public static string? OthersUnderWay(SeedStatus status) =>
        status.Run is { Phase: RunPhase.Ended } present && status.Concurrent.Where(run => run.Phase != RunPhase.Ended).ToArray() is [_, ..] others
            ? $"--run was not given, so this command applies to run {present.RunId}, which has ended. Still active: "
                + $"{string.Join(", ", others.Select(run => run.RunId))}; select one with --run."
            : status.Run is { Lifecycle: LifecycleKind.Waiting or LifecycleKind.Paused } first
                && status.Concurrent.FirstOrDefault(run => !run.IsConcurrent) is { } passing
            ? $"--run was not given, so this command applies to run {first.RunId}, which is {RunFilter.WordFor(first.Lifecycle)}, and not to run {passing.RunId}."
            : null;

    /// <summary>
    /// Rejects a <c>--run</c> value other than the current run if the seed node is too old to select runs by name.
    /// </summary>
    public static void RequireKnown(SeedStatus status, string run)
    {
        if (status.Runs is null && status.Run?.RunId != run)
        {
            throw new MalformedInputException(
                "--run",
                $"seed node {status.Seed} runs an earlier release ({status.Software}), which reports only on its current run. "
                + "Remove --run, or upgrade the seed nodes.");
        }
    }
}
