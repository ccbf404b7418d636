namespace FedActors.Core.Payloads;

/// <summary>A class or category that a run's schema has gained during training.</summary>
/// <param name="Round">The first round whose resulting model has the word.</param>
/// <param name="Column">The category's column; null for a class.</param>
internal sealed record AddedWord(string Word, int Round, string? Column = null);
