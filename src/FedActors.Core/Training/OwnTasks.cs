namespace FedActors.Core.Training;

/// <summary>Adapts the tasks of a user's network to unlike sites. Decision record 72 gives the reasons.</summary>
internal static class OwnTasks
{
    private const int StepsMin = 32;

    // A run with few stated rounds still passes this often over its rows.
    private const int PassesMin = 3;

    // Longer tasks would mostly fit the site's own rows.
    private const int EpochsMax = 5;

    // A model is scored in the round after the one that made it, so two of these rounds are no evidence.
    private const int RoundsWithoutGainMax = 4;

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

    /// <summary>
    /// Gives few stated rounds the steps of pooled training, in which an epoch covers the rows of all sites. That begins once the
    /// first round has compared the sites, and ends for good when it no longer lowers the validation loss.
    /// </summary>
    /// <param name="isAllowed">Whether the sites list the same classes, and accept further epochs.</param>
    public static TrainingControl Lengthen(RunOptions options, TrainingControl control, int round, bool isAllowed)
    {
        bool mayChoose = AreAdapted(options) && options.Automatic is { ShortensTasks: true, ChoosesEnd: false };
        bool isValidated = control is { History: not null, AnnealsAfter: null };
        bool stillHelps =
            control.OwnEpochs is not null && round - (control.Evidence?.WinnerRound ?? round) <= RoundsWithoutGainMax;
        if (!mayChoose || !isAllowed || !isValidated || !(round == 2 || stillHelps))
        {
            return control with { OwnEpochs = null };
        }

        long sites = control.Rows / Math.Max(1, control.SiteRows);
        var epochs = (int)Math.Min(Math.Min(sites, EpochsMax), AutomaticRound.NetworkRoundsMin / options.RoundsMax);
        return control with { OwnEpochs = epochs > 1 ? epochs : null };
    }

    public static LocalTraining Adapt(RunOptions options, TrainingControl control, LocalTraining local)
    {
        if (!AreAdapted(options) || control.Seen.Count < 2)
        {
            return local;
        }

        AutomaticTask task =
            local.Automatic! with { MayReweight = true, MustReweight = control.AreSitesUnlike, BatchesMax = control.OwnSteps };
        return local with
        {
            Epochs = control.OwnEpochs ?? local.Epochs, StepsMax = control.OwnSteps ?? local.StepsMax, Automatic = task,
        };
    }

    private static int CountSteps(RunOptions options, TrainingControl control)
    {
        double pass = options.Local.StepsPerPass(control.SiteRows);
        return (int)Math.Max(Math.Max(StepsMin, Math.Sqrt(pass)), PassesMin * pass / options.RoundsMax);
    }
}
