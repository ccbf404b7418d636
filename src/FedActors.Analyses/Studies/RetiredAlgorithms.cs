namespace FedActors.Analyses.Studies;

/// <summary>Recognises a stored study that began with an algorithm that FedActors no longer has.</summary>
internal static class RetiredAlgorithms
{
    /// <exception cref="MalformedInputException">The study cannot continue. Its checkpoint gives a partial result.</exception>
    public static void RequireNone(StudyPlan plan, Study study)
    {
        if (Find(plan, study) is { } algorithm)
        {
            throw new MalformedInputException("study", $"it began with {algorithm}, which this release no longer has, so it "
                + "ends here. If a seed node has stored a model so far, `fedactors results` gives it as a partial result. Start "
                + "a new run for a complete model.");
        }
    }

    private static string? Find(StudyPlan plan, Study study)
    {
        if (plan.Forecasts && !study.ForecastsFromOrigin)
        {
            return "forecasts from rows that are a whole horizon old";
        }

        if (plan.ChoosesTrees && study.LacksTrial)
        {
            return "automatic trees without a trial model";
        }

        // Trees on fixed sites still grow one after another.
        bool needsStaggering = plan.IsContest || (plan.TrainsTrees && study.Core is not null);
        return needsStaggering && !study.StaggersTrees ? "an earlier way to grow trees" : null;
    }
}
