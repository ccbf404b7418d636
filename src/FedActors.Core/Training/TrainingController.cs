namespace FedActors.Core.Training;

/// <summary>
/// The decisions of automatic training: from the last record and a round's sums to the next <see cref="AutomaticPhase"/>, the
/// best model and the end. Only records link the rounds. Decision records 41 and 49 give the reasons for the constants.
/// </summary>
internal sealed class TrainingController
{
    public const string NoValidation = "automatic training received no validation loss for several rounds, so it trains on "
        + "all rows for a fixed number of rounds and cannot notice overfitting. A site reports that loss if it has at least four "
        + "times node.policy.cell-min rows and allows test-loss without noise. Masks need three such sites, and no region";

    // An earlier model is too weak to be preferred to further training, even if that training forgets a class.
    private const int WorthKeepingFrom = 8;

    private readonly RunOptions _options;
    private readonly AutomaticTraining _may;
    private readonly Attendance _attendance;
    private readonly Func<ClientId, Capabilities?> _capabilitiesOf;
    private readonly ProtectionPlanner _protection;
    private readonly StepKinds _steps;

    public TrainingController(
        RunOptions options, Func<ClientId, bool> isMember, Func<ClientId, Capabilities?> capabilitiesOf, StepKinds steps)
    {
        (_options, _may, _steps) = (options, options.Automatic!, steps);
        _capabilitiesOf = capabilitiesOf;
        _attendance = new Attendance(options, isMember);
        _protection = new ProtectionPlanner(_may, _attendance, site => capabilitiesOf(new ClientId(site))?.Classes);
    }

    /// <summary>Gives the round its tasks.</summary>
    public RoundPlan Plan(RoundPlan plan, TrainingControl? before, bool isShift = false)
    {
        before ??= new TrainingControl(0, 0, [])
        {
            AnnealsAfter = _may.WhyNotValidated is null ? null : 0, Convex = ConvexSteps.Begin(_options, isShift),
        };
        TrainingControl control = _protection.Plan(before, _attendance.AdmitNewcomers(before, plan), plan);
        control = _steps.For(control).Plan(control, plan.Round.Value, _attendance.AsksAll(control));
        control = OwnTasks.Plan(_options, control, plan.Slots.Select(slot => _capabilitiesOf(slot.Client)?.Classes));
        LocalTraining local = new AutomaticRound(_options, control, plan.Round.Value).Local;
        PlannedSlot Resize(PlannedSlot slot) => slot.Local is not { } own ? slot : slot with
        {
            Local = local with { BatchSize = own.BatchSize, StepsMax = Math.Min(own.StepsMax, local.StepsOn(slot.ExamplesMax)) },
        };
        return plan with { Control = control, Local = local, Slots = [.. plan.Slots.Select(Resize)] };
    }

    /// <summary>
    /// Gives a grown model time to learn its new words, even if a site that had already trained has brought them.
    /// </summary>
    public TrainingControl CatchUpAfterGrowth(TrainingControl control, int round) => _attendance.Prolong(control, round);

    /// <summary>Adds the validation loss, the best model and the next decisions to a round's record.</summary>
    /// <param name="best">The best model before this round.</param>
    public RoundRecord Decide(RoundRecord record, RoundPlan plan, BestModel? best, ValidationSum[] parts, CloseResult result)
    {
        int round = plan.Round.Value;
        TrainingControl control = _attendance.Record(plan.Control! with { Gain = result.Gain ?? 1 }, record);
        control = _steps.For(control).RecordStep(control, record, plan, result);

        // A model that was widened since its validation knows none of the new words. It only stands in until the next loss.
        BestModel? standIn = best?.Round.Value == record.Added?[^1].Round ? best : null;
        var state = new State(_protection.Record(control, record), standIn is null ? best : null, record.Metrics);
        state = control.PhaseIn(round) == AutomaticPhase.Annealing
            ? state with { Best = KeepModelOfAllSites(state, plan) }
            : Validate(state, plan, parts, result.Dimension);

        BestModel? validated = state.Control.AnnealsAfter is null ? state.Best ?? standIn : state.Best;
        control = _steps.SizeTasks(AwaitSlowSites(state.Control, round), record, plan, result, _attendance.AsksAll(control));

        // A narrow ring is sized from earlier sums, which say nothing about another kind of task.
        bool changesTasks = control.TakesLongTasks != plan.Control.TakesLongTasks;
        return record with
        {
            Control = control, Metrics = state.Metrics, Best = ChooseExport(record, validated),
            Encoding = changesTasks && record.Encoding is { } encoding ? encoding with { Spreads = null } : record.Encoding,
        };
    }

