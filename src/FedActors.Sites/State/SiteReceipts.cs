namespace FedActors.Sites.State;

/// <summary>The receipts that a node keeps, one file each; of more than the bound, the oldest goes. Safe for many threads.</summary>
internal sealed class SiteReceipts
{
    private readonly string _directory;
    private readonly int _countMax;
    private readonly Queue<string> _kept;
    private readonly Queue<CountersignedReceipt> _taken = new();

    /// <param name="directory">Used by nothing else.</param>
    /// <param name="countMax">At most so many files, 1 or more.</param>
    public SiteReceipts(string directory, int countMax)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(countMax, 1);
        Directory.CreateDirectory(directory);
        (_directory, _countMax) = (directory, countMax);
        _kept = new Queue<string>(new DirectoryInfo(directory).EnumerateFiles("*.json").OrderBy(file => file.LastWriteTimeUtc).ThenBy(file => file.Name, StringComparer.Ordinal).Select(file => file.FullName));
    }

    /// <summary>Takes a receipt, which is then no longer lost where work is given up because the node stops.</summary>
    public Action Take(CountersignedReceipt receipt)
    {
        lock (_taken)
        {
            _taken.Enqueue(receipt);
        }

        return Write;
    }

    /// <summary>Writes all that were taken; the same one again is the same file. From any thread; done once more when the node stops.</summary>
    /// <exception cref="IOException">One could not be written; the others still can.</exception>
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
        // Names of runs may hold what names of files may not; the leaf tells receipts apart.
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
