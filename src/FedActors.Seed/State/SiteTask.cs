namespace FedActors.Seed.State;

/// <summary>One task of a site.</summary>
/// <param name="Seconds">The task's duration as measured by the seed node.</param>
/// <param name="Order">The task's sequence number in the sites' history.</param>
internal readonly record struct SiteTask(int Round, double Seconds, SlotOutcome Outcome, long Order);
