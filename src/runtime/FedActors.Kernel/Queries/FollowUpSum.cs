namespace FedActors.Core.Queries;

/// <summary>
/// Sends a follow-up query: a further query to the sites of a round that has its sum, but has not committed. Follow-ups bypass
/// the state machines and the store, and handle no faults. If one fails, the round commits and the next round sends that query.
/// </summary>
/// <param name="number">The follow-up's position in the round, from 1.</param>
/// <returns>The sum of all sites' answers, which is valid until the next call; empty if the round should commit.</returns>
internal delegate ReadOnlyMemory<long> FollowUpSum(RoundPlan round, int number, Query query);
