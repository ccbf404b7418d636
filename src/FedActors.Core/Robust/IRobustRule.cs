namespace FedActors.Core.Aggregation.Robust;

/// <summary>
/// Combines a round's updates into one vector while tolerating malicious updates. All updates have equal weight, because a
/// site's example count cannot be verified.
/// </summary>
internal interface IRobustRule
{
    string Name { get; }

    /// <summary>The minimum number of updates for which the rule's guarantee holds. A round's quorum must not be lower.</summary>
    int UpdatesMin { get; }

    string UpdatesMinReason { get; }

    bool StartsFromLastChange => false;

    /// <summary>Writes the aggregate of all updates.</summary>
    /// <param name="updates">At least <see cref="UpdatesMin"/> updates: n rows of float32[d], all finite.</param>
    /// <param name="aggregate">
    /// float64[d], which receives the result. On entry it holds zeros, or the model's last change if
    /// <see cref="StartsFromLastChange"/> is set. The result must not depend on the updates' order of arrival or on the thread
    /// count.
    /// </param>
    void Combine(KeptUpdates updates, double[] aggregate);
}
