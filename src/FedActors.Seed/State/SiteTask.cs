namespace FedActors.Seed.State;

/// <summary>One task of a site.</summary>
/// <param name="Seconds">From the task to its end, as the seed saw it.</param>
/// <param name="Order">Its place among all that was heard of sites.</param>
internal readonly record struct SiteTask(int Round, double Seconds, SlotOutcome Outcome, long Order);
