namespace FedActors.Core.Runs;

/// <summary>The result of looking up a task from an earlier attempt.</summary>
/// <param name="WasAsked">Whether that incarnation of that client was given the task.</param>
/// <param name="ExamplesMax">
/// The number of examples that the client had announced; null if only its current count is known.
/// </param>
internal readonly record struct PastTask(bool WasAsked, long? ExamplesMax);
