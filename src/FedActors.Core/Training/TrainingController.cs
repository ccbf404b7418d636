namespace FedActors.Core.Training;

/// <summary>
/// The decisions of automatic training: from the last record and a round's sums to the next <see cref="AutomaticPhase"/>, the
/// best model and the end. Only records link the rounds. Decision records 41, 49 and 70 give the reasons.
/// </summary>
internal sealed class TrainingController
{
    public const string NoValidation = "automatic training received no validation loss for several rounds, so it trains on "
        + "all rows for a fixed number of rounds and cannot notice overfitting. A site reports that loss if it has at least four "
        + "times node.policy.cell-min rows and allows test-loss without noise. Masks need three such sites, and no region. "
        + "A script's own data need indices and task.batches()";

    private readonly RunOptions _options;
    private readonly AutomaticTraining _may;
    private readonly Attendance _attendance;
    private readonly Func<ClientId, Capabilities?> _capabilitiesOf;
    private readonly ProtectionPlanner _protection;
    private readonly FinalistRecall _recall;
    private readonly StepKinds _steps;
    private readonly StatisticsPlanner _statistics;
    private readonly LastLayerPlanner _lastLayer;

    public TrainingController(
        RunOptions options, Func<ClientId, bool> isMember, Func<ClientId, Capabilities?> capabilitiesOf, StepKinds steps)
    {
        (_options, _may, _steps) = (options, options.Automatic!, steps);
        _capabilitiesOf = capabilitiesOf;
        _statistics = new StatisticsPlanner(options);
        _lastLayer = new LastLayerPlanner(options, capabilitiesOf);
        _attendance = new Attendance(options, isMember);
        _protection = new ProtectionPlanner(_may, _attendance, site => capabilitiesOf(new ClientId(site))?.Classes);
        _recall = new FinalistRecall(options, site => capabilitiesOf(new ClientId(site)) is { PermitsOwnSums: true });
    }

    /// <inheritdoc cref="RoundRules.CannotTrain"/>
    public Predicate<ClientId> CannotTrain { get; init; } = _ => false;

    /// <summary>Gives the round its tasks.</summary>
    public RoundPlan Plan(RoundPlan plan, TrainingControl? before, bool isShift = false)
    {
        before ??= new TrainingControl(0, 0, [])
        {
            AnnealsAfter = _may.WhyNotValidated is null ? null : 0, Convex = ConvexSteps.Begin(_options, isShift),
        };
        TrainingControl control = _protection.Plan(before, _attendance.AdmitNewcomers(before, plan), plan);
        control = _steps.For(control).Plan(control, plan.Round.Value, _attendance.AsksAll(control));
        IReadOnlyList<int>?[] classes = ListClasses(plan);
        bool areSumsNeeded = AreClassesUnlike(control, classes) || plan.Slots.Any(slot => CannotTrain(slot.Client));
        control = _lastLayer.Plan(control, plan, _attendance.AsksAll(control), areSumsNeeded);
        bool isTaken = control.LastLayer?.Series is not null || control.LastLayer?.OnlyValidatesIn(plan.Round.Value) == true
            || control.Return?.Round == plan.Round.Value;
        control = _attendance.AsksAll(control) && !isTaken ? _recall.Plan(control, plan) : control;
        control = OwnTasks.Plan(_options, CompareClasses(control, classes), classes);
        bool acceptsEpochs = !plan.Slots.Any(slot => _capabilitiesOf(slot.Client) is { HasApprovedEpochs: true });
        control = OwnTasks.Lengthen(_options, control, plan.Round.Value, acceptsEpochs && !AreClassesUnlike(control, classes));
        LocalTraining local = new AutomaticRound(_options, control, plan.Round.Value).Local;
        local = _lastLayer.Ask(control, plan.Round.Value, StatisticsPlanner.Plan(control, plan.Round.Value, local));
        if (local.Automatic is { Sums: not null })
        {
            PlannedSlot[] unsized = [.. plan.Slots.Select(slot => slot with { Local = null })];
            return plan with { Control = control, Local = local, Slots = unsized };
        }

        PlannedSlot Resize(PlannedSlot slot) => slot.Local is not { } own ? slot : slot with
        {
            Local = local with { BatchSize = own.BatchSize, StepsMax = Math.Min(own.StepsMax, local.StepsOn(slot.ExamplesMax)) },
        };
        return plan with { Control = control, Local = local, Slots = [.. plan.Slots.Select(Resize)] };
    }

