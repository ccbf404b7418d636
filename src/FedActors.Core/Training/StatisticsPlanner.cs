namespace FedActors.Core.Training;

/// <summary>
/// Decides from validation losses whether the sites need their own statistics of batch normalisation, and whether freezing the
/// averaged ones improves the global model. Decision record 97 gives the reasons for the constants.
/// </summary>
internal sealed class StatisticsPlanner(RunOptions options)
{
    // The ratio of the two losses above which own statistics are clearly better. A site's own statistics also describe its mix of
    // classes, which lowers its loss at the expense of classes that its validation rows cannot show.
    private const double RatioMin = 1.1, RatioMinOfUnlikeClasses = 2;

    // This share of the first loss is added to both, so that the ratio of two negligible losses decides nothing.
    private const double NegligibleShare = 0.1;

    // The weight of the latest comparison in the moving average.
    private const double Recency = 0.5;

    private const int IntervalMax = 8;

    // A misfit must last this long before freezing is tried, and the trial takes as long.
    private const int TrialRounds = 5;

    // Freezing is kept if it leaves at most this share of the misfit.
    private const double RemainingMisfitMax = 0.75;

    public static bool IsOwnClearlyBetter(StatisticsLosses losses, bool areClassesUnlike) =>
        MeasureMisfit(losses, negligible: 0) > FindMisfitMin(areClassesUnlike);

    /// <summary>Returns the comparison that gives each site its own statistics for the exported model, or null.</summary>
    /// <remarks>The latest comparison counts too, because it includes the sites that joined after that model was scored.</remarks>
    public static StatisticsLosses? FindMisfit(RoundRecord? last)
    {
        Finalist? winner = last?.Control?.Evidence?.Winner;
        StatisticsLosses? own = winner?.Round == last?.Best?.Round.Value ? winner?.Statistics : null;
        return own ?? last?.Control?.Statistics?.InFavourOfOwn;
    }

    /// <summary>Whether the exported model needs each site's own statistics; null if the run has not compared them.</summary>
    public static bool? NeedsOwn(RoundRecord? last) =>
        last?.Control?.Statistics?.Latest is null ? null : FindMisfit(last) is not null;

    /// <summary>Adds the decisions to a round's task.</summary>
    public static LocalTraining Plan(TrainingControl control, int round, LocalTraining local)
    {
        if (control.Statistics is not { } check || local.Automatic is not { Validates: true } task)
        {
            return local;
        }

        return local with
        {
            Automatic = task with
            {
                ComparesStatistics = round >= check.Due || control.HasRecentJoin(round),
                PrefersOwnStatistics = check.OwnSince is not null,
                FreezesStatistics = check.Freezing is { State: not FreezingState.Abandoned },
            },
        };
    }

    /// <summary>Records a round's comparison, and returns the losses of the model as the sites would use it.</summary>
    public (TrainingControl Control, ValidationSum[] Losses) Record(
        TrainingControl control, RoundPlan plan, ValidationParts parts, bool areClassesUnlike)
    {
        int round = plan.Round.Value;
        StatisticsCheck check = control.Statistics ?? new StatisticsCheck(Due: round + 1);
        if (plan.Local.Automatic is not { ComparesStatistics: true })
        {
            return (control with { Statistics = check }, parts.Averaged);
        }

        check = check with { Due = round + Math.Min(round, IntervalMax) };
        if (parts.Compare() is { } losses)
        {
            double negligible = NegligibleShare * (control.History?.First ?? losses.Averaged);
            check = FollowFreezing(AddComparison(check, losses, negligible, round, areClassesUnlike), round);
        }

        bool needsNext = check.OwnSince is not null || check.Freezing is { State: FreezingState.Trying };
        check = needsNext ? check with { Due = round + 1 } : check;
        return (control with { Statistics = check }, check.OwnSince is null ? parts.Averaged : parts.PreferOwn());
    }

    private static double FindMisfitMin(bool areClassesUnlike) => Math.Log(areClassesUnlike ? RatioMinOfUnlikeClasses : RatioMin);

    private static double MeasureMisfit(StatisticsLosses losses, double negligible)
    {
        const double RatioMax = 100;
        double ratio = (losses.Averaged + negligible) / (losses.Own + negligible);
        return double.IsNaN(ratio) ? 0 : Math.Log(Math.Clamp(ratio, 1 / RatioMax, RatioMax));
    }

    private static StatisticsCheck AddComparison(
        StatisticsCheck check, StatisticsLosses losses, double negligible, int round, bool areClassesUnlike)
    {
        double measured = MeasureMisfit(losses, negligible), least = FindMisfitMin(areClassesUnlike);
        double misfit = check.Latest is null ? measured : check.Misfit + (Recency * (measured - check.Misfit));
        return check with
        {
            Latest = losses,
            Misfit = misfit,
            OwnSince = misfit > least ? check.OwnSince ?? round : null,
            Due = measured > least ? round + 1 : check.Due,
        };
    }

    private StatisticsCheck FollowFreezing(StatisticsCheck check, int round)
    {
        bool hasTimeForTrial = round + (2 * TrialRounds) <= options.RoundsMax;
        if (check.Freezing is null && round - check.OwnSince >= TrialRounds && hasTimeForTrial)
        {
            return check with { Freezing = new FreezingTrial(round, check.Misfit, check.Latest!) };
        }

        if (check.Freezing is not { State: FreezingState.Trying } trial || round <= trial.After + TrialRounds)
        {
            return check;
        }

        bool hasHelped = check.Misfit < RemainingMisfitMax * trial.Misfit && check.Latest!.Averaged < trial.Before.Averaged;
        return check with { Freezing = trial with { State = hasHelped ? FreezingState.Kept : FreezingState.Abandoned } };
    }
}
