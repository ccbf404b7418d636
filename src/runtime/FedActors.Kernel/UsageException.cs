namespace FedActors.Core;

#pragma warning disable CA1852 // Other projects derive from it.

/// <summary>The caller's options are invalid. The message explains what is allowed. The command line exits with code 2.</summary>
internal class UsageException(string message) : Exception(message);
