namespace FedActors.Reports.Views;

/// <summary>Estimates how long a run still takes.</summary>
internal static class RemainingTime
{
    // A run with this many rounds is meant to be stopped, so its limit says nothing about its end.
    private const int EndlessRounds = 1_000_000;

    // The first trees include the rounds that find the bins.
    private const int TreesMin = 3;

    /// <summary>Returns null if the run is not advancing, or if its length is unknown.</summary>
    public static TimeLeft? Estimate(RunActivity activity, ClusterFacts cluster, RunCondition state)
    {
        bool isAdvancing = state is { Phase: RunPhase.Collecting or RunPhase.Closing, IsFailing: false };
        if (isAdvancing && cluster.TimeLeft is { } foreseen)
        {
            return foreseen;
        }

        if (!isAdvancing || activity.Pace.Seconds is not { } seconds || CountRounds(cluster, state.Committed) is not { } rounds)
        {
            return null;
        }

        RunOptions run = cluster.Options.Run;
        bool mayEndEarly = cluster.Options.Kind.TrainsInRounds && (run.Automatic is { ChoosesEnd: true } || run.Patience > 0);
        return rounds > 0 ? new TimeLeft(Math.Round(seconds * rounds, 1), mayEndEarly) : null;
    }

    private static double? CountRounds(ClusterFacts cluster, int committed)
    {
        if (cluster.Options is { Kind.TrainsInRounds: true, Run.RoundsMax: < EndlessRounds and var limit })
        {
            return limit - committed;
        }

        // With validation rows, the number of trees is only an upper limit.
        return cluster.Iteration is { Iteration: >= TreesMin and var done, ValidationLosses: null } trees
            ? (double)committed / done * (trees.IterationsMax - done) : null;
    }
}
