namespace FedActors.Core.Training;

/// <summary>
/// The training-specific rules for a run's state machines: task sizes, the metrics in records, and stopping criteria.
/// </summary>
internal sealed class TrainingRules(RunOptions options) : RoundRules(options)
{
    private readonly TaskSizer _sizer = new(options);
    private RoundEncoding? _lastEncoding;

    private EncodingPolicy Encoding => field ??= new(options, CapabilitiesOf);

    private StepKinds Steps => field ??= new(options, site => LinkSeconds(CapabilitiesOf(site)));

    private TrainingController? Controller =>
        options.Automatic is null ? null : field ??= new(options, IsMember, CapabilitiesOf, Steps) { CannotTrain = CannotTrain };

    public override bool LearnsTimes => _sizer.IsOn || options.Automatic is { LengthensTasks: true };

    public override void Steer(RoundOptions changed) => _sizer.IsOn = TaskSizer.IsWanted((RunOptions)changed);

    public override double UploadSeconds(Capabilities? node) => options.TransferSeconds(node, _lastEncoding).Upload;

    public override string? Missing(Capabilities node) => options.Demand?.Missing(node);

    public override double LinkSeconds(Capabilities? node) =>
        options.TransferSeconds(node, _lastEncoding).Download + UploadSeconds(node);

    public override PlannedSlot Fit(PlannedSlot slot, Capabilities? node, RoundNumber round, Instant now, TimeSpan deadline)
    {
        SlotBudget? budget = _sizer.BudgetOf(node, now, deadline, _lastEncoding);
        LocalTraining? sized = _sizer.LocalOf(slot.Client, slot.ExamplesMax, round, deadline, budget?.LinkSeconds ?? 0);
        return slot with { Local = sized, Budget = budget };
    }

    public override RoundPlan Adapt(RoundPlan plan, RoundSetting setting)
    {
        _lastEncoding = setting.Encoded?.Encoding;
        bool hasGrown = setting.Added?[^1].Round == setting.Committed.Value;
        TrainingControl? control =
            hasGrown ? Controller!.CatchUpAfterGrowth(setting.Control!, setting.Committed.Value) : setting.Control;
        plan = Controller?.Plan(plan, control, IsShift()) ?? plan;

        // Earlier updates say nothing about the size of class sums, and a fit needs them exact.
        return plan.AsksForSums ? plan with { Guide = null } : Encoding.Plan(UpdateWatch.Plan(plan, options), _lastEncoding);
    }

    public override RoundPlan BeforeClose(RoundPlan plan, IEnumerable<UpdateNote> notes, IEnumerable<ClientId> sites) =>
        Encoding.BeforeClose(plan.Control is null ? plan : plan with { Notes = [.. notes], Counted = [.. sites] });

    public override void Learn(RoundPlan plan, IReadOnlyList<SlotTime> times)
    {
        if (plan.AsksForSums)
        {
            return;
        }

        _sizer.Learn(plan, times);
        Steps.Learn(plan, times);
    }

    public override void Recall(RoundRecord last) => _sizer.Recall(last);

    public override RoundRecord Describe(
        RoundRecord record, RoundPlan plan, RoundSetting setting, IReadOnlyList<UpdateNote> notes, CloseResult result)
    {
        plan = UpdateWatch.Learn(plan, record, notes, result);
        UpdateNote[] own = [.. notes.Where((_, index) => plan.Has(record.Accepted[index].Key))];

        // Site metrics have no privacy noise, so they are omitted from the record of a round with differential privacy or
        // secure aggregation. In an asynchronous run, a model version's metrics cover all updates counted towards it,
        // regardless of which version they were trained from.
        IReadOnlyList<UpdateNote> measured = record.Privacy is not null || plan.Masked is not null ? []
            : options.Versions is null ? own : notes;
        RoundMetrics metrics = RoundNamedMetrics.AddTo(RoundMeans.Of(measured, result), plan, own, result);
        BestModel? found = BestModels.Found(options, plan, result, measured.Select(note => note.Score), metrics);
        metrics = metrics with { Measure = found?.Value };
        string? problem =
            NamedMetrics.Join(RoundNamedMetrics.MissingGoal(options.Goal, plan, metrics, result), Encoding.Obstacle(plan));
        record = record with
        {
            Strategy = options.Rule is { } rule ? $"{record.Strategy}, {rule.Name}" : record.Strategy,
            Sized = [.. SizedSlots(plan)],
            Encoding = Encoding.Describe(plan, result, setting.Encoded?.Encoding),
            Metrics = metrics with { Problem = NamedMetrics.Join(metrics.Problem, problem) },
            Best = BestModels.After(setting.Best, options.Goal, found),
        };
        return Controller?.Decide(
            record, plan, setting.Best, ValidationPool.PartsOf(record, plan, notes, result, options.Rule is not null), result)
            ?? record;
    }

    /// <remarks>A region's run ends when its parent run does. A model that has just grown has more to learn.</remarks>
    public override (RunEndReason Reason, string Detail)? EndAfter(RoundRecord record) =>
        options.IsRegion || record.IsGrowth ? null
        : StoppingCriteria.TargetMet(options, record) ?? Controller?.EndAfter(record) ?? base.EndAfter(record);

    private static IEnumerable<SizedSlot> SizedSlots(RoundPlan plan)
    {
        for (int slot = 0; slot < plan.Slots.Count; slot++)
        {
            if (plan.Slots[slot].Local is { } local)
            {
                int? batchSize = local.BatchSize == plan.Local.BatchSize ? null : local.BatchSize;
                yield return new SizedSlot(slot, local.StepsMax, batchSize);
            }
        }
    }
}
