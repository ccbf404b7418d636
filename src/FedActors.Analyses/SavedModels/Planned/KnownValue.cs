namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>A row of a series that has a label.</summary>
/// <param name="Cell">The value of the time column.</param>
/// <param name="Time">That value in steps.</param>
internal readonly record struct KnownValue(long Line, double Cell, double Time, double Value);
