namespace FedActors.Core.Queries;

/// <summary>The round rules for a computation. The computation ends when a committed record refers to the final result.</summary>
internal sealed class QueryRules(RoundOptions options, bool isRegion) : RoundRules(options)
{
    public override RoundRecord Describe(
        RoundRecord record, RoundPlan plan, RoundSetting setting, IReadOnlyList<UpdateNote> notes, CloseResult result) =>
        record with { Strategy = isRegion ? QueryBlob.RegionRecordKind : QueryBlob.RecordKind, ScaleExponent = 0 };

    public override (RunEndReason Reason, string Detail)? EndAfter(RoundRecord record) => QueryBlob.IsResult(record)
        ? (RunEndReason.TargetReached, $"the computation finished in round {record.Round}")
        : null;
}
