namespace FedActors.Core.Rounds;

/// <summary>What a run was set to before it was corrected.</summary>
/// <param name="Until">The epoch in which it was corrected: these settings held in those before.</param>
/// <param name="Settings">The configuration as canonical JSON.</param>
public sealed record EarlierSettings(Epoch Until, string Settings);
