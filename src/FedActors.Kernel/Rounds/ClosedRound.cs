namespace FedActors.Core.Rounds;

/// <summary>
/// A round that was closed and stored while its next model was not yet known, so that any leader can commit it.
/// </summary>
/// <param name="Record">The round's record, complete except for the next model.</param>
/// <param name="Receipts">The receipts that the record commits to; null if there are none.</param>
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
