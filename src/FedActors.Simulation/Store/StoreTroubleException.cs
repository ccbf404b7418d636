namespace FedActors.Simulation.Store;

/// <summary>A call to the virtual store failed for the caller. Whether the store executed it is unknown.</summary>
internal sealed class StoreTroubleException(string message) : IOException(message);
