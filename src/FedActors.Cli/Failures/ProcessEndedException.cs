namespace FedActors.Cli.Failures;

/// <summary>A process of the demo has ended that should not have; the message has the last that it said.</summary>
internal sealed class ProcessEndedException(string message) : Exception(message);
