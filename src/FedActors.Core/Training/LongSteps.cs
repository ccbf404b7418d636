namespace FedActors.Core.Training;

/// <summary>
/// Long tasks for a network whose sites agree. They fall back to <see cref="ShortSteps"/>. Decision record 41 gives the reasons
/// for the constants.
/// </summary>
/// <param name="linkSecondsOf">Returns the time that a site needs for the transfers of a task; 0 if it is unknown.</param>
internal sealed class LongSteps(RunOptions options, Func<ClientId, double> linkSecondsOf) : StepKind(options)
{
    private const int PassStepsMin = 12, UsualSteps = 128, TasksPerPassMax = 8;

    // The least agreement to begin long tasks, and to continue them.
    private const double FirstAgreementMin = 0.85, AgreementMin = 0.7;

    // The first mean update must keep this share of a site's squared norm. Many unlike sites can pass the agreement alone.
    private const double CommonShareMin = 0.16;

    // Above this sum of squared weights, one site dominates the mean, so that the others cannot cancel it.
    private const double ConcentrationMax = 0.6;

    // The cosines between two sites' updates that show alike sites, in the first round and in a long one.
    private const double FirstAlikeCosine = 0.5, AlikeCosine = 0.45;

    // Below this cosine, the updates of alike sites are mostly noise.
    private const double ConvergedCosine = 0.1;

    private const double LinkShareMax = 0.1;

    // Ratios of two validation losses. The last ratio is to the first loss.
    private const double Risen = 1.02, Learnt = 1.0 / 3;

    private const int StallRoundsMin = 4;

    private bool _hasMissedDeadline;

    /// <summary>A long task must gain more than a short one.</summary>
    protected override double Progress => 0.98;

    /// <summary>Notes whether the last attempt's tasks were too long for a fixed deadline.</summary>
    public void Learn(RoundPlan plan, IReadOnlyList<SlotTime> times) =>
        _hasMissedDeadline = plan is { Pace: null, Control.TakesLongTasks: true } && times.Any(time => time.IsOverdue);

    /// <summary>Checks before a round that it may have long tasks. Only short ones suit a changing set of sites.</summary>
    public override TrainingControl Plan(TrainingControl control, int round, bool asksAll)
    {
        if (control is not { JoinedAt: null, Protection: null, Handovers: null, Excluded: null, AnnealsAfter: null })
        {
            return FallBack(control, round - 1, ShortTaskCause.ChangedSites);
        }

        return _hasMissedDeadline ? FallBack(control, round - 1, ShortTaskCause.MissedDeadline) : control;
    }

    /// <summary>Adds what a closed round has shown of the sites' agreement, and of its own cost.</summary>
    /// <param name="asksAll">Whether every round asks all sites instead of a sample.</param>
    public TrainingControl Record(TrainingControl control, RoundRecord record, RoundPlan plan, CloseResult result, bool asksAll)
    {
        if (plan.Round.Value == 1 && May.LengthensTasks && asksAll)
        {
            return Begin(control, UpdateOverlap.Measure(record, plan, result));
        }

        if (plan.Round.Value == 1 && OwnTasks.AreAdapted(Options)
            && UpdateOverlap.Measure(record, plan, result) is { Agreement: < FirstAgreementMin })
        {
            return control with { AreSitesUnlike = true };
        }

        if (!control.TakesLongTasks)
        {
            return control;
        }

        LongTasks tasks = AddOverlap(control.LongTasks!, UpdateOverlap.Measure(record, plan, result));
        if (IsCostly(record))
        {
            tasks = tasks with { Steps = Math.Min(2 * tasks.Steps, CountPassSteps(control)) };
        }

        control = control with { LongTasks = tasks };
        bool cancels = tasks is { Agreement: < AgreementMin, AreAlike: false };
        return cancels && !control.HasStalled ? FallBack(control, plan.Round.Value, ShortTaskCause.Disagreement) : control;
    }

