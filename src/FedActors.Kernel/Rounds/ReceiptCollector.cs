namespace FedActors.Core.Rounds;

/// <summary>The receipts of one attempt: admitted with the updates, named by the record, and sent back countersigned.</summary>
internal sealed class ReceiptCollector(string runId, ReceiptDemand demand)
{
    /// <summary>The receipts that the record stands for; null if there are none, or no record yet.</summary>
    public RoundReceipts? Collected { get; set; }

    /// <summary>
    /// Why an update is refused for its receipt, as a sentence; null if it is not. The fold checks the signature.
    /// </summary>
    /// <param name="model">The model that the task named; null if that is no longer known.</param>
    public string? Validate(UpdateNote note, Sha256Digest? model) => demand == ReceiptDemand.Off ? null
        : note.Seal is null && demand == ReceiptDemand.Required
            ? "the update came without a receipt, and run.receipts is required; "
                + "the site must have a certificate and a version that signs"
        : note.Seal is { } seal && model is { } asked && seal.Model != asked
            ? $"the receipt names model {seal.Model.Short}; the task was to start from {asked.Short}"
        : null;

    public SignedReceipt? ReceiptOf(TaskKey key, ClientId client, UpdateNote note) =>
        demand == ReceiptDemand.Off || note.Seal is not { } seal ? null
        : new SignedReceipt(seal.ReceiptOf(runId, key, client, note), seal);

    /// <summary>Collects the receipts of the record's updates and returns the record with their root.</summary>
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
