namespace FedActors.Network.Server;

/// <summary>
/// Verifies the receipt in each UpdateReady message on the session's thread, and caches the result for the aggregator. The
/// aggregator is single-threaded, and verifying a signature takes longer than the rest of its work on an update. Thread-safe.
/// </summary>
/// <param name="openBook">Creates a lookup that identifies sites by their certificates.</param>
internal sealed class OfferedReceipts(string runId, Func<ISiteBook> openBook)
{
    // One entry per site, because a site offers one update at a time, and a newer offer replaces the previous one.
    private readonly ConcurrentDictionary<ClientId, Checked> _checked = new();

    /// <summary>Verifies the receipt in an UpdateReady message before the message reaches the aggregator.</summary>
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
