namespace FedActors.Configuration.Options;

/// <summary>What follows if a run is restarted without some of its sites.</summary>
/// <param name="MayDropMasks">Whether the new run does without secure aggregation if too few sites are left.</param>
/// <param name="SpendsBudget">Whether the remaining sites would spend their privacy budgets again.</param>
/// <param name="KeepsProgress">Whether the new run continues the model so far.</param>
internal sealed record RestartTerms(bool MayDropMasks, bool SpendsBudget, bool KeepsProgress);
