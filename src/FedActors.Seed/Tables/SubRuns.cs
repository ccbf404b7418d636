namespace FedActors.Seed.Tables;

/// <summary>
/// Finds the sub-runs under which the column and score steps store their rounds. Only their names say whose they are, and a seed
/// reads these names nowhere else.
/// </summary>
internal static class SubRuns
{
    /// <summary>Whether the rounds stored under that name add up columns or scores, or train a fold.</summary>
    public static bool IsSubRun(string name) =>
        SumsRun.RunOf(name) is not null || ScoresRun.Of(name) is not null || ValidationRuns.Of(name) is not null;

    /// <summary>The sub-runs that score the folds of a run, the newest first.</summary>
    public static IEnumerable<RegisteredRun> OfHeldOutRows(IEnumerable<RegisteredRun> known, string run) =>
        known.Where(each => ValidationRuns.Of(each.RunId) is { Fold: null } scores && scores.Run == run).Reverse();

    /// <summary>The sub-runs that add up columns, grouped by their run, the oldest first.</summary>
    public static ILookup<string, RegisteredRun> OfColumns(IEnumerable<RegisteredRun> known) =>
        known.Where(each => SumsRun.RunOf(each.RunId) is not null).ToLookup(each => SumsRun.RunOf(each.RunId)!);

    /// <summary>The sub-runs that score a run that has ended with that round, the newest first.</summary>
    public static IEnumerable<RegisteredRun> OfScores(IEnumerable<RegisteredRun> known, string run, int round) =>
        known.Where(each => ScoresRun.Of(each.RunId) == (run, round)).Reverse();
}
