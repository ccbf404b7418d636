namespace FedActors.Seed.Page;

/// <summary>What ends a run's rounds, which decides how the dashboard describes them.</summary>
/// <param name="Kind">One of <c>deadline</c>, <c>automatic</c> and <c>asynchronous</c>.</param>
/// <param name="Seconds">The duration that automatic pacing aims at in the open round; null until speeds are known.</param>
/// <param name="MayEndEarly">Whether the run ends by itself when the model stops improving.</param>
internal sealed record PagePacing(string Kind, double? Seconds, bool MayEndEarly)
{
    /// <param name="isFixed">Whether the rounds belong to a study or to a region, which only have deadlines.</param>
    public static PagePacing Of(RunOptions run, OpenRound? round, bool isFixed) => new(
        isFixed ? "deadline" : run.Versions is not null ? "asynchronous" : run.IsAutoPaced ? "automatic" : "deadline",
        round?.PaceSeconds, run.Automatic is { ChoosesEnd: true } || run.Patience > 0);
}
