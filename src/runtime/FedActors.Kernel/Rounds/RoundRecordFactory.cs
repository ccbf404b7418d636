namespace FedActors.Core.Rounds;

/// <summary>
/// Builds the record of a closed round. Updates are listed in slot order, so the record does not depend on the order of
/// arrival.
/// </summary>
internal static class RoundRecordFactory
{
    public static RoundRecord Make(
        RoundPlan plan, RoundSetting setting, RoundSlots slots, CarriedUpdates carried, CloseResult result,
        PrivacyCharge? privacy, Instant now)
    {
        SelectionOptions selection = setting.Options.Selection;
        Dictionary<int, TimeSpan> times = selection.NeedsTimes
            ? slots.Times(isOverdue: false).ToDictionary(time => time.Slot, time => time.Taken) : [];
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
        var record = new RoundRecord
        {
            RunId = setting.Options.RunId,
            Round = plan.Round,
            Attempt = plan.Attempt,
            Epoch = setting.Epoch,
            StartedAt = plan.StartedAt,
            ClosedAt = now,
            Configuration = setting.Configuration,
            Strategy = setting.Strategy.Name,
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
            Pacing = setting.Options is { IsAutoPaced: true } or { SteeredBy: not null }
                ? new RoundPacing(
                    setting.Options.IsAutoPaced, plan.Pace ?? plan.Deadline - plan.StartedAt,
                    plan.Slots.Any(slot => slot.Budget is not null), plan.UploadsMin, setting.Options.MembersMin,
                    setting.Options.SteeredBy)
                : null,
            Added = setting.Added,
            Privacy = privacy,
            Metrics = new RoundMetrics(UpdateNorm: result.UpdateNorm),
            Previous = setting.Previous,
        };
        UpdateNote[] notes =
            [.. late.Select(update => carried.NoteOf(update.Key)), .. own.Select(update => slots.NoteOf(update.Key.Slot)!)];
        return setting.Rules.Describe(record, plan, setting, notes, result);
    }
}
