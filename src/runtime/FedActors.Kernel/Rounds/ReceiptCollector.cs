namespace FedActors.Core.Rounds;

/// <summary>
/// Collects the receipts of one attempt. Each receipt is validated with its update, included in the record's Merkle tree, then
/// countersigned and returned to its site.
/// </summary>
internal sealed class ReceiptCollector(string runId, ReceiptDemand demand)
{
    /// <summary>
    /// The receipts covered by the round's record; null if there are none or the record has not been created yet.
    /// </summary>
    public RoundReceipts? Collected { get; set; }

    /// <summary>
    /// Returns the reason why the update's receipt is unacceptable, or null if it is acceptable. The signature is verified
    /// later, when the update is added.
    /// </summary>
    /// <param name="model">The task's starting model; null if it is no longer known.</param>
    public string? Validate(UpdateNote note, Sha256Digest? model) => demand == ReceiptDemand.Off ? null
        : note.Seal is null && demand == ReceiptDemand.Required
            ? "the update arrived without a receipt, but run.receipts = required; the site needs a certificate and a FedActors "
                + "version that signs receipts"
        : note.Seal is { } seal && model is { } asked && seal.Model != asked
            ? $"the receipt refers to model {seal.Model.Short}, but the task started from {asked.Short}"
        : null;

    public SignedReceipt? ReceiptOf(TaskKey key, ClientId client, UpdateNote note) =>
        demand == ReceiptDemand.Off || note.Seal is not { } seal ? null
        : new SignedReceipt(seal.ReceiptOf(runId, key, client, note), seal);

    /// <summary>
    /// Collects the receipts of the record's updates and returns the record with the receipts' Merkle root added.
    /// </summary>
    public RoundRecord AddTo(RoundRecord record, Func<TaskKey, UpdateNote> noteOf)
    {
        SignedReceipt[] receipts = [.. record.Accepted
            .Select(update => ReceiptOf(update.Key, update.Client, noteOf(update.Key))).OfType<SignedReceipt>()];
        Collected = receipts.Length == 0 ? null : new RoundReceipts(receipts);
        return Collected is null ? record : record with { ReceiptsRoot = Collected.Root };
    }

    /// <summary>Sends each site its countersigned receipt.</summary>
    public static void Send(RoundRecord record, IReadOnlyList<CountersignedReceipt>? receipts, List<RoundEffect> effects)
    {
        if (receipts is null)
        {
            return;
        }

        var incarnations = record.Accepted.ToDictionary(update => (update.Key, update.Client), update => update.Incarnation);
        foreach (CountersignedReceipt receipt in receipts)
        {
            (TaskKey key, ClientId client) = (receipt.Signed.Receipt.Key, receipt.Signed.Receipt.Client);
            effects.Add(new RoundEffect.Send(client, incarnations[(key, client)], new ClientMessage.Receipted(receipt)));
        }
    }
}
