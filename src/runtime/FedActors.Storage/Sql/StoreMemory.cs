namespace FedActors.Storage.Sql;

/// <summary>
/// The latest journal position that this process has seen for each run. It is used to detect a database that was restored from
/// an old backup or failed over to a lagging replica, because continuing would silently fork the run. The leadership code
/// checks epochs separately.
/// </summary>
internal sealed class StoreMemory(string store)
{
    private const string Fix = "The database was probably restored from an older backup or failed over to a lagging replica. "
        + "Recover the missing rounds. If that is impossible, restart every seed node and start the run under a new name, "
        + "because a site that has seen those rounds refuses to continue without them.";

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (int Round, Sha256Digest Hash)> _rounds = [];

    /// <summary>
    /// Reads a run's last committed round and compares it with the position that was known before the read. The read may miss
    /// commits that are made while it is running.
    /// </summary>
    /// <param name="read">Reads the last round, or returns null if the run has none.</param>
    /// <exception cref="MalformedInputException">The database is behind the position that this process has seen.</exception>
    public JournalEntry? Check(string runId, Func<JournalEntry?> read)
    {
        (int Round, Sha256Digest Hash)? known = Known(runId);
        JournalEntry? last = read();
        if (known is { } before && (last is null || last.Round.Value < before.Round || (last.Round.Value == before.Round && last.Hash != before.Hash)))
        {
            string found = last is null ? "has no committed round" : $"ends with round {last.Round} with the hash {last.Hash.Short}";
            throw new MalformedInputException(
                store, $"run {runId} {found}, but this seed node has seen round {before.Round} with the hash "
                    + $"{before.Hash.Short} committed: the database has lost committed data. {Fix}");
        }

        if (last is not null)
        {
            Committed(runId, last.Round.Value, last.Hash);
        }

        return last;
    }

    public void Committed(string runId, int round, Sha256Digest hash)
    {
        lock (_lock)
        {
            if (!_rounds.TryGetValue(runId, out (int Round, Sha256Digest Hash) known) || known.Round < round)
            {
                _rounds[runId] = (round, hash);
            }
        }
    }

    private (int Round, Sha256Digest Hash)? Known(string runId)
    {
        lock (_lock)
        {
            return _rounds.TryGetValue(runId, out (int Round, Sha256Digest Hash) known) ? known : null;
        }
    }
}
