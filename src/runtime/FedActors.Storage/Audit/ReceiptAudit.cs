namespace FedActors.Storage.Audit;

/// <summary>Verifies that a round's receipts are stored, match its record and are signed by the sites.</summary>
internal sealed class ReceiptAudit(FederationStore store, AuditNotes notes, Func<SignedReceipt, string?>? signerFlaw)
{
    private readonly HashSet<string> _ofOneProcess = [];

    public long Receipts { get; private set; }

    public void Check(RoundRecord record)
    {
        if (record.ReceiptsRoot is not { } root)
        {
            return;
        }

        IReadOnlyList<SignedReceipt>? kept;
        try
        {
            kept = store.Receipts.Find(record.RunId, record.Round, root);
        }
        catch (MalformedInputException error)
        {
            notes.Damage(record.RunId, record.Round, error.Message);
            return;
        }

        if (kept is null)
        {
            notes.Damage(record.RunId, record.Round, $"the record references receipts with the root hash {root.Short}, but they "
                + "are not in the store.");
            return;
        }

        Receipts += kept.Count;
        notes.Require(SignedReceipt.RootOf(kept) == root, record.RunId, record.Round, $"the round's receipts were changed: "
            + $"their root hash is {SignedReceipt.RootOf(kept)?.Short}, but the record has {root.Short}.");
        foreach (SignedReceipt receipt in kept)
        {
            Check(record, receipt);
        }
    }

    private void Check(RoundRecord record, SignedReceipt receipt)
    {
        UpdateReceipt words = receipt.Receipt;
        bool isCounted = words.RunId == record.RunId
            && record.Accepted.Any(update => update.Key == words.Key && update.Client == words.Client && update.Body == words.Body && update.Examples == words.Examples);
        notes.Require(isCounted, record.RunId, record.Round, $"the receipt of {words.Client} for {words.Key} matches no update "
            + "in the record.");
        notes.Require(
            words.Key.Round != record.Round || words.Model == record.Model, record.RunId, record.Round,
            $"the receipt of {words.Client} refers to model {words.Model.Short}, but the round started from model "
            + $"{record.Model.Short}.");
        if (!receipt.Seal.Certificate.AsSpan().SequenceEqual(LocalSites.CertificateOf(words.Client)))
        {
            notes.Require(
                CertificateSignature.Verifies(receipt.Seal.Certificate, words.Text(), receipt.Seal.Signature), record.RunId, record.Round,
                $"the signature on the receipt of {words.Client} for {words.Key} does not match its certificate.");
        }
        else if (_ofOneProcess.Add(record.RunId))
        {
            notes.Warning(record.RunId, null, "the signatures on the run's receipts were not checked, because the run took "
                + "place in a single process and used temporary keys that no longer exist.");
        }

        if (signerFlaw?.Invoke(receipt) is { } flaw)
        {
            notes.Damage(record.RunId, record.Round, $"the receipt of {words.Client} for {words.Key} is not signed by a site of the federation: {flaw}.");
        }
    }
}
