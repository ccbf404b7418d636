namespace FedActors.Core.Queries;

/// <summary>The round rules for a computation. The computation ends when a committed record refers to the final result.</summary>
internal sealed class QueryRules(RoundOptions options, bool isRegion) : RoundRules(options)
{
    public override RoundRecord Describe(
        RoundRecord record, RoundPlan plan, RoundSetting setting, IReadOnlyList<UpdateNote> notes, CloseResult result)
    {
        record = record with
        {
            Strategy = isRegion ? QueryBlob.RegionRecordKind : QueryBlob.RecordKind, ScaleExponent = 0,
            Attendance = plan.Attendance,
        };
        if (!plan.IsRegrouping)
        {
            return record;
        }

        int[] ListSlots(SlotOutcome cause) =>
            [.. Enumerable.Range(0, plan.Leavers.Count).Where(slot => plan.Leavers[slot].Cause == cause)];
        return record with
        {
            Cohort = [.. plan.Leavers.Select(each => each.Client)],
            Stragglers = ListSlots(SlotOutcome.Straggler),
            Dropouts = ListSlots(SlotOutcome.DroppedOut),
            Refused = ListSlots(SlotOutcome.Refused),
        };
    }

    public override (RunEndReason Reason, string Detail)? EndAfter(RoundRecord record) => QueryBlob.IsResult(record)
        ? (RunEndReason.TargetReached, $"the computation finished in round {record.Round}")
        : null;
}
