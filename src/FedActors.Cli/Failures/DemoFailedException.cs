namespace FedActors.Cli.Failures;

/// <summary>A demo process exited unexpectedly, or a run did not survive.</summary>
internal sealed class DemoFailedException(string message) : Exception(message);
