namespace FedActors.Core.Rounds;

/// <summary>The settings that a run had before its configuration was corrected.</summary>
/// <param name="Until">The epoch in which the settings were corrected. The old settings applied in all earlier epochs.</param>
/// <param name="Settings">The configuration as canonical JSON.</param>
internal sealed record EarlierSettings(Epoch Until, string Settings);
