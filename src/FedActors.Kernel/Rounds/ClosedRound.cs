namespace FedActors.Core.Rounds;

/// <summary>
/// A round that was closed and stored while its next model was not yet known, so that any leader can commit it.
/// </summary>
/// <param name="Record">What it was, but for the next model.</param>
/// <param name="Receipts">The receipts whose root it has; null for none.</param>
internal sealed record ClosedRound(RoundRecord Record, RoundReceipts? Receipts)
{
    /// <summary>The record as the present leader commits it.</summary>
    public RoundRecord Finish(RoundSetting setting, CloseResult result, Instant now) => Record with
    {
        Epoch = setting.Epoch,
        ClosedAt = now,
        NextModel = result.NextModel,
        Metrics = Record.Metrics with { UpdateNorm = result.UpdateNorm },
        Previous = setting.Previous,
    };
}
