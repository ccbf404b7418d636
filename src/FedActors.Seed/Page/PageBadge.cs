namespace FedActors.Seed.Page;

/// <summary>A run's state in a word or two.</summary>
/// <param name="Colour">One of <c>main</c>, <c>warn</c> and <c>bad</c>, or empty for none.</param>
internal sealed record PageBadge(string Label, string Colour)
{
    /// <param name="missing">The number of sites that are silent or have dropped out.</param>
    public static PageBadge Choose(PageRun run, int missing = 0) => run switch
    {
        { Partial: not null } => new("Partial result", "warn"),
        { Outcome: { } outcome } => new($"{outcome}", run.IsFailing ? "bad" : ""),
        { IsFailing: true } => new(run.Phase == RunPhase.Ended ? "Failed" : "Failing", "bad"),
        { Phase: RunPhase.Ended } => new(run.Wish == RunWish.Stop ? "Stopped" : "Finished", ""),
        { Phase: RunPhase.Waiting } => new("Waiting", "warn"),
        { Phase: RunPhase.Paused or RunPhase.Queued } => new($"{run.Phase}", ""),
        _ when missing > 0 => new($"Running, {Figures.Count(missing, "site")} missing", "warn"),
        _ => new("Running", "main"),
    };
}
