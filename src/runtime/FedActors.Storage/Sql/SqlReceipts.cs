namespace FedActors.Storage.Sql;

/// <summary>
/// Stores the receipts of committed rounds, keyed by their Merkle root so that writes need no fencing. Receipts are written
/// without a flush, before the record that references them, so a round waits for only one flush to disk.
/// </summary>
internal sealed class SqlReceipts(ISqlDatabase database) : IReceiptStore
{
    private readonly ReceiptCertificates _certificates = new(digest => (byte[]?)database.Do(
        $"reading certificate {digest.Short}", session => session.Scalar("select certificate from certificates where digest = $1", digest)));

    private readonly string _insert = $"""
        insert into receipts (run_id, round, root, receipts) select $1, $2, $3, $4 where {database.Dialect.NotAwaited}
        on conflict do nothing
        """;

    public void Keep(string runId, RoundNumber round, Sha256Digest root, IReadOnlyList<SignedReceipt> receipts)
    {
        IReadOnlyList<SignedReceipt> missing = _certificates.Missing(receipts);
        byte[] text = ReceiptJson.Write(receipts);
        database.Ahead($"storing the receipts of round {round} of run {runId}", session =>
        {
            int added = 0;
            foreach (SignedReceipt receipt in missing)
            {
                added += session.Execute(
                    "insert into certificates (digest, certificate) values ($1, $2) on conflict do nothing", receipt.Receipt.Certificate, receipt.Seal.Certificate);
            }

            return added + session.Execute(_insert, runId, round.Value, root, text);
        });
        _certificates.Note(missing);
    }

    public IReadOnlyList<SignedReceipt>? Find(string runId, RoundNumber round, Sha256Digest root) =>
        database.Do($"reading the receipts of round {round} of run {runId}", session => session.Rows(
            row => row.GetFieldValue<byte[]>(0),
            "select receipts from receipts where run_id = $1 and round = $2 and root = $3", runId, round.Value, root)) is [{ } found]
            ? ReceiptJson.ReadRound(found, $"{database.Name}: receipts of round {round} of run {runId}", _certificates.Find)
            : null;
}

/// <summary>
/// A thread-safe cache of the certificates that receipts reference by digest. Each certificate is stored only once.
/// </summary>
/// <param name="read">Reads a certificate from the store, or returns null if it is missing.</param>
internal sealed class ReceiptCertificates(Func<Sha256Digest, byte[]?> read)
{
    private readonly ConcurrentDictionary<Sha256Digest, byte[]> _stored = new();

    /// <summary>Returns one receipt for each certificate that this process has not stored yet.</summary>
    public IReadOnlyList<SignedReceipt> Missing(IReadOnlyList<SignedReceipt> receipts) =>
        [.. receipts.Where(receipt => !_stored.ContainsKey(receipt.Receipt.Certificate)).DistinctBy(receipt => receipt.Receipt.Certificate)];

    public void Note(IReadOnlyList<SignedReceipt> receipts)
    {
        foreach (SignedReceipt receipt in receipts)
        {
            _stored[receipt.Receipt.Certificate] = receipt.Seal.Certificate;
        }
    }

    public byte[]? Find(Sha256Digest digest)
    {
        if (!_stored.TryGetValue(digest, out byte[]? certificate) && read(digest) is { } found)
        {
            certificate = _stored[digest] = found;
        }

        return certificate;
    }
}
