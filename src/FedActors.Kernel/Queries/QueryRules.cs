namespace FedActors.Core.Queries;

/// <summary>The round rules of a computation. The computation ends when a record refers to its result.</summary>
internal sealed class QueryRules(RoundOptions options, bool isRegion) : RoundRules(options)
{
    public override RoundRecord Describe(
        RoundRecord record, RoundPlan plan, RoundSetting setting, IReadOnlyList<UpdateNote> notes, CloseResult result) =>
        record with { Strategy = isRegion ? QueryBlob.RegionRecordKind : QueryBlob.RecordKind, ScaleExponent = 0 };

    public override (RunEndReason Reason, string Detail)? EndAfter(RoundRecord record) => QueryBlob.IsResult(record)
        ? (RunEndReason.TargetReached, $"the computation has finished in round {record.Round}")
        : null;
}
