namespace FedActors.Core.Training;

/// <summary>
/// The quasi-Newton steps of a linear model. They fall back to <see cref="ShortSteps"/>, which tolerate gradients of other rows
/// in every round. Decision record 41 gives the reasons for the constants.
/// </summary>
internal sealed class ConvexSteps(RunOptions options) : StepKind(options)
{
    /// <summary>Below these values of <see cref="ConvexFit.Promise"/>, a model is near its optimum, or at it.</summary>
    public const double NearPromise = 1e-3, ConvergedPromise = 1e-4;

    private const int IdleStepsToConverge = 2, InterruptionsMax = 6, RejectionsMax = 5, StepsMax = 150;

    // The least share of its reported rows that a whole task covers, with and without validation rows.
    private const double TrainedShareMin = 0.7, CountedShareMin = 0.95;

    /// <summary>Counts a round whose gradient is not that of all its sites' rows.</summary>
    public static ConvexFit Interrupt(ConvexFit fit) => fit with { Interruptions = fit.Interruptions + 1, IdleSteps = 0 };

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
    public static string DescribeFallback(TrainingControl control)
    {
        if (control.Convex?.Fallback is not { } fallback)
        {
            return "";
        }

        string cause = fallback.Cause switch
        {
            FallbackCause.ChangingRows => "sites were often late, absent or short of time",
            FallbackCause.AbsentSites => "it had to preserve what absent sites had taught",
            FallbackCause.InexactUpdates => "a site's updates were faulty",
            _ => "its line search had failed",
        };
        return $"; from round {fallback.After + 1} on, the run took small steps instead of quasi-Newton steps, because {cause}";
    }

    public override bool Accepts(CloseResult result) => result.Convex is not { Rejections: > 0 };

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
        if (MayFitAllRows(control) && !trend.Overfits && control.Convex is { Rejections: 0, Promise: < NearPromise })
        {
            return control.Anneal(round);
        }

        bool hasConverged = control.Convex!.IdleSteps >= IdleStepsToConverge;
        bool isDone = hasConverged || (trend.Overfits && round - control.WaitsSince >= PatienceMin);
        return isDone ? control with { Plateaus = AutomaticPhases.PlateausMax } : control;
    }

    /// <summary>A site that runs out of time sends the gradient of some batches. It does not say how many it holds out.</summary>
    private static bool IsCutShort(UpdateNote note, LocalTraining local)
    {
        double rowsMin = note.Examples * (local.Automatic!.Validates ? TrainedShareMin : CountedShareMin);
        return note is { Region: null, Steps: > 0 } && note.Steps < local.StepsPerPass((long)rowsMin);
    }

    private static FallbackCause? FindObstacle(TrainingControl control) => control switch
    {
        { Updates.Suspects.Count: > 0 } => FallbackCause.InexactUpdates,
        { Convex.Interruptions: >= InterruptionsMax } => FallbackCause.ChangingRows,
        { Convex: { Rejections: >= RejectionsMax } or { Steps: >= StepsMax } } => FallbackCause.FailedSearch,
        _ => null,
    };

    /// <summary>The small steps get as long as in a new run.</summary>
    private static TrainingControl FallBack(TrainingControl control, int round, FallbackCause cause)
    {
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
