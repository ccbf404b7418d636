namespace FedActors.Core.Runs;

/// <summary>The result of looking up a task from an earlier attempt.</summary>
/// <param name="WasAsked">Whether the task was assigned to the given client and incarnation.</param>
/// <param name="ExamplesMax">
/// The number of examples that the client had reported when it received the task; null if that number is unknown.
/// </param>
internal readonly record struct PastTask(bool WasAsked, long? ExamplesMax);
