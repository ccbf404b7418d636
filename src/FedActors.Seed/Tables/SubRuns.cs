namespace FedActors.Seed.Tables;

/// <summary>
/// Finds the sub-runs in which the column, score and validation steps store their rounds. A sub-run is linked to its main run
/// only by its name, which this class parses.
/// </summary>
internal static class SubRuns
{
    /// <summary>Whether the name is that of a sub-run that sums columns or scores, or trains a fold.</summary>
    public static bool IsSubRun(string name) =>
        SumsRun.RunOf(name) is not null || ScoresRun.Of(name) is not null || ValidationRuns.Of(name) is not null;

    /// <summary>Returns the sub-runs that score a run's folds, newest first.</summary>
    public static IEnumerable<RegisteredRun> OfHeldOutRows(IEnumerable<RegisteredRun> known, string run) =>
        known.Where(each => ValidationRuns.Of(each.RunId) is { Fold: null } scores && scores.Run == run).Reverse();

    /// <summary>Returns the sub-runs that sum columns, grouped by run, oldest first.</summary>
    public static ILookup<string, RegisteredRun> OfColumns(IEnumerable<RegisteredRun> known) =>
        known.Where(each => SumsRun.RunOf(each.RunId) is not null).ToLookup(each => SumsRun.RunOf(each.RunId)!);

    /// <summary>Returns the sub-runs that score a run's model after the given final round, newest first.</summary>
    public static IEnumerable<RegisteredRun> OfScores(IEnumerable<RegisteredRun> known, string run, int round) =>
        known.Where(each => ScoresRun.Of(each.RunId) == (run, round)).Reverse();
}
