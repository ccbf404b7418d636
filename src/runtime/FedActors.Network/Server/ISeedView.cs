namespace FedActors.Network.Server;

/// <summary>
/// The operations that a seed node offers to operators. They are called on request threads, may query the store, and throw if
/// the query fails.
/// </summary>
internal interface ISeedView
{
    /// <summary>Returns the seed node's status from memory, so the call succeeds even if the store is down.</summary>
    SeedStatus Status();

    /// <summary>Returns the reason why the seed node's own certificate is currently unusable, or null if it is valid.</summary>
    string? CertificateFlaw();

    /// <summary>Returns the status of any run, including a queued or ended run, or null if the run does not exist.</summary>
    /// <param name="problem">The reason why this seed node cannot answer; otherwise null.</param>
    RunStatus? Status(string run, out Problem? problem);

    /// <summary>
    /// Returns all sites with their state in a run (by default the queue's current run), or null if there is no such run.
    /// </summary>
    IReadOnlyList<MemberRow>? Members(string? run = null);

    /// <summary>Returns the matching runs, or null if <see cref="RunFilter.Before"/> names no run.</summary>
    IReadOnlyList<RunRow>? Runs(RunFilter filter);

    /// <summary>Deletes an ended run's models and results. Returns neither a row nor a problem if it does not exist.</summary>
    Task<(RunRow? Row, Problem? Problem)> DeleteAsync(string run, string by);

    /// <summary>Returns the view whose lists, defaults and messages contain only what the caller may see.</summary>
    ISeedView For(PeerIdentity caller);

    /// <summary>Returns the facts that decide the caller's access to a run. A sub-run has those of its parent.</summary>
    Subject SubjectOf(string run, PeerIdentity caller);

    AuditPage Audit(int after);

    /// <summary>Returns the committed rounds starting at the given round, or null if there is no such run.</summary>
    IReadOnlyList<RoundRow>? Rounds(string run, int from, int countMax);

    /// <summary>Returns the location of a round's model, or null if there is no such run or round.</summary>
    /// <param name="round">The round; 0 for the initial model, or null for the last committed round.</param>
    /// <param name="site">The site for which to report the last counted round; null for none.</param>
    /// <param name="problem">Set if the round was committed but its model is no longer kept; otherwise null.</param>
    ModelPlace? Model(string run, int? round, ClientId? site, out Problem? problem);

    /// <summary>
    /// Returns the sites' participation in a run and their evaluation reports, or null if there is no such run.
    /// </summary>
    CentresSummary? Centres(string run);

    /// <summary>Completes when a run led by this seed node may have ended, so that callers can check the run again.</summary>
    Task RunsChanged { get; }

    /// <summary>
    /// Stops a run and restarts it with other sites. If a run waits for the removed ones and cannot be restarted, ends its
    /// wait and returns that run. Returns neither a row nor a problem if the run does not exist.
    /// </summary>
    Task<(RunRow? Row, Problem? Problem)> RestartAsync(string run, RestartOrder order, string by);

    /// <summary>Stores a site's evaluation report. Returns false if there is no such run.</summary>
    /// <param name="problem">Set if the report refers to a model that the run has not produced yet; otherwise null.</param>
    bool Report(string run, ClientId client, CentreReport report, out Problem? problem);

    /// <summary>Adds a run to the end of the run queue. Returns null if the run is refused.</summary>
    /// <param name="problem">The reason for refusing the run; otherwise null.</param>
    /// <param name="isConcurrent">Whether to start the run immediately as a concurrent run instead of queuing it.</param>
    RunRow? Start(string settings, string by, out Problem? problem, bool isConcurrent = false);

    /// <summary>Stores the initial weights for a run.</summary>
    /// <returns>The reason why the weights could not be stored; null on success.</returns>
    Problem? Keep(Sha256Digest digest, Stream file, string by);

    /// <summary>Stores the archive with a run's code. Returns the reason for a refusal, or null.</summary>
    Problem? KeepCode(Sha256Digest digest, Stream file, string by);

    /// <summary>Records a run's desired state.</summary>
    /// <param name="by">The operator's name, for the log.</param>
    /// <returns>Whether the run exists, and the reason if it cannot enter the desired state.</returns>
    Task<(bool Exists, Problem? Problem)> SetWishAsync(string run, RunWish wish, string by);

    /// <summary>Resumes a run with a different quorum.</summary>
    /// <inheritdoc cref="SetWishAsync"/>
    Task<(bool Exists, Problem? Problem)> ResumeAsync(string run, Steering change, string by);

    /// <summary>Changes a run's quorum or pacing. Returns all changes in effect, or null if there is no such run.</summary>
    Steering? Steer(string run, Steering change, string by, out Problem? problem);

    /// <summary>Gives a run an instruction, if any. Returns what the run asks for, or null if there is no such run.</summary>
    InstructionRequest? Instruct(string run, RoundInstruction? instruction, out Problem? problem);

    /// <summary>
    /// Returns a scenario with the speeds and outages that a run has measured, or null if there is no such run.
    /// </summary>
    RunOrder? Scenario(string run, out Problem? problem);
}

/// <summary>
/// Receives descriptions of the nodes' data tables and returns the run's description. Both are JSON documents that the network
/// layer does not interpret.
/// </summary>
internal interface ITableRegistry
{
    /// <summary>Returns the run's description for a node.</summary>
    /// <param name="node">The node's authenticated identity.</param>
    /// <param name="said">The node's message; null if the node only requests the run's description.</param>
    /// <param name="after">
    /// The version of the last run description that the node received. The call waits briefly for a newer version.
    /// </param>
    Task<(byte[]? Answer, Problem? Problem)> AnswerAsync(PeerIdentity node, byte[]? said, int after, CancellationToken cancellation);

    /// <summary>Returns the refusal for a site that is not in the run's project; null for other sites.</summary>
    Refusal? RefusalOfOutsider(PeerIdentity node);
}
