namespace FedActors.Security.Sums;

/// <summary>
/// Limits how often a site helps to unmask sums that contain the same update. Two such sums over different sets of sites would
/// reveal the updates by which they differ.
/// </summary>
internal interface IRevealLimit
{
    /// <summary>Returns the reason why the site would refuse to help unmask this task's sum, or null if it would help.</summary>
    string? Validate(ClientMessage.TrainTask task);

    /// <summary>Records that the site is about to reveal shares. Returns the reason why it must not, or null.</summary>
    /// <param name="sum">The sum to be unmasked; null if the site cannot identify it, so that it counts as new.</param>
    string? Reveal(ClientMessage.TrainTask task, OpenedSum? sum);

    /// <summary>Returns the sums that the site has helped to unmask for this model and round, in any run.</summary>
    IEnumerable<OpenedSum> FindOpened(SecAggSetting setting);

    /// <summary>Returns the site's lasting secret for tagging its inputs, or null if it keeps no state.</summary>
    byte[]? GetTagKey();
}
