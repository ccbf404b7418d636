namespace FedActors.Core.Rounds;

/// <summary>Writes down what a closed round was. Means are taken in slot order, so that the order of arrival leaves no trace.</summary>
internal static class RoundRecordFactory
{
    public static RoundRecord Make(
        RoundPlan plan, RoundSetting setting, RoundSlots slots, CarriedUpdates carried, CloseResult result, PrivacyCharge? privacy, Instant now)
    {
        SelectionOptions selection = setting.Options.Selection;
        Dictionary<int, TimeSpan> times = selection.NeedsTimes ? slots.Times(isOverdue: false).ToDictionary(time => time.Slot, time => time.Taken) : [];
        List<AcceptedUpdate> own = [.. slots.Where(outcome => outcome == SlotOutcome.Counted).Select(slot => new AcceptedUpdate(
            plan.KeyOf(slot),
            plan.Slots[slot].Client,
            slots.DeliveredBy(slot),
            slots.NoteOf(slot)!.Examples,
            slots.WeightOf(slot),
            slots.NoteOf(slot)!.Body,
            selection.NeedsLosses ? slots.NoteOf(slot)!.GlobalLoss ?? slots.NoteOf(slot)!.TrainLoss : null,
            times.TryGetValue(slot, out TimeSpan took) ? took : null,
            plan.Slots[slot].Deferred?.Round) { Centres = slots.NoteOf(slot)!.Region?.Centres })];
        IReadOnlyList<AcceptedUpdate> late = carried.Counted;
        // Where versions take the place of rounds, an update that started from an older one is no exception and is measured with the others.
        IEnumerable<UpdateNote> notes = own.Select(update => slots.NoteOf(update.Key.Slot)!);
        notes = setting.Options.Versions is null ? notes : late.Select(update => carried.NoteOf(update.Key)).Concat(notes);

        // What centres measured has no noise on it: it stays out of the record of a private round.
        notes = privacy is null && plan.Masked is null ? notes : [];
        RoundMetrics metrics = RoundNamedMetrics.AddTo(Measure(notes, result), plan, [.. own.Select(update => slots.NoteOf(update.Key.Slot)!)], result);
        BestModel? found = BestModel.Found(setting.Options, plan, result, notes.Select(note => note.Score), metrics);
        metrics = metrics with { Measure = found?.Value };
        return new RoundRecord
        {
            RunId = setting.Options.RunId,
            Round = plan.Round,
            Attempt = plan.Attempt,
            Epoch = setting.Epoch,
            StartedAt = plan.StartedAt,
            ClosedAt = now,
            Configuration = setting.Configuration,
            Strategy = setting.Options.Rule is { } rule ? $"{setting.Strategy.Name}, {rule.Name}" : setting.Strategy.Name,
            ScaleExponent = plan.Masked?.Setting.Encoding.Exponent ?? plan.Scale.Exponent,
            Model = plan.Model,
            NextModel = result.NextModel,
            ServerVectors = result.ServerVectors,
            SumDigest = result.SumDigest,
            Cohort = [.. plan.Slots.Select(slot => slot.Client)],
            Accepted = [.. late, .. own],
            Stragglers = [.. slots.Where(outcome => outcome == SlotOutcome.Straggler)],
            Dropouts = [.. slots.Where(outcome => outcome is SlotOutcome.DroppedOut or SlotOutcome.Declined)],
            Refused = [.. slots.Where(outcome => outcome == SlotOutcome.Refused)],
            Sized = [.. plan.Slots.Index().Where(slot => slot.Item.Local is not null).Select(slot => new SizedSlot(
                slot.Index, slot.Item.Local!.StepsMax, slot.Item.Local.BatchSize == plan.Local.BatchSize ? null : slot.Item.Local.BatchSize))],
            Privacy = privacy,
            Metrics = metrics with { Problem = NamedMetrics.Join(metrics.Problem, RoundNamedMetrics.MissingGoal(setting.Options.Goal, plan, metrics, result)) },
            Best = BestModel.After(setting.Best, setting.Options.Goal, found),
            Previous = setting.Previous,
        };
    }

    /// <summary>What the centres of a region say together; digest, count and weight are those of their sum.</summary>
    public static UpdateNote NoteOf(RoundPlan plan, RoundSlots slots)
    {
        UpdateNote[] notes = [.. slots.Where(outcome => outcome == SlotOutcome.Counted).Select(slot => slots.NoteOf(slot)!)];
        RoundMetrics metrics = Measure(plan.Masked is null ? notes : [], new CloseResult(default, default, 0, null));
        return new UpdateNote(default, notes.Sum(note => note.Examples), notes.Max(note => note.Steps), metrics.TrainLoss, metrics.LocalLoss, metrics.LocalAccuracy,
            plan.Local.TellWithinClip ? 2 * notes.Count(note => note.WithinClip == true) >= notes.Length : null)
        {
            Metrics = plan.Masked is null && NamedMetrics.Pool(notes.Select(note => note.Metrics), out _) is var pooled
                && NamedMetrics.Validate(pooled) is null ? pooled : null,
            HasMetricProblem = notes.Any(note => note.HasMetricProblem),
        };
    }

    private static RoundMetrics Measure(IEnumerable<UpdateNote> notes, CloseResult result)
    {
        double lossTotal = 0, examples = 0, localLoss = 0, localAccuracy = 0, measured = 0, scored = 0;
        List<double> localLosses = [];
        foreach (UpdateNote note in notes)
        {
            lossTotal += (note.TrainLoss ?? 0) * note.Examples;
            examples += note.TrainLoss is null ? 0 : note.Examples;
            localLoss += (note.GlobalLoss ?? 0) * note.Examples;
            measured += note.GlobalLoss is null ? 0 : note.Examples;
            localLosses.AddRange(note.GlobalLoss is { } loss ? [loss] : []);
            localAccuracy += (note.GlobalAccuracy ?? 0) * note.Examples;
            scored += note.GlobalAccuracy is null ? 0 : note.Examples;
        }

        return new RoundMetrics(
            examples == 0 ? null : lossTotal / examples,
            measured == 0 ? null : localLoss / measured,
            scored == 0 ? null : localAccuracy / scored,
            result.Evaluation?.MeasuredLoss,
            result.Evaluation?.Accuracy,
            result.UpdateNorm,
            localLosses.Count == 0 ? null : UpperMedian(localLosses));
    }

    private static double UpperMedian(List<double> values)
    {
        values.Sort();
        return values[values.Count / 2];
    }
}
