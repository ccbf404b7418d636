namespace FedActors.Core.Training;

/// <summary>
/// Ensures that runs that share a population's privacy budget execute one at a time. A run reads the population's privacy
/// ledger only at startup, so concurrent runs would not account for each other's spending. A run blocks the others until it
/// ends, even while it is paused.
/// </summary>
internal static class PrivacyTurns
{
    /// <summary>Returns the run that <paramref name="run"/> must wait for, or null if it may start.</summary>
    /// <param name="underWay">The runs that have not ended, in the order in which they were queued.</param>
    public static RunOptions? WaitsFor(RunOptions run, IEnumerable<RunOptions> underWay) => run.Privacy is not { } privacy ? null
        : underWay.TakeWhile(other => other.RunId != run.RunId).FirstOrDefault(other => other.Privacy?.Population == privacy.Population);
}