    /// <summary>Ends the run if the loss has stalled because nothing is left to learn. Otherwise short tasks take over.</summary>
    public static TrainingControl FollowStall(TrainingControl control, int round)
    {
        if (round - control.WaitsSince < Math.Max(StallRoundsMin, control.WaitsSince / 4))
        {
            return control;
        }

        (ValidationHistory losses, LongTasks tasks) = (control.History!, control.LongTasks!);

        // Each other site adds its cosine to the agreement. While that is high, the loss may only be on a plateau.
        bool hasConverged = tasks.AreAlike && tasks.Agreement < 1 + (ConvergedCosine * (control.Seen.Count - 1));

        // The loss also rises if unlike sites drift apart, but then it has not fallen far.
        bool overfits = losses.Last > Risen * losses.Best && (tasks.AreAlike || losses.Best < Learnt * losses.First);
        return hasConverged || overfits
            ? control with { Plateaus = AutomaticPhases.PlateausMax }
            : FallBack(control, round, ShortTaskCause.Stall);
    }

    /// <summary>Returns a clause for the run's closing line; empty if the run has had no long tasks.</summary>
    public static string Describe(TrainingControl control) => control.LongTasks switch
    {
        null => "",
        { End: { } end, Steps: var steps } =>
            $"; the sites trained long tasks of {steps} steps until round {end.After}, and then short ones, because "
            + Explain(end.Cause),
        { Steps: var steps } => $"; the sites' updates agreed, so they trained long tasks of {steps} steps",
    };

    public override (RunEndReason Reason, string Detail)? EndAfter(TrainingControl control, int round, string kept) =>
        control.PhaseIn(round) == AutomaticPhase.Done
            ? (RunEndReason.NoImprovement, $"the validation loss has stopped falling{kept}")
            : null;

    protected override TrainingControl FollowTrend(TrainingControl control, LossTrend trend, int round) =>
        trend.HasFallen ? control.Improve(round) : FollowStall(control, round);

    private static string Explain(ShortTaskCause cause) => cause switch
    {
        ShortTaskCause.Stall => "the long ones gained too little",
        ShortTaskCause.Disagreement => "their updates had begun to cancel",
        ShortTaskCause.ChangedSites => "the sites that train or validate had changed",
        _ => "a task had missed run.deadline",
    };

    private TrainingControl Begin(TrainingControl control, UpdateOverlap? first)
    {
        int pass = CountPassSteps(control);
        bool agrees =
            first is { Agreement: >= FirstAgreementMin, CommonShare: >= CommonShareMin, Concentration: <= ConcentrationMax };
        if (!agrees || pass < PassStepsMin)
        {
            return control;
        }

        int steps = Math.Max(Math.Min(pass, UsualSteps), pass / TasksPerPassMax);
        var tasks = new LongTasks(steps, Agreement: 1) { AreAlike = first is { Cosine: >= FirstAlikeCosine } };
        return ForgetSizes(control) with { LongTasks = tasks };
    }

    private static LongTasks AddOverlap(LongTasks tasks, UpdateOverlap? overlap) => overlap is null ? tasks : tasks with
    {
        Agreement = Math.Round((tasks.Agreement + overlap.Agreement) / 2, 3),
        AreAlike = tasks.AreAlike || overlap is { Concentration: <= ConcentrationMax, Cosine: >= AlikeCosine },
    };

    /// <summary>The short tasks get as long as in a new run.</summary>
    private static TrainingControl FallBack(TrainingControl control, int round, ShortTaskCause cause) =>
        ForgetSizes(control).Improve(round) with { LongTasks = control.LongTasks! with { End = new(round, cause) }, Gain = 1 };

    /// <summary>The updates of one kind of task say nothing about the usual size of the other.</summary>
    private static TrainingControl ForgetSizes(TrainingControl control) =>
        control with { Updates = control.Updates is { } updates ? updates with { Usual = null } : null };

    private int CountPassSteps(TrainingControl control) => Options.Local.StepsPerPass(control.SiteRows);

    /// <summary>Only a run that is paced by the clock may also choose its tasks by it.</summary>
    private bool IsCostly(RoundRecord record) => Options.IsAutoPaced
        && record.Cohort.Max(linkSecondsOf) > LinkShareMax * (record.ClosedAt - record.StartedAt).TotalSeconds;
}
