namespace FedActors.Security.Sums;

/// <summary>
/// Limits how often a site helps to unmask sums with the same update: two sums over different sites disclose their difference.
/// </summary>
internal interface IRevealLimit
{
    /// <summary>Why the site would not help to unmask the sum of this masked task, as a sentence; null if it would.</summary>
    string? Validate(ClientMessage.TrainTask task);

    /// <summary>Records that the site is about to help. Returns why it must not, or null.</summary>
    string? Reveal(ClientMessage.TrainTask task);
}
