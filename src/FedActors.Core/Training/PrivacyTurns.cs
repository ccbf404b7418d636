namespace FedActors.Core.Training;

/// <summary>
/// Runs of one privacy population take turns. A run reads the population's ledger once, when it opens, so two at a time would
/// each count only their own rounds. A run keeps its turn until it ends, also while it is paused.
/// </summary>
internal static class PrivacyTurns
{
    /// <summary>The run that has the turn for which <paramref name="run"/> waits; null if it may begin.</summary>
    /// <param name="underWay">The runs that have not ended, in the order in which they asked for their turn.</param>
    public static RunOptions? WaitsFor(RunOptions run, IEnumerable<RunOptions> underWay) => run.Privacy is not { } privacy ? null
        : underWay.TakeWhile(other => other.RunId != run.RunId).FirstOrDefault(other => other.Privacy?.Population == privacy.Population);
}
