namespace FedActors.Core.Training;

/// <summary>
/// The quasi-Newton steps of a linear model. They fall back to <see cref="ShortSteps"/>, which tolerate gradients of other rows
/// in every round. Decision record 41 gives the reasons for the constants.
/// </summary>
internal sealed class ConvexSteps(RunOptions options) : StepKind(options)
{
    /// <summary>Below these values of <see cref="ConvexFit.Promise"/>, a model is near its optimum, or at it.</summary>
    public const double NearPromise = 1e-3, ConvergedPromise = 1e-4;

    private const int IdleStepsToConverge = 2, SetbacksMax = 6, StepsMax = 150;

    // The least share of its reported rows that a whole task covers, with and without validation rows.
    private const double TrainedShareMin = 0.7, CountedShareMin = 0.95;

    /// <summary>Counts a round whose gradient is not that of all its sites' rows.</summary>
    public static ConvexFit Interrupt(ConvexFit fit) => fit with { Interruptions = fit.Interruptions + 1, IdleSteps = 0 };

    /// <summary>Whether the present model is a leap from the last accepted one, which no gradient has checked yet.</summary>
    public static bool IsOnTrial(TrainingControl control) =>
        control.Convex is { HasRetreated: false } fit && !IsAtFirstStep(control) && !IsNearOptimum(fit);

    /// <summary>The run's first step stands: it is short, and taking it back would leave nothing.</summary>
    public static bool IsAtFirstStep(TrainingControl control) => control is { Convex.Pairs: 0, JoinedAt: null or 1 };

    /// <summary>Returns the fit of a new run; null if the run cannot take quasi-Newton steps.</summary>
    /// <param name="isShift">Whether a shift has the first round. A simulated run learns of its shifts only then.</param>
    public static ConvexFit? Begin(RunOptions options, bool isShift)
    {
        bool isExact = options.Local.Compression.IsNone && options.Download.IsNone;
        return options.Automatic!.FitsConvex && isExact && !options.BeginsInShifts && !isShift ? new ConvexFit() : null;
    }

    public override TrainingControl Plan(TrainingControl control, int round, bool asksAll)
    {
        if (!asksAll)
        {
            return round == 1 ? control with { Convex = null } : FallBack(control, round - 1, FallbackCause.ChangingRows);
        }

        control = control with { AwaitsAll = May.ChoosesWaiting };
        return control is { Protection: null, Handovers: null }
            ? control
            : FallBack(control, round - 1, FallbackCause.AbsentSites);
    }

    public override TrainingControl RecordStep(TrainingControl control, RoundRecord record, RoundPlan plan, CloseResult result)
    {
        if (result.Convex is not { } stepped)
        {
            return control;
        }

        bool isPartial = plan.Notes.Any(note => IsCutShort(note, plan.Local))
            || record.Accepted.Any(update => update.Key.Round != record.Round);
        control = control with { Convex = isPartial ? Interrupt(stepped) : stepped };
        return FindObstacle(control) is { } cause ? FallBack(control, record.Round.Value, cause) : control;
    }

    /// <summary>Returns a clause for the run's closing line; empty unless the run has fallen back.</summary>
    public static string DescribeFallback(TrainingControl control) => control.Convex?.Fallback is (var after, var cause)
        ? $"; from round {after + 1} on, the run took small steps instead of quasi-Newton steps, because {Explain(cause)}"
        : "";

    /// <summary>A step near the optimum is too short to need a check. Only such a fit stops validating.</summary>
    public override bool Accepts(CloseResult result) => result.Convex
        is { Rejections: 0 } and ({ HasRetreated: false } or { Promise: < NearPromise } or { Source.Validates: false });

    public override (RunEndReason Reason, string Detail)? EndAfter(TrainingControl control, int round, string kept) =>
        control.PhaseIn(round) switch
        {
            AutomaticPhase.Done => (RunEndReason.NoImprovement, $"the fit has converged{kept}"),
            AutomaticPhase.Annealing when control.Convex is { Source.Validates: false, IdleSteps: >= IdleStepsToConverge } =>
                (RunEndReason.NoImprovement, $"the fit has converged on all training rows{kept}"),
            _ => null,
        };

    /// <summary>Near the optimum, the validation rows join the training, unless an earlier model may be better.</summary>
    protected override TrainingControl FollowTrend(TrainingControl control, LossTrend trend, int round)
    {
        control = trend.HasFallen ? control.Improve(round) : control;
        if (MayFitAllRows(control) && !trend.Overfits && IsNearOptimum(control.Convex!))
        {
            return control.Anneal(round);
        }

        bool hasConverged = control.Convex!.IdleSteps >= IdleStepsToConverge;
        bool isDone = hasConverged || (trend.Overfits && round - control.WaitsSince >= PatienceMin);
        return isDone ? control with { Plateaus = AutomaticPhases.PlateausMax } : control;
    }

    private static bool IsNearOptimum(ConvexFit fit) => fit is { Rejections: 0, HasRetreated: false, Promise: < NearPromise };

    private static string Explain(FallbackCause cause) => cause switch
    {
        FallbackCause.ChangingRows => "sites were often late, absent or short of time",
        FallbackCause.AbsentSites => "it had to preserve what absent sites had taught",
        FallbackCause.InexactUpdates => "a site's updates were faulty",
        _ => "its line search had failed",
    };

    /// <summary>A site that runs out of time sends the gradient of some batches. It does not say how many it holds out.</summary>
    private static bool IsCutShort(UpdateNote note, LocalTraining local)
    {
        double rowsMin = note.Examples * (local.Automatic!.Validates ? TrainedShareMin : CountedShareMin);
        return note is { Region: null, Steps: > 0 } && note.Steps < local.StepsPerPass((long)rowsMin);
    }

    private static FallbackCause? FindObstacle(TrainingControl control) => control switch
    {
        { Convex.Obstacle: { } known } => known,
        { Updates.Suspects.Count: > 0 } => FallbackCause.InexactUpdates,
        { Convex.Interruptions: >= SetbacksMax } => FallbackCause.ChangingRows,
        { Convex: { Rejections: >= SetbacksMax } or { Steps: >= StepsMax } } => FallbackCause.FailedSearch,
        _ => null,
    };

    /// <summary>
    /// The small steps start from an accepted model, and get as long as in a new run. A model on trial first takes a round to
    /// retreat.
    /// </summary>
    private static TrainingControl FallBack(TrainingControl control, int round, FallbackCause cause)
    {
        if (IsOnTrial(control))
        {
            return control with { Convex = control.Convex! with { Obstacle = cause } };
        }

        control = control with { Convex = control.Convex! with { Fallback = new ConvexFallback(round, cause) } };
        return control switch
        {
            { AnnealsAfter: null } => control.Improve(round),
            { Missing: null } => control.Anneal(round),

            // The last model of all sites stays the best only if the absence began during this annealing.
            _ => control,
        };
    }
}
