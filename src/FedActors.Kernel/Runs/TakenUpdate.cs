namespace FedActors.Core.Runs;

/// <summary>A counted update, and the answer that its sender gets if it offers the update again.</summary>
internal readonly record struct TakenUpdate(Sha256Digest Body, UpdateAnswer Answer);
