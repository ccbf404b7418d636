namespace FedActors.Simulation.Store;

/// <summary>
/// A call to the simulated store failed from the caller's point of view. The store may or may not have executed it.
/// </summary>
internal sealed class StoreTroubleException(string message) : IOException(message);
