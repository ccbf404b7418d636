namespace FedActors.Core.Training;

/// <summary>Adapts the tasks of a user's network to unlike sites. Decision record 72 gives the reasons.</summary>
internal static class OwnTasks
{
    private const int StepsMin = 32;

    // A run with few stated rounds still passes this often over its rows.
    private const int PassesMin = 3;

    public static bool AreAdapted(RunOptions options) => options.Automatic is { Family: ModelFamily.Own, ChoosesOptimizer: true };

    /// <summary>Chooses the length of the round's tasks.</summary>
    /// <param name="classes">The classes of each site in the round; null for a site that has listed none.</param>
    public static TrainingControl Plan(RunOptions options, TrainingControl control, IEnumerable<IReadOnlyList<int>?> classes)
    {
        if (!AreAdapted(options) || !control.AreSitesUnlike)
        {
            return control;
        }

        // A node of an earlier release lists no classes of a script's own data, and can decline a limit on that script's steps.
        AutomaticTraining may = options.Automatic!;
        bool shortens = may.ShortensTasks && !(may.IsScript && classes.Contains(null));
        return control with { OwnSteps = shortens ? CountSteps(options, control) : null };
    }

    public static LocalTraining Adapt(RunOptions options, TrainingControl control, LocalTraining local)
    {
        if (!AreAdapted(options) || control.Seen.Count < 2)
        {
            return local;
        }

        AutomaticTask task =
            local.Automatic! with { MayReweight = true, MustReweight = control.AreSitesUnlike, BatchesMax = control.OwnSteps };
        return local with { StepsMax = control.OwnSteps ?? local.StepsMax, Automatic = task };
    }

    private static int CountSteps(RunOptions options, TrainingControl control)
    {
        double pass = options.Local.StepsPerPass(control.SiteRows);
        return (int)Math.Max(Math.Max(StepsMin, Math.Sqrt(pass)), PassesMin * pass / options.RoundsMax);
    }
}