    /// <summary>
    /// Gives a grown model time to learn its new words, even if a site that had already trained has brought them. The
    /// finalists know none of them.
    /// </summary>
    public TrainingControl CatchUpAfterGrowth(TrainingControl control, int round) =>
        _attendance.Prolong(control, round) with { Evidence = ValidationEvidence.None, LastLayer = null };

    /// <summary>Adds the validation loss, the best model and the next decisions to a round's record.</summary>
    /// <param name="best">The best model before this round.</param>
    public RoundRecord Decide(RoundRecord record, RoundPlan plan, BestModel? best, ValidationParts parts, CloseResult result)
    {
        int round = plan.Round.Value;
        TrainingControl control = plan.AsksForSums ? plan.Control! : plan.Control! with { Gain = result.Gain ?? 1 };
        control = _attendance.Record(control, record);
        control = _steps.For(control).RecordStep(control, record, plan, result);
        if (round == 1 && !_may.IsLinear)
        {
            control = control with { Likeness = UpdateOverlap.FindLikeness(record, plan, result) };
        }

        var state = new State(LegacyEvidence.Import(_protection.Record(control, record), best), best, record.Metrics);
        state = control.PhaseIn(round) == AutomaticPhase.Annealing
            ? state with { Best = KeepModelOfAllSites(state, plan, result) }
            : Validate(state, plan, parts, result);
        control = _lastLayer.Record(AwaitSlowSites(state.Control, round), plan, result);
        control = _steps.SizeTasks(control, record, plan, result, _attendance.AsksAll(control));

        // A narrow ring is sized from earlier sums, which say nothing about another kind of task.
        bool changesTasks = control.TakesLongTasks != plan.Control!.TakesLongTasks || plan.AsksForSums;
        return record with
        {
            Control = control, Metrics = state.Metrics, Best = ChooseExport(record, state.Best),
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

    /// <summary>Updates for different classes largely cancel. A built-in network's own rates make up for that.</summary>
    private TrainingControl CompareClasses(TrainingControl control, IReadOnlyList<int>?[] classes)
    {
        bool needsGain = OwnTasks.AreAdapted(_options) || _may is { IsLinear: true, ChoosesLocalRate: true };
        return needsGain && AreClassesUnlike(control, classes) ? control with { AreSitesUnlike = true } : control;
    }

    private static bool AreClassesUnlike(TrainingControl control, IReadOnlyList<int>?[] classes)
    {
        int all = classes.SelectMany(own => own ?? []).Union(control.Classes ?? []).Count();
        return classes.Any(own => own?.Count < all);
    }

    private IReadOnlyList<int>?[] ListClasses(RoundPlan plan) =>
        [.. plan.Slots.Select(slot => _capabilitiesOf(slot.Client)?.Classes)];

    private State Validate(State state, RoundPlan plan, ValidationParts reported, CloseResult result)
    {
        int round = plan.Round.Value;
        (TrainingControl control, ValidationSum[] parts) = result.HasStatistics
            ? _statistics.Record(state.Control, plan, reported, AreClassesUnlike(state.Control, ListClasses(plan)))
            : (state.Control, reported.Averaged);
        if (plan.Local.Automatic is { Sums.OnlyValidates: true })
        {
            return ValidateFit(state with { Control = control }, plan, parts);
        }

        ValidationSum sum = ValidationPool.Add(control, parts, plan.Slots.Count, out bool isComplete);

        // Near the end, the remaining rounds must still get a chance to give the best model.
        isComplete |= sum.Sites.Count > 0 && sum.Rounds > _options.RoundsMax - round;
        if (isComplete && control.History?.HasNewSite(sum) == true)
        {
            control = control.CatchUp(round);
        }

        state = state with { Control = control with { Pending = isComplete ? null : sum } };
        ValidationScore[] scores = ValidationPool.ListScores(control, parts, isComplete ? sum : null, _attendance.AsksAll(control));

        // A widened best model has no scores, and gives way only to a model that all expected sites have scored.
        bool canCompare = isComplete || state.Best is null || control.Evidence?.Winner is not null;
        if (round > 1 && scores is not [] && canCompare && _steps.For(plan.Control!).Accepts(result))
        {
            state = Elect(state, plan, scores);
        }

        if (!isComplete)
        {
            return state;
        }

        return sum.Sites.Count == 0 ? ContinueWithoutLoss(state, round) : FollowLoss(state, sum, round, result.Dimension);
    }

    /// <summary>A fit from which nobody trains is a candidate, but no point on the curve that steers the training.</summary>
    private State ValidateFit(State state, RoundPlan plan, ValidationSum[] parts)
    {
        int round = plan.Round.Value;
        TrainingControl alone = state.Control with { Pending = null };
        ValidationSum sum = ValidationPool.Add(alone, parts, plan.Slots.Count, out bool isComplete);
        ValidationScore[] scores = ValidationPool.ListScores(alone, parts, isComplete ? sum : null, asksAll: true);
        if (scores is [])
        {
            return state;
        }

        state = Elect(state, plan, scores);
        bool hasWon = state.Control.Evidence!.WinnerRound == round - 1;
        return state with
        {
            Control = hasWon ? state.Control.Improve(round) : state.Control,
            Metrics = isComplete ? state.Metrics with { ValidationLoss = sum.Loss } : state.Metrics,
        };
    }

    private State Elect(State state, RoundPlan plan, ValidationScore[] scores)
    {
        (int round, TrainingControl control) = (plan.Round.Value, state.Control);
        bool isFitted = control.LastLayer?.Last?.Round == round - 1;
        var model = new Finalist(round - 1, plan.Model, scores)
        {
            ForgetsClass = !isFitted && _protection.WillForget(control, plan), IsFitted = isFitted,
            Statistics = control.Statistics?.InFavourOfOwn,
        };
        control = _lastLayer.Judge(control, model);
        ValidationEvidence evidence = control.Evidence ?? ValidationEvidence.None;

        // No site of a new shift has seen a finalist, and only its own models have learnt from both shifts.
        bool isNewShift =
            control.HasRecentJoin(round) && !evidence.Finalists.SelectMany(each => each.Cohort).Intersect(model.Cohort).Any();
        evidence = new Election(_may, control, round).Enter(isNewShift ? ValidationEvidence.None : evidence, model);
        Finalist best = evidence.Winner!;
        double? limit = OwnTasks.AreAdapted(_options)
            ? GainLimiter.Follow(control, model, plan.Control!.Gain, isBest: best.Round == model.Round)
            : null;
        return state with
        {
            Control = control with { Evidence = evidence, GainLimit = limit },
            Best = NameModel(best.Round, best.Model, ValidationScore.Pool(best.Measured)),
        };
    }

    private static State ContinueWithoutLoss(State state, int round)
    {
        // A validated model is worth more than further blind training.
        if (state.Control.Plateaus > 0 || state.Best?.Round.Value > StepKind.PatienceMin)
        {
            return state with { Control = state.Control.CountStall() };
        }

        return new State(
            state.Control with { AnnealsAfter = round, LacksValidation = true, Evidence = null }, Best: null,
            state.Metrics with { Problem = NamedMetrics.Join(state.Metrics.Problem, NoValidation) });
    }

    /// <summary>A model that is fitted to the validation rows too replaces the finalists.</summary>
    private State FollowLoss(State state, ValidationSum sum, int round, int dimension)
    {
        TrainingControl control = LossCurve.Prepare(state.Control, sum, round);
        control = _steps.For(control).FollowLoss(control, sum, round, dimension);
        RoundMetrics metrics = state.Metrics with { ValidationLoss = sum.Loss };
        return control.AnnealsAfter is null
            ? new State(control, state.Best, metrics)
            : new State(control with { Evidence = null }, Best: null, metrics);
    }

    /// <summary>
    /// If a site leaves while a converged model is fitted to all rows, no loss can show the harm. The last model with that site
    /// is therefore the best until it returns.
    /// </summary>
    private BestModel? KeepModelOfAllSites(State state, RoundPlan plan, CloseResult result)
    {
        TrainingControl control = state.Control;
        if (control.LacksValidation || control.History is not { } history || !_may.Protects)
        {
            return null;
        }

        if (control.LeftWhileAnnealing is not { } firstMissed)
        {
            return null;
        }

        if (state.Best?.Round.Value + 1 >= firstMissed)
        {
            return state.Best;
        }

        return _steps.For(plan.Control!).Accepts(result) ? NameModel(plan.Round.Value - 1, plan.Model, history.Last) : null;
    }

    private TrainingControl AwaitSlowSites(TrainingControl control, int round)
    {
        bool failedToImprove = control.Pending is null && control.WaitsSince < round;
        bool needsAll = control.HasStalled || failedToImprove;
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

    private static BestModel NameModel(int round, Sha256Digest model, double loss) =>
        new(ModelMeasure.Named, new RoundNumber(round), model, loss) { Metric = MetricGoal.Validation };

    private sealed record State(TrainingControl Control, BestModel? Best, RoundMetrics Metrics);
}
