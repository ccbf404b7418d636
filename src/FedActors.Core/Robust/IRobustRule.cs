namespace FedActors.Core.Aggregation.Robust;

/// <summary>
/// How the updates of a round become one vector although some of them may be meant to do harm. One small file per published rule. Every
/// update has one vote: how many examples a centre has is only its own word.
/// </summary>
public interface IRobustRule
{
    string Name { get; }

    /// <summary>The fewest updates with which it can do what it promises; a round's quorum must be as many.</summary>
    int UpdatesMin { get; }

    string UpdatesMinReason { get; }

    bool StartsFromLastChange => false;

    /// <summary>Writes the vector that stands for all updates.</summary>
    /// <param name="updates">At least <see cref="UpdatesMin"/> of them; n rows of float32[d], all finite.</param>
    /// <param name="aggregate">
    /// float64[d]: zeros, or the model's last change where <see cref="StartsFromLastChange"/>; receives the result, the same bits in any order
    /// of arrival and at any number of threads.
    /// </param>
    void Combine(KeptUpdates updates, double[] aggregate);
}
