namespace FedActors.Analyses.SavedModels.Rescoring;

/// <summary>Scores the two models of a <see cref="ModelPair"/> on the same rows. <c>fedactors retrain</c> starts it.</summary>
internal sealed class ComparisonMethod(ScoreMethod scoring) : IAnalysisMethod
{
    /// <summary>The setting that lists the sites whose rows the earlier model has learnt.</summary>
    public const string EarlierSites = "earlier-sites";

    public string Kind => StudyPlan.ComparisonKind;

    /// <inheritdoc cref="ScoreMethod.Settings"/>
    public IReadOnlyList<AnalysisSetting> Settings => [];

    /// <summary>Returns the analysis that the sites approve.</summary>
    /// <param name="runs">The runs of the new and of the earlier model.</param>
    public static AnalysisSpec Plan(ScoredModel pair, IReadOnlyList<string> runs, IReadOnlyList<string> earlierSites)
    {
        var settings = new SortedDictionary<string, IReadOnlyList<string>>(
            pair.PlanScoring().Settings.ToDictionary(), StringComparer.Ordinal)
        {
            [StudyPlan.RunsSetting] = runs,
            [EarlierSites] = earlierSites,
        };
        return new AnalysisSpec(StudyPlan.ComparisonKind, StudyPlan.ComparisonKind, settings);
    }

    public AnalysisNeeds Needs(AnalysisSettings settings) => scoring.Needs(settings) with
    {
        Summary = "the losses of two saved models on the test rows, and whether the earlier one still fits the site's rows; "
            + "nothing is trained",
    };

    public Computation Create(AnalysisSettings settings, Study study) =>
        Computation.Of(new ComparisonComputation(scoring.FindFitter(settings), settings, study), ScoreJson.Default);
}
