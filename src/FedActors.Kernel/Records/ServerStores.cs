namespace FedActors.Core.Edges;

/// <summary>Where committed rounds live. The journal, not the aggregator, decides who may commit.</summary>
public interface IRoundJournal
{
    /// <summary>
    /// Appends one record if its epoch holds the lease and it is the next round after the last one. Appending the same record again is
    /// answered as committed.
    /// </summary>
    CommitOutcome Append(RoundRecord record);

    /// <summary>Whether that epoch holds the lease, so that a record of it may be appended now.</summary>
    bool IsLedIn(string runId, Epoch epoch);

    /// <summary>The last committed record of a run, or null before the first.</summary>
    RoundRecord? Last(string runId);

    /// <summary>
    /// Committed records of a run in order, from the given round on; a damaged tail that was never acknowledged is left out.
    /// </summary>
    IReadOnlyList<RoundRecord> Read(string runId, int from = 1, int countMax = int.MaxValue);
}

/// <summary>
/// The round that a region has closed last, kept before its sum goes up. Should the region's leader die then, the next one commits the round as it was, if the run
/// above says that the sum has counted.
/// </summary>
public interface IClosedRounds
{
    /// <summary>Keeps a record that has no next model yet in the place of the one before it, if its epoch holds the lease.</summary>
    CommitOutcome Keep(RoundRecord closed);

    /// <summary>The record that was kept last for a run, or null for none.</summary>
    RoundRecord? Find(string runId);
}

/// <summary>Where it is written down what releases have cost a population's privacy. Entries are added and never changed.</summary>
public interface IPrivacyLedgerStore
{
    /// <summary>
    /// Appends an entry if its epoch holds the lease and its version follows the last one of its population. The same entry again is answered as
    /// committed.
    /// </summary>
    CommitOutcome Append(PrivacyDraw draw);

    /// <summary>All entries of a population by version, of all runs.</summary>
    IReadOnlyList<PrivacyDraw> Read(string population);
}

/// <summary>
/// Where the receipts of committed rounds are kept, named by the root that the round's record has. They are written before the record, so that
/// no record names receipts that are lost; those that no record names stay behind and do no harm. Safe for many threads.
/// </summary>
public interface IReceiptStore
{
    /// <summary>Keeps the receipts of a round that is about to be committed; the same again changes nothing.</summary>
    void Keep(string runId, RoundNumber round, Sha256Digest root, IReadOnlyList<SignedReceipt> receipts);

    /// <summary>The receipts with that root in their order, or null where they are not here.</summary>
    IReadOnlyList<SignedReceipt>? Find(string runId, RoundNumber round, Sha256Digest root);
}

/// <summary>Which runs there are and what an operator wants of them, shared by all seeds.</summary>
public interface IRunRegistry
{
    /// <summary>Notes a run, if it is new, and returns what is known of it: its configuration is the one it began with.</summary>
    RegisteredRun Open(RegisteredRun run);

    /// <summary>
    /// Gives a run another configuration and first model, for as long as none of its rounds is committed: a first mistake can be corrected. What its failed
    /// attempts were charged stays charged, and what they were set to stays known.
    /// </summary>
    /// <param name="run">The run with its new configuration; what an operator wants of it stays as it is.</param>
    /// <returns>What is known of the run now: its old configuration, where a round is committed or another seed leads.</returns>
    RegisteredRun Correct(RegisteredRun run, SeedIncarnation holder, Epoch epoch);

    /// <summary>What a run was set to before it was corrected, the oldest first.</summary>
    IReadOnlyList<EarlierSettings> Earlier(string runId);

    /// <summary>Notes what an operator wants of that run from now on; whoever leads, now or later, heeds it.</summary>
    bool SetWish(string runId, RunWish wish);

    IReadOnlyList<RegisteredRun> All();

    /// <summary>One run by its name; null if there is none.</summary>
    RegisteredRun? Find(string runId) => All().FirstOrDefault(run => run.RunId == runId);
}

/// <summary>Which sites have ever joined, shared by all seeds: it ties a site's name to its number and counts its lives.</summary>
public interface ISiteRegistry
{
    /// <summary>
    /// Notes that a process of a site has connected. A process it does not know is a new life of the site and gets the next incarnation;
    /// the same process again keeps the one it has.
    /// </summary>
    /// <param name="site">The site's name and number, from its certificate.</param>
    /// <param name="boot">Which process: 128 random bits, drawn when it started.</param>
    /// <exception cref="MalformedInputException">The number belongs to another site, or the site has another number.</exception>
    Incarnation Register(SiteName site, Guid boot);

    IReadOnlyList<RegisteredSite> All();
}

/// <summary>
/// The one lease of a federation: who may aggregate. Time is the store's alone, so that no seed's clock matters. A call that throws has an
/// unknown outcome; claiming again is safe and finds out.
/// </summary>
public interface ILeaseStore
{
    /// <summary>
    /// Takes the lease if it is free, has expired, or is held at the epoch the claim may take over; renews it if the claimant holds it. A
    /// new holder gets a greater epoch than any before, which fences every earlier one; renewing keeps the epoch. Whoever takes a lease that
    /// had expired or was released is a new holder, and so is a holder that takes over from itself: no epoch is given twice.
    /// </summary>
    /// <returns>How the lease stands after the claim; <see cref="LeaseView.IsHeldBy"/> tells whether it succeeded.</returns>
    LeaseView Claim(LeaseClaim claim);

    LeaseView Look();

    /// <summary>Gives the lease up at once; without effect for anyone but its holder at that epoch.</summary>
    void Release(SeedIncarnation holder, Epoch epoch);
}