    /// <summary>Returns why the run ends after this record, or null if it continues.</summary>
    public (RunEndReason Reason, string Detail)? EndAfter(RoundRecord record)
    {
        if (!_may.ChoosesEnd || record.Control is not { } control)
        {
            return null;
        }

        string kept = record.Best is { } best ? $"; the model of round {best.Round} is the best" : "";
        return _steps.For(control).EndAfter(control, record.Round.Value, kept + StepKinds.Describe(control));
    }

    private State Validate(State state, RoundPlan plan, ValidationSum[] parts, int dimension)
    {
        int round = plan.Round.Value;
        ValidationSum sum = ValidationPool.Add(state.Control, parts, plan.Slots.Count, out bool isComplete);

        // Near the end, the remaining rounds must still get a chance to give the best model.
        bool isOutOfTime = sum.Sites.Count > 0 && sum.Rounds > _options.RoundsMax - round;
        if (!isComplete && !isOutOfTime)
        {
            return state with { Control = state.Control with { Pending = sum } };
        }

        state = state with { Control = state.Control with { Pending = null } };
        if (sum.Sites.Count == 0)
        {
            return ContinueWithoutLoss(state, round);
        }

        ValidationHistory past = state.Control.History ?? ValidationEvidence.Begin(sum);
        state = new(state.Control with { History = past }, state.Best, state.Metrics with { ValidationLoss = sum.Loss });
        if (!past.IsComparable(sum))
        {
            state = ChangeSites(state, plan, sum);

            // This loss dates from the start of the wait for the absent sites, and says nothing about the present model.
            if (sum.Rounds > 1 && past.Sites.Except(sum.Sites).Any() && _attendance.AsksAll(state.Control))
            {
                return state;
            }
        }

        return FollowLoss(ElectBest(state, plan, sum.Loss), sum, round, dimension);
    }

    private static State ContinueWithoutLoss(State state, int round)
    {
        // A validated model is worth more than further blind training.
        if (state.Control.Plateaus > 0 || state.Best?.Round.Value > StepKind.PatienceMin)
        {
            return state with { Control = state.Control.CountStall() };
        }

        return new State(
            state.Control with { AnnealsAfter = round, LacksValidation = true }, Best: null,
            state.Metrics with { Problem = NamedMetrics.Join(state.Metrics.Problem, NoValidation) });
    }

    /// <summary>Enters CatchingUp if a site reports for the first time, and Protecting if one no longer reports.</summary>
    private State ChangeSites(State state, RoundPlan plan, ValidationSum sum)
    {
        ValidationHistory past = state.Control.History!, next = past.Translate(sum);
        TrainingControl control = past.HasNewSite(sum) ? state.Control.CatchUp(plan.Round.Value) : state.Control;
        bool hasLostSite = past.Sites.Except(sum.Sites).Intersect(control.MissingSites).Any();
        bool isNewShift = !past.Sites.Intersect(sum.Sites).Any() && control.HasRecentJoin(plan.Round.Value);
        if (isNewShift)
        {
            next = next with { Best = sum.Loss, Mark = sum.Loss, Guard = null };
        }
        else if (hasLostSite && state.Best is { } best && _may.Protects)
        {
            BestGuard guard =
                past.GuardBest(sum, isSettled: plan.Round.Value - sum.Rounds - best.Round.Value > StepKind.PatienceMin);
            bool isFinal = best.Round.Value >= WorthKeepingFrom && _protection.WillForget(control, plan);
            next = next with { Guard = isFinal ? guard with { Bar = 0 } : guard };
        }

        return state with { Control = control with { History = next } };
    }

