namespace FedActors.Reports.Views;

/// <summary>Advice and validation for continuing a run with fewer sites than it began with.</summary>
internal static class FewerSites
{
    private const string DifferencingRule =
        "after a masked run with them, that reveals the removed sites' totals. It then needs their consent (`fedactors site "
        + "consent`), or for a revoked site the approval of every other steward (`fedactors site approve --without SITE`)";

    /// <summary>Says how a training run can continue with so many sites; null for none, or if it needs no change.</summary>
    /// <param name="run">The run's options, with earlier quorum changes applied.</param>
    public static Advice? AdviseQuorum(RunOptions run, int sites, bool hasModel)
    {
        if (sites < 1)
        {
            return null;
        }

        if (FindObstacle(run, sites) is { } obstacle)
        {
            string remedy = hasModel ? DescribeNewRun(sites) : "start a new run with other settings";
            return $"{obstacle}, so {remedy}";
        }

        int? membersMin = sites < run.MembersNeeded(hasModel) ? sites : null;
        int? uploadsMin = sites < run.UploadsMin ? sites : null;
        if (membersMin is null && uploadsMin is null)
        {
            return null;
        }

        return $"run {new NextStep.Resume(membersMin, uploadsMin)} to continue with {Figures.Count(sites, "site")}";
    }

    /// <summary>Says how to repeat an analysis without some of its sites; null if too few would be left.</summary>
    /// <param name="hasAnswers">Whether sites may already have answered queries.</param>
    public static Advice? AdviseRestart(IReadOnlyList<string> absent, int all, FederationOptions? run, bool hasAnswers)
    {
        RestartTerms? terms = run?.Restart;
        bool isMasked = run is { Restart: not null } && run.IsMaskedWith(all);
        bool losesMasks = isMasked && all - absent.Count < SecAggSetting.CohortMin;
        if (absent.Count == all || (losesMasks && terms is not { MayDropMasks: true }))
        {
            return null;
        }

        if (terms is { SpendsBudget: true })
        {
            return $"`fedactors start` can begin a new run with only the others in run.sites";
        }

        bool keepsTrees = hasAnswers && terms is { KeepsProgress: true };
        string masks = losesMasks ? ", which are too few for secure aggregation" : "";
        string trees = keepsTrees ? ", and keeps the trees grown so far" : "";
        string approval = hasAnswers || isMasked ? $"; {DifferencingRule}" : "";
        return $"{new NextStep.ResumeWithout(absent)} restarts the run with the remaining sites{masks}{trees}{approval}";
    }

    /// <summary>Whether an analysis can be restarted without some of its sites, provided that the others agree.</summary>
    public static bool CanRestart(int absent, int all, FederationOptions run)
    {
        int sitesMin = run.Run.Encryption is null ? 1 : SecAggSetting.CohortMin;
        return run.PersonPrivacy is null && all - absent >= sitesMin;
    }

    /// <summary>Returns the reason why an operator's change to the quorum is rejected, or null if it is valid.</summary>
    /// <param name="begun">The run's original options.</param>
    /// <param name="earlier">The changes that are already in effect.</param>
    public static string? FindRefusal(RunOptions begun, Steering earlier, Steering change, SettingRules? rules = null)
    {
        string? shortage = DescribeShortage(change.ApplyTo(earlier.ApplyTo(begun)), change);
        if (change.Validate(begun, rules) is not { } errors)
        {
            return shortage;
        }

        string subject = change.Pacing is null ? "quorum" : "run";
        return $"The {subject} was not changed: {errors}. {shortage}".TrimEnd();
    }

    private static string? DescribeShortage(RunOptions changed, Steering change)
    {
        if (change is not { MembersMin: >= 1 and int sites, UploadsMin: null or >= 1 })
        {
            return null;
        }

        if (FindObstacle(changed, sites) is { } obstacle)
        {
            return $"The run cannot continue with {Figures.Count(sites, "site")}: {obstacle}. Instead, {DescribeNewRun(sites)}.";
        }

        if (sites < changed.UploadsMin)
        {
            return $"A round would still need {changed.UploadsMin} updates (run.uploads-min). To allow models built from the "
                + $"updates of only {Figures.Count(sites, "site")}, add --uploads-min {sites}.";
        }

        return null;
    }

    private static string DescribeNewRun(int sites) =>
        "export the model, stop the run if it is active, and start a new run without that requirement, with "
        + $"run.members-min = {sites} and with model.from set to the exported file";

    /// <summary>Returns the setting that rules out so few sites, or null.</summary>
    private static string? FindObstacle(RunOptions run, int sites)
    {
        int maskedMin = Steering.MaskedMin(run);
        if (sites < maskedMin)
        {
            return $"secure aggregation (aggregation.encryption) requires {maskedMin} or more sites";
        }

        return new Steering(UploadsMin: Math.Min(sites, run.UploadsMin)).Validate(run);
    }
}
