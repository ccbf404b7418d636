namespace FedActors.Network.Server;

/// <summary>
/// Verifies each offer's receipt on its session's thread and caches the result for the aggregator. Verifying a signature takes
/// longer than the rest of the aggregator's work on an update, and the aggregator is single-threaded. Thread-safe.
/// </summary>
/// <param name="openBook">Creates a directory that identifies sites by their certificates.</param>
internal sealed class OfferedReceipts(string runId, Func<ISiteBook> openBook)
{
    // One entry per site, because a site has one offer at a time and a newer one replaces it.
    private readonly ConcurrentDictionary<ClientId, Checked> _checked = new();

    /// <summary>Verifies an offer's receipt before the offer reaches the aggregator.</summary>
    public void Check(ClientId client, Core.Protocol.AggregatorMessage.UpdateReady offer)
    {
        if (offer.Note.Seal is { } seal)
        {
            var receipt = new SignedReceipt(seal.ReceiptOf(runId, offer.Key, client, offer.Note), seal);
            _checked[client] = new Checked(receipt, receipt.Validate(openBook()));
        }
    }

    /// <summary>
    /// Returns the reason why a receipt is invalid, or null if it is valid. A receipt without a cached result is verified now.
    /// </summary>
    public string? Validate(SignedReceipt receipt) =>
        _checked.TryRemove(receipt.Receipt.Client, out Checked? known) && known.Receipt == receipt ? known.Flaw : receipt.Validate(openBook());

    private sealed record Checked(SignedReceipt Receipt, string? Flaw);
}
