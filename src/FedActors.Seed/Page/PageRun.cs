namespace FedActors.Seed.Page;

/// <summary>One entry in the dashboard's list of runs.</summary>
/// <param name="Detail">What the run is waiting for or how it ended, as far as the reader may know.</param>
internal sealed record PageRun(string RunId, string Phase, int Committed, int RoundsMax, string? Detail, bool IsFailing,
    bool IsConcurrent)
{
    public static PageRun Of(RunStatus run, bool isOperator) =>
        new(run.RunId, run.Phase, run.Committed, run.RoundsMax, isOperator
            ? run.Detail : run.DetailForSites, run.IsFailing, run.IsConcurrent);
}
