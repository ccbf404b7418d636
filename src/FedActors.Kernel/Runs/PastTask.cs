namespace FedActors.Core.Runs;

/// <summary>The result of looking up a task from an earlier attempt.</summary>
/// <param name="WasAsked">Whether the task was assigned to the given client and incarnation.</param>
/// <param name="ExamplesMax">
/// The number of examples that the client had announced; null if only the client's current count is known.
/// </param>
internal readonly record struct PastTask(bool WasAsked, long? ExamplesMax);
