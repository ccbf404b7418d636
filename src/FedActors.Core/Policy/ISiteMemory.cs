namespace FedActors.Core.Edges;

/// <summary>
/// A site's record of the runs that it has taken part in. The record survives restarts, so that an aggregator cannot roll the
/// site back to an earlier round. Thread-safe.
/// </summary>
internal interface ISiteMemory
{
    /// <summary>Returns the record of a run, or null if this site has never taken part in it.</summary>
    SeenRun? Find(string runId);

    /// <summary>
    /// Records that this site is starting a round, before anything is fetched or trained. A repeat of the last started round is
    /// not counted again.
    /// </summary>
    /// <param name="perDayMax">The maximum number of rounds per day, over all runs; null for no limit.</param>
    /// <param name="model">The round's starting model; null if it is not recorded.</param>
    /// <param name="isLinked">Whether the task identifies the preceding journal record.</param>
    /// <returns>False if today's limit has been reached, or if the new count could not be saved.</returns>
    bool Begin(string runId, RoundNumber round, int? perDayMax, Sha256Digest? model = null, bool isLinked = false);

    /// <summary>The privacy cost of this site's participation so far, over all runs.</summary>
    SpentPrivacy Spent { get; }

    /// <summary>Records the privacy cost of an update that is about to be sent for inclusion in a noisy sum.</summary>
    /// <param name="inverseSquare">1 / z^2, where z is the noise multiplier.</param>
    /// <returns>False if the cost could not be recorded.</returns>
    bool Spend(double inverseSquare);

    /// <summary>
    /// Returns the reason why this site refuses to help unmask the round's sum again, or null if it may help. The aggregator
    /// depends on the exact wording of the reason.
    /// </summary>
    /// <param name="model">
    /// The digest of the model from which the update was trained, or null if unknown. Unmaskings with the same starting model
    /// are counted across all runs.
    /// </param>
    string? RevealFlaw(string runId, RoundNumber round, Sha256Digest? model);

    /// <summary>Records that this site is about to authorise the unmasking of a round's sum.</summary>
    /// <param name="model">The update's starting model; null if it is not recorded.</param>
    /// <param name="inverseSquare">
    /// 1 / z^2, where z is the sum's noise multiplier; 0 if the run has no client-level privacy.
    /// </param>
    /// <returns>
    /// False if the round has already been unmasked the maximum number of times, or if this unmasking could not be recorded.
    /// </returns>
    bool Reveal(string runId, RoundNumber round, Sha256Digest? model = null, double inverseSquare = 0);

    /// <summary>Records an unmasking with its sum, if that is identified. A recorded sum does not count again.</summary>
    internal bool RevealSum(string runId, RoundNumber round, Sha256Digest? model, double inverseSquare, OpenedSum? sum) =>
        Reveal(runId, round, model, inverseSquare);

    /// <summary>The identified sums that this site has helped to unmask, oldest first.</summary>
    internal IReadOnlyList<OpenedSum> Sums => [];

    /// <summary>Returns the secret that tags this site's inputs, which is drawn on first use; null if none is kept.</summary>
    internal byte[]? GetTagKey(ISecretRandomness secrets) => null;

    /// <summary>
    /// Records that this site is about to answer masked queries about a study as a member of the given cohort. A cohort that is
    /// already recorded does not count again towards the cohort limit.
    /// </summary>
    /// <returns>False if the site has reached its cohort limit for the study, or if the cohort could not be recorded.</returns>
    internal bool AdmitCohort(Sha256Digest subject, IEnumerable<ClientId> cohort) => false;

    /// <summary>
    /// Records that a round is committed. Has no effect for earlier rounds, or for runs that this site does not take part in.
    /// </summary>
    /// <returns>A description of the first contradiction between the aggregator's reports, or null if there is none.</returns>
    string? Commit(string runId, ClientMessage.RoundCommitted committed);
}
