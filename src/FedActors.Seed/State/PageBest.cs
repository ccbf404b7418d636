namespace FedActors.Seed.State;

/// <summary>The best model of a run.</summary>
/// <param name="By">The metric's name, as written in <c>run.best-by</c>.</param>
internal sealed record PageBest(string By, int Round, double Value);
