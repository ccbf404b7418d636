namespace FedActors.Core.Runs;

/// <summary>A counted update, and the answer to send if the client offers the update again.</summary>
internal readonly record struct TakenUpdate(Sha256Digest Body, UpdateAnswer Answer);
