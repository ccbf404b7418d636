namespace FedActors.Security.Sums;

/// <summary>
/// Limits how often a site helps to unmask sums with the same update: two sums over different sites disclose their difference.
/// </summary>
internal interface IRevealLimit
{
    /// <summary>Returns the reason why the site would refuse to help unmask this task's sum, or null if it would help.</summary>
    string? Validate(ClientMessage.TrainTask task);

    /// <summary>Records that the site is about to reveal shares. Returns the reason why it must not, or null.</summary>
    string? Reveal(ClientMessage.TrainTask task);
}
