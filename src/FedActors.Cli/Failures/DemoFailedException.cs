namespace FedActors.Cli.Failures;

/// <summary>A demo process exited unexpectedly, or a run did not recover after the demo killed a process.</summary>
internal sealed class DemoFailedException(string message) : Exception(message);
