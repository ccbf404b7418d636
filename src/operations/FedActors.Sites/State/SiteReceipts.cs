namespace FedActors.Sites.State;

/// <summary>Stores a node's receipts, one per file, and deletes the oldest when the limit is exceeded. Thread-safe.</summary>
internal sealed class SiteReceipts
{
    private readonly string _directory;
    private readonly int _countMax;
    private readonly Queue<string> _kept;
    private readonly Queue<CountersignedReceipt> _taken = new();

    /// <param name="directory">A dedicated directory.</param>
    /// <param name="countMax">The maximum number of files; at least 1.</param>
    public SiteReceipts(string directory, int countMax)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(countMax, 1);
        DurableFile.CreateDirectory(directory);
        (_directory, _countMax) = (Path.GetFullPath(directory), countMax);
        _kept = new Queue<string>(new DirectoryInfo(directory).EnumerateFiles("*.json").OrderBy(file => file.LastWriteTimeUtc).ThenBy(file => file.Name, StringComparer.Ordinal).Select(file => file.FullName));
    }

    /// <summary>
    /// Queues a receipt and returns the action that writes it. The queue keeps the receipt even if that action is dropped at
    /// shutdown.
    /// </summary>
    public Action Take(CountersignedReceipt receipt)
    {
        lock (_taken)
        {
            _taken.Enqueue(receipt);
        }

        return Write;
    }

    /// <summary>
    /// Writes all queued receipts. This method is idempotent, may run on any thread, and is called once more at shutdown.
    /// </summary>
    /// <exception cref="IOException">A receipt could not be written. The remaining receipts stay queued.</exception>
    public void Write()
    {
        lock (_kept)
        {
            while (Next() is { } receipt)
            {
                Keep(receipt);
            }
        }
    }

    private CountersignedReceipt? Next()
    {
        lock (_taken)
        {
            return _taken.TryDequeue(out CountersignedReceipt? receipt) ? receipt : null;
        }
    }

    private void Keep(CountersignedReceipt receipt)
    {
        // Run names may contain characters that are invalid in file names, so the leaf hash identifies the receipt instead.
        string path = Path.Combine(_directory, $"round-{receipt.Signed.Receipt.Key.Round.Value:D6}-{receipt.Signed.Leaf.Short}.json");
        bool isNew = !File.Exists(path);
        DurableFile.Replace(path, file => file.Write(ReceiptJson.Write(receipt)));
        if (isNew)
        {
            _kept.Enqueue(path);
        }

        while (_kept.Count > _countMax)
        {
            DurableFile.Discard(_kept.Dequeue());
        }
    }
}
