namespace FedActors.Cli.Failures;

/// <summary>A process of the demo has ended that should not have, or a run has not survived; the message says which.</summary>
internal sealed class DemoFailedException(string message) : Exception(message);
