namespace FedActors.Cli.Cluster;

/// <summary>Sentences about a cluster's runs that several commands share.</summary>
internal static class RunText
{
    /// <summary>For a command without <c>--run</c>, if the run that it means has ended and others have not; else null.</summary>
    public static string? OthersUnderWay(SeedStatus status) =>
        status.Run is { Phase: "ended" } present && status.Concurrent.Where(run => run.Phase != "ended").ToArray() is [_, ..] others
            ? $"without --run this is about run {present.RunId}, which has ended. "
                + $"Under way: {string.Join(", ", others.Select(run => run.RunId))}; name one with --run."
            : null;

    /// <summary>Refuses <c>--run</c> for any but the present run at a seed that would ignore it.</summary>
    public static void RequireKnown(SeedStatus status, string run)
    {
        if (status.Runs is null && status.Run?.RunId != run)
        {
            throw new MalformedInputException(
                "--run",
                $"seed {status.Seed} is of an earlier release ({status.Software}), which reports only on its present run. "
                + "Leave out --run, or upgrade the seeds.");
        }
    }
}
