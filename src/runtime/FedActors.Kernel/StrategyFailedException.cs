namespace FedActors.Core;

/// <summary>The server's half of a user's strategy has thrown. It has no state, so another attempt would not help.</summary>
internal sealed class StrategyFailedException(string strategy, string message)
    : MalformedInputException($"strategy {strategy}", message);
