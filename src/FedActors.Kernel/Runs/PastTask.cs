namespace FedActors.Core.Runs;

/// <summary>What is remembered of a task of an earlier attempt.</summary>
/// <param name="WasAsked">Whether that client, in that incarnation, was asked for it.</param>
/// <param name="ExamplesMax">The examples it had announced; null where only those are known that it announces now.</param>
internal readonly record struct PastTask(bool WasAsked, long? ExamplesMax);
