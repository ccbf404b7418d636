namespace FedActors.Seed.Page;

/// <summary>One entry in the page's list of runs.</summary>
/// <param name="Detail">What it waits for, or how it has ended, as far as the reader may know.</param>
internal sealed record PageRun(string RunId, string Phase, int Committed, int RoundsMax, string? Detail, bool IsFailing,
    bool IsConcurrent)
{
    public static PageRun Of(RunStatus run, bool isOperator) =>
        new(run.RunId, run.Phase, run.Committed, run.RoundsMax, isOperator
            ? run.Detail : run.DetailForSites, run.IsFailing, run.IsConcurrent);
}
