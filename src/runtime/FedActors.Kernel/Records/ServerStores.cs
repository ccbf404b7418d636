namespace FedActors.Core.Edges;

/// <summary>
/// Stores the records of committed rounds. The journal, not the aggregator, enforces that only the current leader can commit.
/// </summary>
internal interface IRoundJournal
{
    /// <summary>
    /// Appends a record if the lease is held at the record's epoch and the record's round directly follows the last round.
    /// Idempotent: appending the same record again reports it as committed.
    /// </summary>
    CommitOutcome Append(RoundRecord record);

    /// <summary>Whether the lease is held at the given epoch, so that the leader of that epoch may append records.</summary>
    bool IsLedIn(string runId, Epoch epoch);

    /// <summary>Returns the last committed record of a run, or null if no round is committed yet.</summary>
    RoundRecord? Last(string runId);

    /// <summary>
    /// Returns a run's committed records in order, starting at the given round. A damaged, unacknowledged write at the end of
    /// the journal is ignored.
    /// </summary>
    IReadOnlyList<RoundRecord> Read(string runId, int from = 1, int countMax = int.MaxValue);
}

/// <summary>
/// Stores a region's last closed round before the region's sum is sent to the parent run. After a failover, the new leader
/// commits the stored round unchanged if the parent run reports that it counted the sum.
/// </summary>
internal interface IClosedRounds
{
    /// <summary>
    /// Stores the record of a round whose resulting model is not known yet, replacing the previously stored record. The lease
    /// must be held at the record's epoch.
    /// </summary>
    CommitOutcome Keep(RoundRecord closed);

    /// <summary>Returns the record last stored for a run, or null if there is none.</summary>
    RoundRecord? Find(string runId);
}

/// <summary>
/// The privacy ledger: an append-only store that records, for each population, the privacy cost of every noisy result that is
/// released.
/// </summary>
internal interface IPrivacyLedgerStore
{
    /// <summary>
    /// Appends an entry if the lease is held at the entry's epoch and the entry's version directly follows the population's
    /// latest version. Idempotent: appending the same entry again reports it as committed.
    /// </summary>
    CommitOutcome Append(PrivacyDraw draw);

    /// <summary>Returns a population's entries from all runs, ordered by version.</summary>
    IReadOnlyList<PrivacyDraw> Read(string population);
}

/// <summary>
/// Stores the receipts of committed rounds, keyed by the Merkle root in the round's record. Receipts are written before the
/// record, so a record never refers to missing receipts. Orphaned receipts are harmless. Thread-safe.
/// </summary>
internal interface IReceiptStore
{
    /// <summary>Stores the receipts of a round that is about to be committed. Idempotent.</summary>
    void Keep(string runId, RoundNumber round, Sha256Digest root, IReadOnlyList<SignedReceipt> receipts);

    /// <summary>Returns the ordered receipts with the given Merkle root, or null if they are not stored.</summary>
    IReadOnlyList<SignedReceipt>? Find(string runId, RoundNumber round, Sha256Digest root);
}

/// <summary>The registry of runs and their desired states, shared by all seed nodes.</summary>
internal interface IRunRegistry
{
    /// <summary>
    /// Registers a run if it is new, and returns its stored entry. An existing run keeps its original configuration.
    /// </summary>
    RegisteredRun Open(RegisteredRun run);

    /// <summary>
    /// Replaces a run's configuration and initial model, provided that the run has no committed round. Privacy charges for
    /// failed attempts remain, and the earlier settings are kept for audits.
    /// </summary>
    /// <param name="run">The run with its new configuration. The run's desired state does not change.</param>
    /// <returns>
    /// The run's stored entry. The entry keeps the old configuration if a round has already been committed or another seed node
    /// is the leader.
    /// </returns>
    RegisteredRun Correct(RegisteredRun run, SeedIncarnation holder, Epoch epoch);

    /// <summary>Returns a run's settings from before each correction, oldest first.</summary>
    IReadOnlyList<EarlierSettings> Earlier(string runId);

    /// <summary>Stores the run's desired state, which the current leader and all later leaders apply.</summary>
    bool SetWish(string runId, RunWish wish);

    IReadOnlyList<RegisteredRun> All();

    /// <summary>Returns the run with the given name, or null if there is none.</summary>
    RegisteredRun? Find(string runId) => All().FirstOrDefault(run => run.RunId == runId);
}

/// <summary>
/// The registry of all sites that have ever joined, shared by all seed nodes. It maps each site's name to the site's number and
/// counts the site's incarnations.
/// </summary>
internal interface ISiteRegistry
{
    /// <summary>
    /// Records that a site's process has connected. A new process is assigned the next incarnation number; a reconnecting
    /// process keeps its number.
    /// </summary>
    /// <param name="site">The site's name and number, from its certificate.</param>
    /// <param name="boot">The process's identity: 128 random bits, generated when it started.</param>
    /// <exception cref="MalformedInputException">
    /// The site number belongs to another site, or the site is registered with a different number.
    /// </exception>
    Incarnation Register(SiteName site, Guid boot);

    /// <summary>Also records when a new site first connected, which can be long before its first run.</summary>
    internal Incarnation Register(SiteName site, Guid boot, DateTimeOffset? firstSeen) => Register(site, boot);

    IReadOnlyList<RegisteredSite> All();
}

/// <summary>
/// The federation's single lease, which determines the leader. Only the store's clock is used, so clock skew between seed nodes
/// is harmless. If a call throws, its outcome is unknown; claiming again is safe and resolves the outcome.
/// </summary>
internal interface ILeaseStore
{
    /// <summary>
    /// Acquires the lease if it is free, has expired, or is held at the epoch that the claim asks to take over. Renews the
    /// lease if the claimant already holds it. A renewal keeps the epoch. Every other acquisition gets a higher epoch, which
    /// fences all earlier epochs, even if the claimant was the previous holder.
    /// </summary>
    /// <returns>The lease after the claim. <see cref="LeaseView.IsHeldBy"/> shows whether the claim succeeded.</returns>
    LeaseView Claim(LeaseClaim claim);

    LeaseView Look();

    /// <summary>Releases the lease immediately. Has no effect unless the caller holds the lease at the given epoch.</summary>
    void Release(SeedIncarnation holder, Epoch epoch);
}
