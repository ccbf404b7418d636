namespace FedActors.Core.Rounds;

/// <summary>
/// A round that was closed and stored before its next model was known, so that any leader can commit the round.
/// </summary>
/// <param name="Record">The round's record, complete except for the next model.</param>
/// <param name="Receipts">The receipts covered by the record; null if there are none.</param>
internal sealed record ClosedRound(RoundRecord Record, RoundReceipts? Receipts)
{
    /// <summary>Completes the record so that the current leader can commit it.</summary>
    public RoundRecord Finish(RoundSetting setting, CloseResult result, Instant now) => Record with
    {
        Epoch = setting.Epoch,
        ClosedAt = now,
        NextModel = result.NextModel,
        Metrics = Record.Metrics with { UpdateNorm = result.UpdateNorm },
        Previous = setting.Previous,
    };
}
