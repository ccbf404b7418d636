namespace FedActors.Node.Admission;

/// <summary>Finds the run that a brief belongs to. The steps that add up columns and scores have names of their own.</summary>
internal static class BriefedRun
{
    /// <summary>The description that the site decides on; null if the seeds give none for this step.</summary>
    public static RunDescription? DescriptionOf(RunBrief brief) =>
        brief.Description is { } said && (brief.Stage is RunStage.Sum or RunStage.AddScores || said.Run == brief.Run
            || (brief.Stage is RunStage.TrainFold or RunStage.ScoreFolds && said.Covers(brief.Run)))
            ? said : null;

    public static string NameOf(RunBrief brief) => DescriptionOf(brief)?.Run ?? FromStepName(brief) ?? brief.Run;

    /// <summary>Seeds of earlier releases name the step only.</summary>
    private static string? FromStepName(RunBrief brief) => brief.Stage switch
    {
        RunStage.Sum => SumsRun.RunOf(brief.Run),
        RunStage.AddScores => ScoresRun.Of(brief.Run)?.Run,
        _ => null,
    };
}
