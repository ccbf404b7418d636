namespace FedActors.Core.Edges;

/// <summary>What a site remembers of runs beyond the death of its process, so that an aggregator cannot lead it back. Safe for many threads.</summary>
public interface ISiteMemory
{
    /// <summary>What is known of a run; null for one that this site has never taken part in.</summary>
    SeenRun? Find(string runId);

    /// <summary>
    /// Notes that this site begins a round, before anything is fetched or trained. The round that was begun last, asked again, is the same one.
    /// </summary>
    /// <param name="perDayMax">So many rounds may be begun on one day, all runs together; null for any number.</param>
    /// <param name="model">The model it is to start from; null where that is not remembered.</param>
    /// <param name="isLinked">Whether its task says which record it goes on from.</param>
    /// <returns>False where today's are used up, or where it cannot be written down that one more is.</returns>
    bool Begin(string runId, RoundNumber round, int? perDayMax, Sha256Digest? model = null, bool isLinked = false);

    /// <summary>What this site's taking part has cost so far, over all runs.</summary>
    SpentPrivacy Spent { get; }

    /// <summary>Notes that an update is about to leave whose sum will be released with noise on it.</summary>
    /// <param name="inverseSquare">1 / z^2 of the noise.</param>
    /// <returns>False where it cannot be written down.</returns>
    bool Spend(double inverseSquare);

    /// <summary>Why this site opens no further sum of that round, in the words by which the aggregator knows it; null where it may.</summary>
    /// <param name="model">The model that its update starts from, in whatever run; null where that is not known.</param>
    string? RevealFlaw(string runId, RoundNumber round, Sha256Digest? model);

    /// <summary>Notes that this site is about to give its word that a round's hidden sum is opened.</summary>
    /// <param name="model">The model that its update starts from; null where that is not remembered.</param>
    /// <param name="inverseSquare">1 / z^2 of the noise on the sum; 0 where nothing hides whether this site took part.</param>
    /// <returns>False where that was done as often as it may be, or where it cannot be written down.</returns>
    bool Reveal(string runId, RoundNumber round, Sha256Digest? model = null, double inverseSquare = 0);

    /// <summary>Notes that this site is about to answer masked queries on a subject among these sites. The same sites again cost nothing.</summary>
    /// <returns>False if it has answered in as many other cohorts as it may, or if that cannot be written down.</returns>
    internal bool AdmitCohort(Sha256Digest subject, IEnumerable<ClientId> cohort) => false;

    /// <summary>Notes that a round of a run that this site takes part in is committed; without effect for other runs and for earlier rounds.</summary>
    /// <returns>How that contradicts what was told before, as a sentence, the first time; else null.</returns>
    string? Commit(string runId, ClientMessage.RoundCommitted committed);
}
