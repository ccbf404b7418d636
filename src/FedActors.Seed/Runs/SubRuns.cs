namespace FedActors.Seed.Runs;

/// <summary>Finds the sub-runs in which the column, score and validation steps store their rounds.</summary>
internal static class SubRuns
{
    /// <summary>Returns a run's stored sub-runs of one kind, newest first.</summary>
    /// <param name="round">See <see cref="RunRecord.ParentRound"/>.</param>
    public static IEnumerable<RegisteredRun> Of(FederationStore store, string run, RunKind kind, int? round = null) =>
        store.Records.ChildrenOf(run).Where(child => child.Kind == kind && child.ParentRound == round)
            .Select(child => store.Runs.Find(child.Name)).OfType<RegisteredRun>();

    /// <summary>Enumerates the sub-runs of all runs that sum columns, newest first.</summary>
    public static IEnumerable<RunEntry> OfColumns(FederationStore store) =>
        store.Records.Newest(new RunFilter { Kind = RunFilter.WordFor(RunKind.ColumnSums), HasSubRuns = true });

    /// <summary>
    /// Returns the sub-run that a name stands for, or null. Earlier releases link a sub-run to its parent only by its name, so
    /// such names stay reserved.
    /// </summary>
    public static RunRecord? FromName(string name) =>
        SumsRun.RunOf(name) is { } summed ? new(name, RunKind.ColumnSums) { Parent = summed }
        : ScoresRun.Of(name) is var (scored, round) ? new(name, RunKind.Scores) { Parent = scored, ParentRound = round }
        : ValidationRuns.Of(name) is var (validated, fold, _)
            ? new(name, fold is null ? RunKind.FoldScores : RunKind.Fold) { Parent = validated }
        : null;
}
