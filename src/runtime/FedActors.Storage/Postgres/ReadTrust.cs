namespace FedActors.Storage.Postgres;

/// <summary>
/// Tracks whether this process may use what it reads from one server without asking the replica. Only the lease holder can
/// write rounds, charges and the state of runs. Its confirmed claim covers every earlier commit, and it learns the outcome of
/// each of its own writes, so an ordinary round needs no further confirmation. Thread-safe.
/// </summary>
internal sealed class ReadTrust(TimeProvider time)
{
    private readonly Lock _lock = new();
    private long _failures;
    private int _writes;
    private (long Since, TimeSpan Term) _lease;

    /// <summary>Whether this process holds the lease, and no operation has failed since it claimed it.</summary>
    public bool HoldsLease
    {
        get
        {
            lock (_lock)
            {
                return time.GetElapsedTime(_lease.Since) < _lease.Term;
            }
        }
    }

    /// <summary>
    /// Whether a read that has just ended saw only confirmed commits. A write in progress may already be visible, although its
    /// wait for the replica was cancelled.
    /// </summary>
    public bool CoversRead => Volatile.Read(ref _writes) == 0 && HoldsLease;

    public Write BeginWrite()
    {
        lock (_lock)
        {
            _writes++;
            return new Write(this, _failures, time.GetTimestamp());
        }
    }

    /// <summary>Ends the trust until the next claim, because a failed operation may have left an unconfirmed commit.</summary>
    public void Revoke()
    {
        lock (_lock)
        {
            _failures++;
            _lease = default;
        }
    }

    /// <summary>A write in progress. If it fails, call <see cref="Revoke"/> before disposing it.</summary>
    internal sealed class Write(ReadTrust trust, long failuresBefore, long began) : IDisposable
    {
        /// <summary>Records how long this confirmed write has given the lease to this process, which may be zero.</summary>
        public void RecordLease(TimeSpan term)
        {
            lock (trust._lock)
            {
                // A commit that failed meanwhile may come after this write in the database's log.
                trust._lease = trust._failures == failuresBefore ? (began, term) : default;
            }
        }

        public void Dispose()
        {
            lock (trust._lock)
            {
                trust._writes--;
            }
        }
    }
}
