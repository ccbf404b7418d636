namespace FedActors.Core.Edges;

/// <summary>
/// State that a site keeps across rounds and restarts, such as control variates, a personal model or the compression residual.
/// Vectors are versioned by round, so a round that is trained again starts from the same state.
/// </summary>
public interface ICentreMemory
{
    /// <summary>Returns the vector last saved under the given name, or null if there is none.</summary>
    /// <param name="name">The vector's name, which consists of letters, digits and hyphens.</param>
    /// <param name="before">Only vectors from rounds before this one are considered.</param>
    float[]? Find(string name, RoundNumber before);

    /// <summary>Saves a vector.</summary>
    /// <param name="name">The vector's name, which consists of letters, digits and hyphens.</param>
    /// <param name="round">The round that produced the vector.</param>
    /// <param name="values">The vector. The caller must not modify it afterwards.</param>
    /// <param name="isProvisional">
    /// Whether the vector takes effect only once the aggregator has counted this round's update. Until then, lookups return the
    /// previous vector.
    /// </param>
    void Save(string name, RoundNumber round, float[] values, bool isProvisional);

    /// <summary>
    /// Confirms the vectors saved provisionally in the given round, once the update for that round has been counted.
    /// </summary>
    void Settle(RoundNumber round);
}

/// <summary>
/// Persists a site's latest finished update across node restarts, so that training need not be repeated. If the saved update is
/// lost, the site trains again. Implementations are thread-safe.
/// </summary>
internal interface IFinishedUpdates
{
    void Save(FinishedUpdate update);

    /// <summary>Returns the saved update after verifying its digest, or null if it is missing or damaged.</summary>
    FinishedUpdate? Load();

    /// <summary>Deletes the saved update, if there is one.</summary>
    void Drop();
}
