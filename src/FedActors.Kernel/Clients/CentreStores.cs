namespace FedActors.Core.Edges;

/// <summary>
/// What a centre keeps for itself from round to round and over restarts: control variates, a personal model, what compression left over. The
/// vectors of a round are apart from those of the rounds before, so that a round that is trained again begins with what it began with.
/// </summary>
public interface ICentreMemory
{
    /// <summary>What was last kept under that name, or null where nothing was.</summary>
    /// <param name="name">Letters, digits and hyphens.</param>
    /// <param name="before">Only of rounds before this one.</param>
    float[]? Find(string name, RoundNumber before);

    /// <summary>Keeps a vector.</summary>
    /// <param name="name">Letters, digits and hyphens.</param>
    /// <param name="round">The round it was made in.</param>
    /// <param name="values">Not written to any more.</param>
    /// <param name="isProvisional">Whether it holds only if the round's update is counted: until then the one before is found.</param>
    void Save(string name, RoundNumber round, float[] values, bool isProvisional);

    /// <summary>The update of that round has been counted: what was kept provisionally in it holds.</summary>
    void Settle(RoundNumber round);
}

/// <summary>
/// Keeps the one finished update of a centre over the death of its node, so that what was trained once is not trained again. Losing it costs
/// time and nothing else. Safe for many threads.
/// </summary>
public interface IFinishedUpdates
{
    void Save(FinishedUpdate update);

    /// <summary>The one that is kept, checked against its digest; null where there is none, or none that can be trusted.</summary>
    FinishedUpdate? Load();

    /// <summary>Forgets it; without effect where there is none.</summary>
    void Drop();
}
