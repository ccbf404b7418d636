namespace FedActors.Core.Training;

/// <summary>
/// Decides from validation losses whether the sites need their own statistics of batch normalisation, and whether freezing the
/// averaged ones improves the global model. Decision record 97 gives the reasons for the constants.
/// </summary>
/// <remarks>
/// Averaged statistics also fit badly if they lag behind weights that move fast. A round that keeps the weights and refreshes the
/// statistics removes that lag, so only the comparison after it can show that the sites differ.
/// </remarks>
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
    /// <remarks>The latest comparison counts too, because it has the sites that joined after that model.</remarks>
    public static StatisticsLosses? FindMisfit(RoundRecord? last)
    {
        Finalist? winner = last?.Control?.Evidence?.Winner;
        StatisticsLosses? own = winner?.Round == last?.Best?.Round.Value ? winner?.Statistics : null;
        return own ?? last?.Control?.Statistics?.InFavourOfOwn;
    }

    /// <summary>Whether the exported model needs each site's own statistics; null if the run has not compared them.</summary>
    public static bool? NeedsOwn(RoundRecord? last) =>
        last?.Control?.Statistics?.Latest is null ? null : FindMisfit(last) is not null;

    /// <summary>Returns the share of an earlier model's loss that a mended global model is worth; otherwise 0.</summary>
    public static double CreditFreezing(TrainingControl control, Finalist earlier, Finalist later) =>
        control.Statistics?.Freezing is { State: FreezingState.Kept } trial && earlier.Round <= trial.After
        && later.Round > trial.After
            ? RatioMin - 1
            : 0;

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
                RefreshesStatistics = round == check.RefreshesIn,
                FreezesStatistics = check.IsFrozen,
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

        check = check with { Due = ChooseNextComparison(round) };
        if (parts.Compare() is { } losses)
        {
            double misfit = MeasureMisfit(losses, NegligibleShare * (control.History?.First ?? losses.Averaged));
            var comparison = new Comparison(round, losses, misfit, FindMisfitMin(areClassesUnlike));
            check = IsConclusive(control, check, comparison)
                ? FollowFreezing(Conclude(check, comparison), round)
                : PlanRefresh(control, check, round);
        }

        bool needsNext = check is { OwnSince: not null } or { Freezing.State: FreezingState.Trying }
            || round <= check.RefreshesIn + 1;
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

    private static bool IsConclusive(TrainingControl control, StatisticsCheck check, Comparison comparison)
    {
        // A round that returns to a finalist discards what it has refreshed, and one that asks for sums refreshes nothing.
        int previous = comparison.Round - 1;
        bool isFresh = check.RefreshesIn == previous && control.Return?.Round != previous
            && control.LastLayer?.SummedIn != previous;
        return isFresh || check.IsFrozen || check.OwnSince is not null || comparison.Misfit <= comparison.MisfitMin;
    }

    private static StatisticsCheck Conclude(StatisticsCheck check, Comparison comparison)
    {
        bool continues = check.OwnSince is not null || check.IsFrozen;
        double misfit = continues ? check.Misfit + (Recency * (comparison.Misfit - check.Misfit)) : comparison.Misfit;
        return check with
        {
            Latest = comparison.Losses,
            Misfit = misfit,
            OwnSince = misfit > comparison.MisfitMin ? check.OwnSince ?? comparison.Round : null,
        };
    }

    /// <summary>The last chance leaves one round to refresh the statistics, and one to validate the result.</summary>
    private int ChooseNextComparison(int round) =>
        Math.Max(round + 1, Math.Min(round + Math.Min(round, IntervalMax), options.RoundsMax - 2));

    private StatisticsCheck PlanRefresh(TrainingControl control, StatisticsCheck check, int round)
    {
        int next = round + 1, lastChance = options.RoundsMax - 1;
        bool isDue = check.RefreshesIn is not { } last || next - last >= IntervalMax || control.JoinedAt > last
            || next == lastChance;
        bool refreshes = isDue && next <= lastChance && check.RefreshesIn != round;
        return check with { Due = next, RefreshesIn = refreshes ? next : check.RefreshesIn };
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

    /// <param name="Misfit">The logarithm of the ratio of the losses.</param>
    /// <param name="MisfitMin">The misfit above which own statistics are clearly better.</param>
    private sealed record Comparison(int Round, StatisticsLosses Losses, double Misfit, double MisfitMin);
}