    private State ElectBest(State state, RoundPlan plan, double loss)
    {
        (int round, ValidationHistory history) = (plan.Round.Value, state.Control.History!);

        // The initial model may not stay the best.
        bool isVacant = round <= 2 || state.Best is not { } best || HasHardlySeenClass(best, state.Control, round);
#if FEDACTORS_PLANTED_BUG
        isVacant |= PlantedBugs.Selected == PlantedBug.BestModelLost && state.Control.HasRecentJoin(round);
#endif
        if (!isVacant && !history.IsBeatenBy(loss))
        {
            return state with { Control = state.Control with { History = KeepBest(state.Control, loss, round) } };
        }

        return state with
        {
            Control = state.Control with { History = history with { Best = loss, Guard = null, Margin = null } },
            Best = round == 1 ? null : NameStartingModel(plan, loss),
        };
    }

    private ValidationHistory KeepBest(TrainingControl control, double loss, int round)
    {
        ValidationHistory history = control.History!;
        if (history.Guard is not null)
        {
            return history with { Best = Math.Min(history.Best, loss) };
        }

        // In the first rounds and after a join, the loss swings although the network does not overfit.
        bool hasOverfitted =
            loss > StepKind.Overfit * history.Best && round > StepKind.PatienceMin && !control.HasRecentJoin(round);
        return hasOverfitted && !_may.IsLinear
            ? history with { Margin = ValidationEvidence.EstimateChance(control.Rows) } : history;
    }

    /// <summary>A dropout interrupts validation, so the best model can be much younger than the round suggests.</summary>
    private static bool HasHardlySeenClass(BestModel best, TrainingControl control, int round)
    {
        bool wouldForgetAnother = control.History!.Guard is { Bar: 0 };
        int judgedIn = wouldForgetAnother ? round : best.Round.Value + 2;
        return judgedIn - control.NewClassAt <= AutomaticPhases.CatchUpRounds;
    }

    /// <summary>A model that is fitted to the validation rows too replaces the best one.</summary>
    private State FollowLoss(State state, ValidationSum sum, int round, int dimension)
    {
        TrainingControl control = _steps.For(state.Control).FollowLoss(state.Control, sum, round, dimension);
        return state with { Control = control, Best = control.AnnealsAfter is null ? state.Best : null };
    }

    /// <summary>
    /// If a site leaves while a converged model is fitted to all rows, no loss can show the harm. The last model with that site
    /// is therefore the best until it returns.
    /// </summary>
    private BestModel? KeepModelOfAllSites(State state, RoundPlan plan)
    {
        TrainingControl control = state.Control;
        if (control.LacksValidation || control.History is not { } history || !_may.Protects)
        {
            return null;
        }

        int? firstMissed = control.Missing?.Where(site => site.Since > control.AnnealsAfter && !control.HasRecentJoin(site.Since))
            .Min(site => (int?)site.Since);
        if (firstMissed is null)
        {
            return null;
        }

        return state.Best?.Round.Value + 1 >= firstMissed ? state.Best : NameStartingModel(plan, history.Last);
    }

    private TrainingControl AwaitSlowSites(TrainingControl control, int round)
    {
        bool failedToImprove = control.Pending is null && control.WaitsSince < round;
        bool needsAll = control.TakesConvexSteps || control.HasStalled || failedToImprove;
        return _may.ChoosesWaiting && needsAll ? control with { AwaitsAll = true } : control;
    }

    /// <summary>Returns the model to export; null for the last one. The run's own goal or target overrules validation.</summary>
    private BestModel? ChooseExport(RoundRecord record, BestModel? validated)
    {
        if (_options.Goal is not null)
        {
            return record.Best;
        }

        return StoppingCriteria.TargetMet(_options, record) is null ? validated : null;
    }

    private static BestModel NameStartingModel(RoundPlan plan, double loss) =>
        new(ModelMeasure.Named, new RoundNumber(plan.Round.Value - 1), plan.Model, loss) { Metric = MetricGoal.Validation };

    private sealed record State(TrainingControl Control, BestModel? Best, RoundMetrics Metrics);
}
