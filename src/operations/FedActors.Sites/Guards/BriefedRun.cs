namespace FedActors.Sites.Guards;

/// <summary>
/// Determines the run that a seed node's step announcement (<c>RunBrief</c>) belongs to. The steps that sum column statistics
/// and test scores are announced under sub-run names instead of the run's name.
/// </summary>
internal static class BriefedRun
{
    /// <summary>
    /// Returns the run description that the site must accept, or null if the seed nodes send no description for this step.
    /// </summary>
    public static RunDescription? DescriptionOf(RunBrief brief) =>
        brief.Description is { } said && (brief.Stage is RunStage.Sum or RunStage.AddScores || said.Run == brief.Run
            || (brief.Stage is RunStage.TrainFold or RunStage.ScoreFolds && said.Covers(brief.Run)))
            ? said with
            {
                Data = said.Data with { SharesHoldOut = brief.SharesHoldOut, Table = brief.Columns },
                Predecessor = brief.Predecessor,
            }
            : null;

    public static string NameOf(RunBrief brief) => DescriptionOf(brief)?.Run ?? FromStepName(brief) ?? brief.Run;

    /// <summary>
    /// Returns the held-out fold (null while scoring) and the tag of a cross-validation step. The protocol sends them only as
    /// part of the step's name. Returns null if the name does not suit the stage.
    /// </summary>
    public static (int? Fold, string Tag)? FoldOf(RunBrief brief) =>
        ValidationRuns.Of(brief.Run) is var (_, fold, tag) && fold.HasValue == (brief.Stage == RunStage.TrainFold)
            ? (fold, tag) : null;

    /// <summary>
    /// Derives the run's name from the step's name, because seed nodes of earlier releases send only the step's name.
    /// </summary>
    private static string? FromStepName(RunBrief brief) => brief.Stage switch
    {
        RunStage.Sum => SumsRun.RunOf(brief.Run),
        RunStage.AddScores => ScoresRun.Of(brief.Run)?.Run,
        _ => null,
    };
}
