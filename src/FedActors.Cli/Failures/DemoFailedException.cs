namespace FedActors.Cli.Failures;

/// <summary>A process of the demo exited unexpectedly, or the demo's story did not happen.</summary>
internal sealed class DemoFailedException(string message) : Exception(message);
